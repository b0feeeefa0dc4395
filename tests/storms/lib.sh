# shellcheck shell=sh disable=SC2154 # variables of tests/lib.sh
#
# What the tests of storms share. It ends the script unless programs in Python can be traced.

needs_tracing
has python3 || {
	finish
	exit
}

# prints STATUS REGEX ARGUMENT...: eddy must end with the status, and print such a line.
prints() {
	prints_status=$1 prints_regex=$2
	shift 2
	expect "$prints_status" "$build/bin/eddy" "$@" >"$scratch/printed" 2>&1 &&
		grep -q -e "$prints_regex" "$scratch/printed" && return
	cat "$scratch/printed"
	return 1
}

# storms WAY REGEX FLAG...: tests/storms/node.py must end in a storm, which is explained with such a line.
storms() {
	storms_way=$1 storms_regex=$2
	shift 2
	prints 1 "$storms_regex" sim -w broadcast --bin tests/storms/node.py --rate 10 --minimise-budget 0 "$@" \
		-- "$storms_way" && grep '^Message storm' "$scratch/printed"
}

# is_chatty WAY FLAG...: it must be valid.
is_chatty() {
	chatty_way=$1
	shift
	prints 0 '^Valid' sim -w broadcast --bin tests/storms/node.py --rate 10 --time-limit 1 --recovery 1 "$@" \
		-- "$chatty_way"
}
