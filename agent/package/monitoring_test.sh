#!/usr/bin/env bash
# agent/package/monitoring_test.sh: the examples for Prometheus and Grafana ask for metrics that
# xvm writes; the rules call the right people (promtool). Exit code 3: promtool is not installed.
set -euo pipefail
cd "$(dirname "$0")/monitoring"
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

names() { grep -ohE 'xvm_[a-z_]+' "$@" | sed -E 's/_(sum|count)$//' | sort -u; }
names ../../command/status/metrics.cpp ../../command/check/report_text.cpp >"$folder/written"
for example in ha-xvm.rules.yml ha-xvm.html grafana-dashboard.json; do
  names "$example" >"$folder/asked"
  [ -s "$folder/asked" ]
  unknown=$(comm -13 "$folder/written" "$folder/asked")
  [ -z "$unknown" ] || { echo "$example asks for what xvm does not write: $unknown" && exit 1; }
done

promtool=$(command -v promtool) ||
  { echo 'promtool is missing (package prometheus): the rules were not tried' && exit 3; }
"$promtool" check rules ha-xvm.rules.yml
"$promtool" test rules rules_test.yml
# Each expression of the dashboard, as if it were a rule.
{
  echo 'groups: [{name: dashboard, rules: ['
  sed -nE 's/^ *"expr": (.*[^,]),?$/\1/p' grafana-dashboard.json |
    sed -E 's/[$]resource/.*/g' | awk '{ printf "{record: \"dashboard:%d\", expr: %s},\n", NR, $0 }'
  echo ']}]'
} >"$folder/dashboard.yml"
"$promtool" check rules "$folder/dashboard.yml"
