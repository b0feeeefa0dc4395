#!/bin/sh
#
# `eddy sim --bin --cooperative`: the helpers of docs/reference/cooperation.md, faults, minimising, and programs that
# break the protocol.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='cooperative: '
. tests/programs/vtime/lib.sh

# changed NAME SED: makes a variant of the page's node.
changed() { sed "$2" examples/cooperation/g_set.py >"$scratch/$1" && chmod +x "$scratch/$1"; }
real() { "$eddy" test -q -w g-set --node-count 2 --time-limit 1 --rate 30 --init-timeout 600 --store "$scratch" "$@"; }
# script TEXT FLAG...: simulates a shell script that has read its first line.
script() {
	text=$1
	shift
	sim --cooperative --node-count 1 --bin /bin/sh "$@" -- -c "read -r line; $text"
}

# like_unforked STATUS NAME FLAG...: eddy prints the same about this variant, whether or not its helper lets it fork.
like_unforked() {
	status=$1 program=$scratch/$2
	shift 2
	set -- sim -q --cooperative --bin "$program" --node-count 2 --nemesis kill --seed 1 "$@"
	sed 's/"EDDY_FORK"/"NO_FORK"/' examples/cooperation/turns.py >"$scratch/turns.py"
	rm -f "$scratch/scenario" # or only the first run would tell of its copy
	expect "$status" "$@" >"$scratch/unforked" 2>&1 || return
	cp examples/cooperation/turns.py "$scratch"
	expect "$status" "$@" 2>&1 | diff "$scratch/unforked" -
}
# starts_once: a sweep with kills runs the wrapper of a node only once.
starts_once() {
	printf '#!/bin/sh\necho >>"%s"\nexec "%s"\n' "$scratch/starts" "$PWD/examples/cooperation/g_set.py" >"$scratch/wrap"
	chmod +x "$scratch/wrap"
	sim -q --cooperative --bin "$scratch/wrap" --node-count 3 --nemesis kill --seeds 1..3 --jobs 1 &&
		test "$(wc -l <"$scratch/starts")" -eq 1
}

if has python3; then
	node='--cooperative --bin examples/cooperation/g_set.py'
	cp examples/cooperation/turns.py "$scratch"
	check 'Python, under all faults' repeats 3 $node --nemesis partition,loss,duplicate,slow,pause,kill,clock,disk
	check 'Python in real time' real --bin examples/cooperation/g_set.py
	check 'a swarm' says 0 'all valid' sim $node --node-count 2 --swarm --seeds 1..3
	check 'no warning if runs repeat' expect 1 grep differ "$said"
	check 'a search' says 0 ' states, ' sim $node --node-count 2 --explore --ops 2 --states 10

	changed hasty.py 's/print("store".*/turns.send(me, message["src"], reply); return &/'
	check 'a reply before its record is found' says 1 'minimised .* still workload:lost' \
		sim --cooperative --bin "$scratch/hasty.py" --node-count 1 --nemesis disk --seeds 1..50
	check 'its scenario fails' says 1 'fault .*disk' "$eddy" sim --replay "$scratch/scenario" --trace
	check 'the right node loses nothing' sim -q $node --node-count 1 --nemesis disk --seeds 1..5

	check 'without that fault, by the adversary' says 1 'Invalid' \
		sim --cooperative --bin "$scratch/hasty.py" --node-count 1 --nemesis kill --adversary restart --rate 50 \
		--minimise-budget 0 --seeds 1..50

	claim='print("@claim first =", min(elements), file=__import__("sys").stderr)'
	changed claiming.py "s/print(\"store\".*/$claim; &/"
	check 'claims whose records were lost do not count' sim -q --cooperative --bin "$scratch/claiming.py" \
		--node-count 1 --nemesis disk --seeds 1..40
	check 'a broken claim' says 1 'still claim:first' sim --cooperative --bin "$scratch/claiming.py" --node-count 2 \
		--nemesis partition --seeds 1..5
	check 'its scenario fails, too' says 1 'n[01] claimed: ' "$eddy" sim --replay "$scratch/scenario"
	changed claiming.py "s/elements.add.*/&; ${claim%%min*}max${claim#*min}/"
	check 'a broken claim in real time' says 1 'A claim was broken' real --bin "$scratch/claiming.py"

	changed replacing.py 's/print("store".*/print("replace", sorted(elements))/'
	check 'records that are replaced' sim -q --cooperative --bin "$scratch/replacing.py" --node-count 1 --nemesis disk
	changed erasing.py 's/print("store".*/&; print("replace [ ]")/'
	check 'the old ones are gone' expect 1 sim -q --cooperative --bin "$scratch/erasing.py" --node-count 1 \
		--nemesis disk --seeds 1..20

	changed unseeded.py 's/random.choice/random.SystemRandom().choice/'
	check 'runs that differ' says 0 'second run: .*"gossip"' sim --cooperative --bin "$scratch/unseeded.py" --seeds 1..1
	changed stating.py 's/print("store".*/print("state", json.dumps({"so_many": len(elements)}))/'
	check 'a stored run' sim --cooperative --bin "$scratch/stating.py" --node-count 1 --store "$scratch/store"
	check 'its report has states' grep -q so_many "$scratch/store/g-set/latest/report.html"
	check 'no process outlives eddy' leaves_nothing KILL 10 $node
