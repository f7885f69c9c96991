#!/bin/bash
# The stand-in for DRBD answers as the real one does (contract.sh), on two bare nodes.
# Exit codes as ci/node: 3 where there are no nodes.
set -euo pipefail
cd "$(dirname "$0")/../.."
[[ ${1:-} == inside ]] ||
  exec ci/node --lab "drbd-contract-$$" run n1 n2 -- fakes/drbd/contract_test.sh inside
# shellcheck source=ci/cluster/guests.sh
. ci/cluster/guests.sh
# shellcheck source=fakes/drbd/contract.sh
. fakes/drbd/contract.sh
down_at_the_end true

on() { ci/node exec "$@" </dev/null; }

drbd_resource spare
check 'the stand-in answers as DRBD does' keeps_drbd_contract
exit $((FAILURES > 0))
