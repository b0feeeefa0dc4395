#!/bin/sh
#
# Each command that a screen offers must work when it is pasted. These are the screens of planted failures, one for each
# way in which a run can end.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='offers: '
PATH=$(cd "$build/bin" && pwd):$PATH
PATH=${PATH#*:}:${PATH%%:*} # its node echo must not come before the system's
mkdir "$scratch/a folder" && cp tests/broken/broadcast-once.c tests/programs/first-hour/first.py "$scratch/a folder"
cp -R tests/recorded/data/runs "$scratch/a folder"
cd "$scratch/a folder" || exit 1
export XDG_CACHE_HOME="$scratch/cache"

follow() { check "$(shift && echo "$*")" "$project_root/tests/tools/offers.py" "$@"; }
partitions='--node-count 3 --time-limit 3 --rate 10 --nemesis partition --nemesis-interval 1'

# shellcheck disable=SC2086 # flags that are words
{
	follow 1 eddy sim broadcast broken:broadcast-once $partitions
	follow 1 eddy sim broadcast broadcast-once.c $partitions --store 'my store'
	follow 1 eddy sim broadcast broken:broadcast-once $partitions --seeds 1..3 --jobs 1
	follow 1 eddy sim broadcast broken:broadcast-once --swarm --nemesis partition --seeds 1..20 --jobs 1
}
follow 255 eddy sim echo broken:echo-crashes --time-limit 2 --node-count 1 --rate 20 -- --mistake exit
follow 2 eddy sim lin-kv --time-limit 1 --rate 2
follow 1 eddy test echo first.py --node-count 1 --time-limit 1
follow 1 eddy glomers 3c broadcast-once.c --jobs 1

# A later failure takes the name of the scenario, and the link to the latest run.
lose() { eddy sim broadcast broken:broadcast-once --time-limit 3 --nemesis partition --store twice "$@" >/dev/null 2>&1; }
lose --node-count 3 --rate 10 --nemesis-interval 1
older=$(cd twice/minimised/latest && pwd -P)
lose --node-count 2 --rate 20 --nemesis-interval 1
check 'an older run is explained' says 0 "^Debug .*${older##*/}" eddy why "$older"
check 'and replayed from its own scenario' has_line "^Replay .*${older##*/}/scenario'? --transcript"
check 'which is not that of the later run' expect 1 cmp -s "$older/scenario" twice/minimised/latest/scenario
check 'and fails' expect 1 eddy sim "$older/scenario" -q

# A program that cannot start gets one sentence, from a single run and from a sweep.
printf '#!/no/such/interpreter\n' >moved && chmod +x moved && cp first.py plain && chmod -x plain
for flags in '' '--seeds 1..3 --jobs 1' '--swarm --seeds 1..3 --jobs 1'; do
	# shellcheck disable=SC2086 # words
	eddy sim -w echo --bin ./moved $flags >"$said" 2>&1
	check "a missing interpreter $flags" has_line /no/such/interpreter
	check 'is no crash of a node' lacks 'ended the simulation'
	# shellcheck disable=SC2086 # words
	eddy sim -w echo --bin ./plain $flags >"$said" 2>&1
	check "a file that is not executable $flags" has_line 'chmod \+x'
	check 'is none either' lacks 'ended the simulation'
done
finish
