#!/bin/sh
#
# Under each row stands what its step has changed in the variables of a node, in C.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='state: '
. tests/programs/source/lib.sh

# All builds of eddy show these.
shapes_in_variables() {
	shapes "$@"
	has_change 'numbers' 'role = LEADER, was FOLLOWER' 'tilt = -2, was 0' 'share = 0.1, was 0'
	has_change 'text' 'name = "tab\x09\xff", was NULL'
	has_change 'arrays' 'grid[1][2] = 7, was 0' 'fixed[2] = {term: 3, text: "abc"}'
	has_change 'JSON' 'table["k"] = [1, 2.5, "x", true, null]' 'table["other"] = {}' 'table["k"] is gone, was [9, 2.5...'
	has_change 'a wild pointer' 'n0: wild = <unreadable>, was NULL'
	has_change 'the last step' 'step = 22, was 21'
	check 'only what has changed' test "$(grep -c -E 'n0: (share|role|node|heard)' changes)" -eq 2
	check 'nothing of the end' lacks 'timer|<freed>' changes
	tells_peers wild
}

shapes_in_c() {
	shapes_in_variables "$@"
	has_change 'a new block' 'log[0] = {term: 4, text: "a"}' 'log[1] = {term: 5, text: "a"}'
	has_change 'a second pointer' 'newest = &log[1], was NULL'
	has_change 'a queue' 'jobs gains [{number: 1}, {number: 2}]' 'jobs loses [{number: 1}]'
	has_change 'a cycle' 'ring = [{value: 0}, {value: 2}], was NULL' 'ring[1].value = 3, was 2'
	has_change 'a huge array' 'huge[1000] = 2, was 0'
}

shapes_in_c --node shapes.c
check 'a change has its line' has_line "tilt.*:[0-9, ]*$(line_of shapes.c CHANGES)\$" changes
check 'eddy why prints them' says 0 '^ {16,}n1: heard = 1, was 0 .*shapes.c:[0-9]+$' "$eddy" why --transcript
echo '{"changes": [7, {"after": "x", "sent": [1, null], "changed": [{"text": 3}]}, {"after": 5, "quiet": "q"}]}' \
	>"$(find store -name source.json | sort | tail -n 1)"
check 'a damaged source.json does no harm' says 0 '^This is the whole run' "$eddy" why --transcript

# Without the checks there is only the optimised build, and eddy records only the blocks of JSON values.
export EDDY_CHECKED=off
shapes_in_variables --node shapes.c
has_change 'no value behind a pointer' 'log = <pointer>, was NULL' 'ring = <pointer>, was NULL' 'jobs gains [<pointer>]'
check 'nor any item' lacks 'log\[|ring\[|huge\[|number: ' changes
check 'eddy names the build that shows more' has_line 'behind log\. The checked build shows more' \
	"$(find store -name explanation.json | sort | tail -n 1)"
check 'optimised code gets no lines' lacks 'shapes\.c' changes
unset EDDY_CHECKED
check 'a binary builds' "$eddy" build shapes.c -o built
shapes_in_c --bin ./built

# ---- screens of shrunk runs ---------------------------------------------------------

about='state: '
check 'a state that is no struct' echoes 1 --node third.c
check 'has the name of its pointer' under 1 '^> ' 'n0: count = 3, was 2 +handle_echo, third.c:[0-9]+$'
cp third.c third.h && echo '#include "third.h"' >included.c
check 'a program in a header' echoes 1 --node included.c
check 'has its state, too' under 1 '^> ' 'n0: count = 3, was 2 +handle_echo, third.h:[0-9]+$'
check 'a program with its own main()' echoes 1 --bin count.c
check 'shows its globals' under 5 '^> ' '.*texts\[2\] = "Please echo [0-9]+"'
check 'and its static variables' under 5 '^> ' '.*count = 3, was 2'
check 'and its input' under 5 '^> ' 'n0: input = '
check 'one that was built elsewhere' build_threads cc -o in-c
check 'with threads' echoes 1 --bin ./in-c -- wrong
check 'does so, too' under 1 '^> ' 'n0: count = 3, was 2'
check 'but not its lock' lacks ' guard[. ].*, was'
check 'C++ builds' build_threads c++ -x c++ -o in-c++
check 'another language' echoes 1 --bin ./in-c++ -- wrong
check 'goes without' lacks '^ +n0: '

sets() { "$eddy" sim g-set "$@" --node-count 2 --time-limit 3 --store store; }
check 'a built-in node' says 1 . sets broken:g-set-overwrites
check 'loses its element at this row' under 4 'n[01] -> n[01] +merge' 'n[01][^:]*: elements = \[\], was \[[0-9]+\]'

sed 's/offset == next_offset(k, key)/true/' "$root/nodes/kafka-plain.c" >twice.c
cat >twice <<'EOF'
format 2
run -w kafka --node twice.c --node-count 2 --concurrency 2 --time-limit 3 --latency 1 --nemesis partition
inspect all
op 0.4 1 send [[:send "7" 3]]
end 0.7
conclude
fault 0.3 start partition triggered {"n0" #{}, "n1" #{"n0"}}
EOF
check 'a message that is appended twice' says 1 . "$eddy" sim --replay twice --store store
check 'shows that step' has_line '^ +n0[^:]*: logs\["7"\] = \[3, 3\], was \[3\] +(handle_replicate, )?twice.c:[0-9]+$'
check "and the sender's timer" has_line '^ +n1: peers\[0\]\.appends = \[\], was '

cat >killed <<'EOF'
format 2
run -w g-set --node broken:g-set-overwrites --node-count 1 --time-limit 3 --nemesis kill
op 0.1 0 add 7
fault 0.2 kill n0
fault 0.3 restart n0
final 1 0 read nil
EOF
check 'a node that restarts' says 1 . "$eddy" sim --replay killed --store store
check 'shows what it has lost' under 1 'restart' 'n0: elements = \[\], was \[7\]'

mkdir own && cp "$root/docs/tutorial/steps/8.9/node.h" "$root/nodes/g-counter-plain.c" own
sed -i.old 's/"read_ok", "value"/"read_ok", "other"/' own/g-counter-plain.c
check 'a runtime of your own' says 1 . "$eddy" sim g-counter own/g-counter-plain.c --node-count 1 --time-limit 1 \
	--store store --transcript
check 'has the state that its node_state() returns' has_line '^ +n0: counts\[0\] = [0-9]+, was 0'
check 'and none of its own' lacks '^ +n0: node\.'

check 'a challenge' says 1 '^ +n0: count = 3, was 2' "$eddy" glomers 1 third.c
"$eddy" lab start echo --lang c --out ann >/dev/null && sed s/third_program/node_program/ third.c >ann/node.c
check 'a lab in C' says 1 '^ +n[0-9]: count = 3, was 2' sh -c "cd ann && '$eddy' lab"
finish
