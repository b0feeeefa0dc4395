#!/bin/sh
#
# In eddy's way, invalid needs a proof, and anything less is unknown. Maelstrom's way stays Jepsen's.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='proof: '
root=$PWD eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache"
cp tests/programs/ways/doubtful.py "$scratch" && cd "$scratch" || exit 1
stored() { has_line "$1" store/latest/test.json; }

# ---- too little evidence

short='lin-kv --time-limit 1 --seed 1 -q'
check 'a Raft that has no leader yet is unknown' says 2 'Raise --time-limit' "$eddy" sim $short
check 'although Jepsen rejects it' says 1 '^Invalid' "$eddy" sim $short --as-maelstrom
for seed in 1 2 3 4 5 6 7 8 9 10; do "$eddy" sim lin-kv --time-limit 5 --seed $seed -q; done >verdicts 2>&1
check 'no short run of a correct Raft is invalid' lacks '^Invalid' verdicts
check 'a recording' says 2 . "$eddy" sim $short --record short.scenario
check 'has the verdict of its run' says 2 'Raise --time-limit' "$eddy" sim short.scenario -q

# ---- exactly two ways

for flags in --strict=false '--as-maelstrom --strict' '--disk-model legacy' '--linking legacy'; do
	check "$flags is refused" says 254 . "$eddy" sim echo $flags
done
check 'so is a fault behind a space' says 254 'partition,kill' "$eddy" sim -w echo --node echo --nemesis partition kill
check 'and the message shows where arguments go' has_line ' -- '
check 'that fault is not taken for a program in PATH' says 254 'partition,kill' "$eddy" sim g-set --nemesis partition kill
check 'and a value behind a switch' says 254 ' -- ' "$eddy" sim -w echo --node echo --as-maelstrom false
printf '%s\n' 'format 3' 'run -w echo --node echo --strict=false --disk-model legacy --linking legacy' \
	'op 0.1 0 echo "a"' >earlier.scenario
check 'a stored scenario with such flags opens' says 0 '^Valid' "$eddy" sim earlier.scenario

# A linked node shares eddy's memory, so its damage may show only after its run has been stored.
has_no_valid_run() { expect 1 grep -r -E '^ ?\{?"valid\??": ?true|^ :valid\? true\}' store; }
check 'a linked node crashes' says 134 'crashed' "$eddy" sim echo broken:echo-crashes --store store
check 'and is not stored as valid' has_no_valid_run
{ cat "$root/nodes/echo.c" && echo '__attribute__((destructor)) static void end(void) { __builtin_trap(); }'; } >echo.c
check 'nor is one that crashes after its run' expect 1 expect 0 env EDDY_CHECKED=off "$eddy" sim echo ./echo.c --store store
check 'although it had its results' test -s store/latest/history.edn
check 'so eddy why names the crash' says 1 'eddy crashed after the run' "$eddy" why store/latest

needs_tracing
has_python 8 || skip_rest "${about}programs: no python3 from 3.8 on"

# ---- a fault excuses silence only for a while

echoes() { "$eddy" sim echo ./doubtful.py --node-count 2 "$@"; }
play() {
	printf '%s\n' 'format 3' "run -w echo --bin ./doubtful.py --node-count 2 $2 -- $1" 'op 0.1 0 echo "a"' \
		'fault 1 start partition one {"n0" #{"n1"}, "n1" #{"n0"}}' 'op 1.1 0 echo "b"' >hang.scenario
	"$eddy" sim hang.scenario --minimise=false --store store
}
check 'a node that hangs after a partition fails' says 1 . play waits ''
check 'for its silence' stored workload:no-reply
check 'one that recovers passes' says 0 '^Valid' play asks ''
check "so does the first in Maelstrom's way" says 0 '^Valid' play waits --as-maelstrom
check 'a hang in a drawn run is shrunk to its fault' says 1 'shrunk to 2 nodes, 1 operation and 1 fault' \
	unwrapped echoes --time-limit 30 --nemesis partition --nemesis-interval 2 --store store -- waits
check 'no seed fails the node that recovers' says 0 'all valid' \
	echoes --time-limit 30 --nemesis partition --nemesis-interval 2 --seeds 10 -- asks

check 'a second answer to init fails' says 1 . echoes --time-limit 1 --store store -- twice
check 'under its own name' stored answered-init-twice

# ---- final reads, and the worst verdict of a sweep

sets() { "$eddy" sim g-set ./doubtful.py --node-count 1 --time-limit 2 --rate 10 --minimise-budget 0 -q "$@"; }
check 'failed final reads lose no value' says 2 '^Unknown: no final read succeeded' sets -- blind
check 'the first seed of this node is unknown' says 2 . sets --seeds 1..1 --jobs 1 -- moody
check 'but a later failure decides the sweep' says 1 '^Invalid' sets --seeds 1..8 --jobs 1 -- moody

# ---- floods

is_small() { test "$(du -k -s store/latest/ | cut -f 1)" -lt 60000; }
check 'a flood reaches a limit' says 2 '<<too-many-messages>>' echoes --time-limit 5 --message-limit 4000 --store store -- floods
check 'its store is small' is_small
check 'and ends with a gap' has_line '^\{"type":"gap"' store/latest/messages.jsonl
check 'which eddy why opens' says 0 'flood' "$eddy" why store/latest

storm() { "$eddy" sim broadcast "$root/tests/programs/storms/node.py" --node-count 2 --time-limit 5 --recovery 5 -q "$@"; }
check 'a storm is invalid' says 1 '^Invalid' storm --latency 20 --rate 20 --minimise-budget 0 -- ack-ack
check "but only a warning in Maelstrom's way" says 0 '<<storm>>' storm --latency 20 --rate 20 --as-maelstrom -- ack-ack
finish
