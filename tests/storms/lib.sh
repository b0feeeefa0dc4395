# shellcheck shell=sh disable=SC2154 # variables of tests/lib.sh
#
# What the tests of storms share. It ends the script unless programs in Python can be traced.

needs_tracing
has python3 || {
	finish
	exit
}

# storms WAY REGEX FLAG...: tests/storms/node.py must end in a storm, which is explained with such a line.
storms() {
	storms_way=$1 storms_regex=$2
	shift 2
	says 1 "$storms_regex" "$eddy" sim -w broadcast --bin tests/storms/node.py --rate 10 --minimise-budget 0 "$@" \
		-- "$storms_way" && grep '^Message storm' "$said"
}

# is_chatty WAY FLAG...: it must be valid.
is_chatty() {
	chatty_way=$1
	shift
	says 0 '^Valid' "$eddy" sim -w broadcast --bin tests/storms/node.py --rate 10 --time-limit 1 --recovery 1 "$@" \
		-- "$chatty_way"
}
