#!/bin/sh
#
# `make valgrind`: runs every node, and eddy itself, under valgrind's memcheck for
# some seconds. A test kills its nodes, which hides leaks. So each node gets the
# same input a second time, and ends by itself. NODES='one another' runs only some.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
end_together
build=$(cd "$build" && pwd)

memcheck() {
	valgrind --quiet --error-exitcode=99 --leak-check=full --show-leak-kinds=definite,indirect,possible "$@"
}

# Prints flags for nodes that promise less than the workload demands by default, as their cases say, or not as soon.
model() {
	"$build/bin/eddy" cases --list --brief --no-broken --node "$1" | grep -o -m 1 -e '--consistency-models [^ ]*'
	case $1 in
	register-chord | register-dynamo | bank-saga | bank-2pc) echo --recovery 10 --liveness 60 ;;
	bank-3pc) echo --recovery 10 --liveness 60 --nemesis duplicate -- --delay-ms 2000 ;;
	election-* | members-*) echo --recovery 10 ;;
	lin-kv*) echo --liveness 60 ;; # on a busy machine, no cas may happen to succeed in the main phase
	esac
}

# check_node WORKLOAD NODE: runs the node in eddy test, then alone.
check_node() {
	dir=$scratch/$2
	mkdir "$dir"
	# Each process has a file for what valgrind finds.
	cat >"$dir/node" <<-END
		#!/bin/sh
		tee '$dir/input.'\$\$ | exec valgrind --quiet --log-file='$dir/found.%p' '$build/bin/$2' "\$@"
	END
	chmod +x "$dir/node"
	# shellcheck disable=SC2046 # words
	"$build/bin/eddy" test --store "$dir/store" -w "$1" --bin "$dir/node" --node-count 3 --concurrency 4n \
		--rate 80 --time-limit 6 --recovery 3 --nemesis partition --nemesis-interval 2 $(model "$2") >"$dir/output" 2>&1
	status=$?
	found=$(cat "$dir"/found.*)
	watched=$(find "$dir" -name 'found.*' | wc -l)
	if [ $status -eq 0 ] && [ -z "$found" ] && [ "$watched" -ge 3 ]; then
		pass "$2 in a test"
	else
		tail -n 20 "$dir/output"
		echo "$found"
		fail "$2 in a test: exit status $status"
	fi
	input=$(find "$dir" -name 'input.*' | head -n 1)
	if found=$(memcheck "$build/bin/$2" --log-level error <"$input" 2>&1 >"$dir/replies") && [ -s "$dir/replies" ]; then
		pass "$2 to its end"
	else
		echo "$found"
		fail "$2 to its end"
	fi
}

for path in ${NODES:-nodes/*.c nodes/*/*.c}; do
	node=$(basename "$path" .c)
	# The name of a node begins with its workload: the longest one that fits.
	workload=$(for folder in workloads/*/; do basename "$folder"; done |
		awk -v n="$node" 'index(n, $0) == 1 && length($0) > length(best) { best = $0 } END { print best }')
	check_node "$workload" "$node"
done

for workload in broadcast g-counter lin-kv kafka txn-list-append; do
	if found=$(memcheck "$build/bin/eddy" sim -w $workload --node $workload --concurrency 2n \
		--nemesis partition --time-limit 10 2>&1); then
		pass "eddy sim -w $workload"
	else
		echo "$found" | tail -n 60
		fail "eddy sim -w $workload"
	fi
done

finish