fi
if has python3 && has_python 10; then
	check 'one interpreter forks all nodes' starts_once
	changed telling.py 's/^import turns/import os, sys\
sys.me = [getattr(sys, "me", 0), os.environ["EDDY_SEED"], sys.argv, sys.path, os.getcwd(), __file__, __name__]\
&/; s/"type": "gossip"/&, "me": sys.me/'
	check 'a forked node has its own seed, arguments and state' like_unforked 0 telling.py -- -c 'two words'
	changed raising.py 's/print("store".*/raise KeyError("oops")/'
	check 'it has its own traceback' like_unforked 255 raising.py
	changed aborting.py 's/print("store".*/import os; os.kill(os.getpid(), 9)/'
	check 'it has its own status' like_unforked 255 aborting.py
	changed sleeping.py 's/^turns.run.*/import os, time; os.fork(); os.fork(); time.sleep(6000)/'
	check 'neither it nor its children outlive eddy' leaves_nothing KILL 17 --cooperative --bin "$scratch/sleeping.py"
fi
if has node; then
	check 'JavaScript' repeats 2 --cooperative --bin tests/programs/vtime/cooperative.js
	check 'JavaScript in real time' real --bin tests/programs/vtime/cooperative.js
fi
if has go; then
	cp examples/cooperation/turns.go tests/programs/vtime/cooperative.go "$scratch"
	check 'Go compiles' go build -o "$scratch/go" "$scratch/turns.go" "$scratch/cooperative.go"
	check 'Go' repeats 3 --cooperative --bin "$scratch/go"
fi

check 'no done' says 255 'did not say "done" within 0.2 s' script 'read -r line' --turn-limit 0.2
check 'endless log' says 255 'did not say "done"' script 'yes >&2' --turn-limit 0.2
check 'a wrong time' says 255 'a time in milliseconds' script 'echo done soon'
check 'a wrong record' says 255 'one JSON value' script 'echo store 1 2'
check 'a line too many' says 255 'after "done"' script 'printf "done\ndone\n" | cat'
check 'time passes for the restless' says 255 'did not answer init' \
	script 'while echo done 0; do read -r line; done' --init-timeout 0.1
check 'an exit' says 255 'exited with status 3' script 'printf farewell >&2; sleep 600 & exit 3'
check 'its last words' grep -q '^  farewell' "$said"
check 'no program' says 255 missing sim --cooperative --bin "$scratch/missing"
finish
