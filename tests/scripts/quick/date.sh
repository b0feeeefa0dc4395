#!/bin/sh
#
# The date at which simulated clocks start. Only here it is not the one of tests/scripts/lib.sh.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='date: '
moody=$PWD/tests/programs/vtime/moody.py
node="-w echo --bin $moody --node-count 1 --time-limit 1 --turn-limit 600"
in_2031=1936742400 # 2031-05-17
cd "$scratch" || exit 1

for date in 2031-02-30 2031-5-17 1970-01-01 2031-05-17T25:00 2031-05-17x tomorrow; do
	check "$date is refused" says 254 'expected a date' "$eddy" sim -w echo --node echo --date $date
done
check 'the variable is checked, too' says 254 'EDDY_DATE: expected a date' env EDDY_DATE=soon "$eddy" sim $node

hash_on() {
	EDDY_DATE=$1 "$eddy" sim -q -w txn-list-append --node txn-list-append-spanner --time-limit 2 | grep '^hash '
}

is_dateless() { first=$(hash_on 2020-01-01) && [ "$first" = "$(hash_on 2031-05-17)" ]; }
check 'the nodes that come with eddy ignore the day' is_dateless

# on DATE WORD...: runs eddy as if that were the default.
on() {
	on_date=$1
	shift
	EDDY_DATE=$on_date "$eddy" "$@"
}

# repeats_later FLAG...: the command that a failing sweep prints must also fail when that failure's time is over.
repeats_later() {
	expect 1 on 2031-05-16 sim "$@" --seeds 1..9 --jobs 1 --minimise=false -- after $in_2031 >said &&
		expect 1 env EDDY_DATE=2040-01-01 sh -c "$(sed -n 's/^first failing seed .*again with: //p' said)"
}

ways=--cooperative
if can_trace; then
	ways="$ways --cooperative=false"
	check 'a challenge is right today' says 0 PASSED on '' glomers 1 --search 0 "$moody" after "$(date +%s)"
	check 'and takes a date' says 0 PASSED "$eddy" glomers 1 --search 0 --date 2031-05-17 "$moody" after $in_2031
fi
for way in $ways; do
	check "$way: a program that is right today is valid" on '' sim $node $way -- after "$(date +%s)"
	check "$way: the flag sets the date" "$eddy" sim $node $way --date 2031-05-17 -- after $in_2031
	check "$way: to the minute" expect 1 "$eddy" sim $node $way -q --date 2031-05-16T23:59 -- after $in_2031
done

node="$node --cooperative"
check 'a command repeats on a later day' repeats_later $node
check 'so does that of a swarm' repeats_later $node --swarm
check 'a scenario is written' expect 1 on 2031-05-16 sim $node --scenario dated -- after $in_2031
check 'and keeps its date' expect 1 on 2040-01-01 sim --replay dated -q
check 'unless a flag overrides it' "$eddy" sim --replay dated --date 2031-05-17
sed 's/ --date [^ ]*//' dated >undated
check 'a scenario without a date starts at the next midnight' on 2040-01-01 sim --replay undated -- after $in_2031
sed 's/ --date [^ ]*//; s/^format 3/format 2/' dated >undated
check 'but in 2020 if it has format 2' on 2040-01-01 sim --replay undated -- after 1577836800
check 'and no later' expect 1 on 2040-01-01 sim --replay undated -q -- after 1577836900
finish
