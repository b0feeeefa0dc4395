#!/bin/sh
#
# Runs that would have no end: the default limit on messages, Ctrl-C, SIGTERM, and a thread that spins.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='endless: '
. tests/programs/vtime/lib.sh
. tests/programs/storms/lib.sh
node=tests/programs/storms/endless.py
run="sim -w broadcast --bin $node --node-count 1 --rate 10 --turn-limit 600"
out=$scratch/out err=$scratch/err

# place MARK: prints the file and the line that has this comment.
place() { echo "endless.py:$(grep -n "# $1" $node | cut -d: -f1)"; }

# signalled SIGNAL REGEX ARGUMENT...: starts eddy, and sends the signal once its stderr has such a line.
signalled() {
	signal=$1 awaited=$2
	shift 2
	: >"$err"
	EDDY_PROGRESS='' "$eddy" "$@" >"$out" 2>"$err" &
	until grep -q -E "$awaited" "$err" || ! kill -0 $!; do
		sleep 0.1
	done
	kill -s "$signal" $!
	wait $!
}

check 'a simulation ends at the default limit' says 2 '<<too-many-messages>>' "$eddy" $run --store "$scratch/store" -- offers
check 'it names the exchange' tests/scripts/more/verdicts/explained.py "$scratch/store/latest/explanation.json" "$said" \
	'finding: <<too-many-messages>>' 'finding: <<traffic-sent message="offer">>' \
	'finding: <<traffic-caused type="offer">>' \
	'finding: --message-limit'
check 'and its line' has_line "$(place REPEATS)"
check 'a challenge is then decided in real time' says 1 '^Challenge 3a .*: FAILED' \
	"$eddy" glomers 3a $node --out "$scratch/glomers" -- offers
check 'and keeps little of the flood' test "$(du -k -s "$scratch/glomers" | cut -f 1)" -lt 60000
check 'a flag sets the limit' says 2 '<<message-limit limit=300>>' unwrapped "$eddy" $run --message-limit 300 -- offers
check 'a sweep shows the line, too' says 2 "$(place REPEATS)" "$eddy" $run --seeds 1..2 --message-limit 300 -- offers

check 'Ctrl-C ends a challenge' expect 130 signalled INT ' [0-9]{4,} messages' \
	glomers 3a $node --out "$scratch/high" --message-limit 1000000000 -- offers
check 'and names the exchange' has_line '<<traffic-sent message="offer">>' "$out"
check 'without a verdict' has_line '^Interrupted: there is no verdict' "$out"

check 'SIGTERM does not wait for a turn' expect 143 signalled TERM polling $run --turn-limit 1000000 -- spins "$err"
check 'a thread that spins has no verdict' says 2 '^Unknown: .*eddy test' "$eddy" $run --turn-limit 2 -- spins /dev/null
check 'has not crashed' lacks 'Crashed|hung'
check 'its loop is named' has_line "$(place SPINS)"
finish
