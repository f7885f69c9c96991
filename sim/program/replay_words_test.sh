#!/usr/bin/env bash
# xvm-sim replay: wrong files and options are one line each and exit code 2, a scenario that fails
# is exit code 1 with its line, and --rewrite changes the timeline alone.
#
#   sim/program/replay_words_test.sh build/release/bin/xvm-sim
set -euo pipefail
# shellcheck source=sim/program/words_checks.sh
. "$(dirname "$0")/words_checks.sh"
cd "$scratch"

# story NAME STATEMENTS...: a scenario of one domain on two nodes; statements begin in line 7
story() {
  local file=$1
  shift
  {
    printf 'name: %s\ndescription: b\norigin: c\nengine: gds\nnodes: n1 n2\ndomain: web\n' "$file"
    printf '%s\n' "$@"
  } >"$file"
}

mkdir folder empty
story folder/good.scn 'switch web to n2' 'within 300 s: expect web is online on n2'
story bad.scn 'nothing' 'swich web to n2'
story wrong.scn 'expect web runs on n2'
head -c 4096 /dev/urandom >noise.scn

ended 2 'no-such-file: cannot be read: No such file' replay no-such-file
ended 2 'no scenario (*.scn) is there' replay empty
ended 2 "bad.scn:8: found 'swich', expected a deed" replay bad.scn
ended 2 'noise.scn:' replay noise.scn
ended 2 "--engine: found 'gdz', expected gds" replay --engine gdz folder
ended 2 '--seeds: found' replay --seeds 5..1 folder
ended 2 'FILE is required' replay
ended 2 '--rewrite: a timeline is that' replay --rewrite --seeds 1..2 folder
ended 1 'wrong.scn:7: expected web runs on n2, found web on n1 runs' replay wrong.scn
ended 1 'look closer: xvm-sim replay --verbose --engine gds wrong.scn' replay wrong.scn
ended 0 'ok  folder/good.scn  (' replay folder
ended 0 'n1  stop of web begins' replay --verbose folder/good.scn
ended 0 'seed 9' replay --seeds 1..9 folder

# What a file is, is known by what is in it; what is printed can be pasted.
wrong="Büro & 'co' #2.txt"
{ printf '\357\273\277' && sed 's/$/\r/' wrong.scn; } >"$wrong"
ended 1 "$wrong:7: expected web runs on n2" replay "$wrong"
again=$(sed -n 's/^ *look closer: xvm-sim //p' out)
eval "\"\$program\" $again" >pasted || true
grep -qF 'expected web runs on n2, found web on n1 runs' pasted || miss "pasted: $(cat pasted)"
"$program" run --seed 7 --nodes 2 --domains 1 --trace run.ndjson >/dev/null
mv run.ndjson good.txt
ended 0 'good.txt: the model makes every step' replay good.txt
printf '\377\376n\0' >utf16.scn
ended 2 'utf16.scn: is encoded in UTF-16; save it as UTF-8' replay utf16.scn
ended 2 '/dev/zero: has 1 MiB or more, and 1 MiB are the limit' replay /dev/zero
sed 's/$/\r/' folder/good.scn >windows.scn
ended 0 'its timeline is rewritten' replay --rewrite windows.scn
[ "$(grep -c $'\r$' windows.scn)" = "$(wc -l <windows.scn)" ] ||
  miss 'a timeline has other line ends'
ended 0 'ok  windows.scn' replay windows.scn

cp folder/good.scn before
ended 0 'its timeline is rewritten' replay --rewrite folder
head -n 8 folder/good.scn | cmp - before || miss '--rewrite touched more than the timeline'
grep -qx 'timeline:' folder/good.scn || miss '--rewrite wrote no timeline'
[ "$(ls folder)" = good.scn ] || miss "--rewrite left something behind: $(ls folder)"
ended 0 'ok  folder/good.scn' replay folder
sed -i 's/ended success migrated-away/ended failed stayed-put/' folder/good.scn
ended 1 "as event" replay folder
ended 0 'its timeline is rewritten' replay --rewrite folder
ended 0 'ok  folder/good.scn' replay folder
finish
