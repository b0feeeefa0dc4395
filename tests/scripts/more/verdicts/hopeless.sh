#!/bin/sh
#
# Runs that eddy ends early: a retry loop without a pause, and a first reply that breaks the protocol. And what a long
# run leaves out of its store.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='hopeless: '
eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache"
cp tests/programs/storms/hopeless.py "$scratch" && cd "$scratch" || exit 1

# ---- a long run

check 'a long run' "$eddy" sim broadcast --node-count 2 --rate 1000 --time-limit 9 --store long -q
check 'repeats no message at its end' sh -c "tail -n 1 long/latest/messages.jsonl | grep '^{\"type\":\"recv\",[^{]*}$'"
check 'but eddy why has all of them' says 0 'The slowest value' "$eddy" why long/latest
check 'and the values of its reads' says 0 'read_ok' "$eddy" why long/latest 4000
check 'its history.txt is not taken for all' says 254 'only in history.edn' "$eddy" check -w broadcast long/latest/history.txt
check 'its folder is' "$eddy" check long/latest

needs_tracing
has_python 8 || skip_rest "${about}programs: no python3 from 3.8 on"
marks() { has_line "^ +$(grep -n "# $1" hopeless.py | cut -d : -f 1) \\* \\|"; }
echoes() { "$eddy" sim echo ./hopeless.py --node-count 2 "$@"; }

# ---- a retry loop

check 'a retry loop has no verdict' says 2 'sent [0-9]+ messages without waiting' echoes -- retries
check 'has its line' marks RETRIES
check 'a challenge is not passed' says 1 'NO VERDICT.*a backlog of' unwrapped "$eddy" glomers 1 ./hopeless.py -- retries
check 'in real time' test -e eddy-results/glomers/1-test-real
check 'and keeps little of the flood' test "$(du -k -s eddy-results | cut -f 1)" -lt 60000
check 'a loop that ends with its answer passes there' says 0 'PASSED' "$eddy" glomers 1 ./hopeless.py -- resends
check 'as many different messages are no hang' says 2 'message-limit' echoes -q --time-limit 1 -- counts

# ---- the first reply

check 'a wrong reply to init' says 255 ' 10\.0 s simulated' echoes -- init
check 'has its line' marks ASTRAY
check 'also in a challenge' says 1 'FAILED' "$eddy" glomers 1 ./hopeless.py -- init
check 'with that line' marks ASTRAY
check 'a wrong first reply' says 1 ' 1\.[0-9] s simulated' echoes --rate 100 -- echo
check 'has its line' marks ASTRAY
check 'in real time' says 1 'whose dest' "$eddy" test echo ./hopeless.py --node-count 1 --time-limit 100000 -- echo
check 'Maelstrom would go on' says 1 ' 6[0-9]\.[0-9] s simulated' echoes -q --as-maelstrom -- echo
finish
