#!/bin/sh
#
# What the user asks for is done, or eddy says that it was not.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='asked: '
wrong='-w echo --node broken:echo-wrong --time-limit 2 --jobs 1'
right='-w echo --node echo --time-limit 2'
cd "$scratch" || exit 1

# writes REGEX FLAG...: the run must fail, print this, and leave a scenario that fails, too.
writes() {
	writes_regex=$1
	shift
	rm -f written
	says 1 "$writes_regex" "$eddy" sim "$@" --scenario written && expect 1 "$eddy" sim --replay written -q
}

leaves_whole() { expect 1 "$eddy" sim "$@" --minimise=false >said && ! grep -e '^minimised' -e '^  cause' said; }

for mode in '' '--seeds 1..3' '--seeds 1..3 --swarm'; do
	check "--scenario with -q $mode" writes '^minimised in ' $wrong $mode -q
	check "--minimise=false $mode" leaves_whole $wrong $mode
	check "both $mode" writes '^scenario written' $wrong $mode --minimise=false
done
check '--scenario with --trace' writes '^minimised in ' $wrong --trace
check '--minimise=false in a search' leaves_whole $wrong --explore
check '--store in a search' says 1 'minimised/latest/report.html' "$eddy" sim $wrong --explore --store kept
check 'a whole run is written' expect 1 "$eddy" sim $wrong --scenario whole --minimise=false
check '--minimise with --replay' writes '^minimised in .* 1 of [0-9]+ operations' --replay whole --minimise
check '--scenario without a failure' says 0 'none was not written, since no run has failed' \
	"$eddy" sim $right --scenario none

for flags in '--summary file' '--failures 2' '--drops 1' '--partitions one' '--liars 1' \
	--keep-unsynced --cooperative; do
	check "$flags alone" says 0 "warning: ${flags%% *} has no effect" "$eddy" sim $right $flags
done
check '--swarm with --replay' says 1 'warning: --swarm has no effect on a scenario' \
	"$eddy" sim --replay whole --swarm -q

# scenario LINE...
scenario() { printf '%s\n' 'format 2' 'run -w broadcast --node broadcast' 'op 1 0 broadcast 1' "$@" conclude >late; }
is_silent() { "$eddy" sim --replay late "$@" 2>said && ! grep . said; }

scenario 'op 70 0 broadcast 2' 'fault 80 start pause - {"n1" []}'
check 'lines behind the time limit' says 0 '1 of 2 operations and 1 of 1 faults never ran; --time-limit .* 60 s' \
	"$eddy" sim --replay late
check 'run with a higher one' is_silent --time-limit 90
scenario 'op 3 0 broadcast 2' 'end 2'
check 'lines behind the end' says 0 "1 of 2 operations .* never ran; the line 'end'" "$eddy" sim --replay late
finish
