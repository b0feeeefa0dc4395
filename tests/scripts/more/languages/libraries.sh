#!/bin/sh
#
# Mistakes in programs on raft.h, task.h and a lab's helper. The screen has the faulty line, and neither the functions
# nor the variables of the library.
# shellcheck disable=SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='libraries: '
needs_tracing
. tests/programs/source/lib.sh
cp "$root"/workloads/lab-kit/python/helper*.py .

# plant OLD NEW: copies $program with the first such text replaced, and a mark at the end of that line.
plant() {
	OLD=$1 NEW=$2 awk -v mark="$comment PLANTED" '!done && (at = index($0, ENVIRON["OLD"])) {
		$0 = substr($0, 1, at - 1) ENVIRON["NEW"] substr($0, at + length(ENVIRON["OLD"])) " " mark
		done = 1
	} { print } END { exit !done }' "$root/tests/programs/libraries/$program" >"$program" && chmod +x "$program"
}

simulates() { says "$1" . "$eddy" sim "$workload" "./$program" $flags --seed 1 --store store ${2:-} ${3:-}; }

# The headings and the places of rows name files, and a change begins with its variable.
has_only_own_code() {
	grep -o -E '[A-Za-z_-]+\.(c|h|py):[0-9]' "$said" | cut -d : -f 1 | sort -u >files
	[ "$(cat files)" = "$program" ] || { cat "$said" && return 1; }
	lacks "$private"
}

# It must have a star, or be named as the line of a change.
has_planted_line() {
	line=$(line_of "$program" PLANTED)
	has_line "^ +$line \\* \\||^ {18}.* = .*:$line\$"
}

# finds NAME OLD NEW
finds() {
	plant "$2" "$3" || fail "$program: $1: is not planted"
	check "$program: $1: fails" simulates 1
	check "$program: $1: has its line" has_planted_line
	check "$program: $1: has nothing of the library" has_only_own_code
}

is_correct() { cp "$root/tests/programs/libraries/$program" . && check "$program is correct" simulates 0; }

program=on-raft.c workload=lin-kv comment=// private='raft->|of raft|changed no'
flags='--node-count 3 --concurrency 6 --rate 40 --time-limit 3 --key-count 1 --minimise-work 2'
is_correct
finds 'cas sets the old value' 'key, to);' 'key, from);'
finds 'cas compares the new value' 'key), from))' 'key), to))'
finds 'a write keeps the first value' 'json_object_set(r->values, key, json_object_get(command, "value"));' \
	'json_object_set(r->values, key, json_object_get(r->values, key) ?: json_object_get(command, "value"));'
finds 'a write stores the key' 'json_object_get(command, "value")' 'json_object_get(command, "key")'
check "a change has the callback's line" has_line "values\\[.* = .*:$(line_of "$program" PLANTED)\$"
calls=$(grep -n -E 'raft_(propose|receive)\(' "$program" | cut -d : -f 1 | paste -s -d '|')
check "a message of the library" simulates 1 --minimise=false --transcript
check "has the program's line" has_line "raft_forward .*:($calls)\\b" "$(find store/lin-kv -name screen.tsv | sort | tail -n 1)"

program=on-tasks.c workload=g-counter private='task->'
flags='--node-count 2 --concurrency 4n --rate 50 --time-limit 2 --latency 10 --minimise-work 2'
is_correct
finds 'no second try' 'result == ERROR_PRECONDITION_FAILED' 'result == ERROR_TIMEOUT'
finds 'a blind write' 'task_kv_cas(n, LIN_KV, key, from, to, true,' 'task_kv_write(n, LIN_KV, key, to,'
finds 'another key' 'tell, json_string("total")' 'tell, json_string(node_id(n))'

program=on_helper.py workload=g-set comment=' #' private='_timers|_requests|_last_id|helper\.[a-z_]+ = '
flags='--node-count 2 --rate 5 --time-limit 3 --minimise-work 2 --cooperative'
is_correct
finds 'a merge that intersects' 'elements.update' 'elements.intersection_update'
finds 'gossip to itself' 'peer != helper.me' 'peer == helper.me'
flags=${flags% --cooperative}
finds 'gossip without the last element, traced' '"elements": sorted(elements)' '"elements": sorted(elements)[:-1]'

sed -i 1s/eddy/mine/ helper.py
check "a file of the user's with the helper's name" simulates 1
check 'is their own code' has_line '[^_]helper\.py:'

check 'a built-in node' says 1 . "$eddy" sim -w lin-kv --node lin-kv --node-count 3 --concurrency 6 --time-limit 3 \
	--nemesis partition --nemesis-interval 1 --availability total --seed 1 --store store --transcript
check "has its algorithm's lines" has_line ' replication\.c:[0-9]'
finish
