# shellcheck shell=sh disable=SC2154 # variables of tests/scripts/lib.sh
#
# What the tests of storms share. It ends the script unless programs in Python can be traced.

needs_tracing
has python3 || {
	finish
	exit
}

# shellcheck disable=SC2034 # for the scripts that read this file
often='\([^()]*[0-9]{2} times until' # the notes of a row that is repeated ten times or more

# storms WAY REGEX FLAG...: tests/programs/storms/node.py must end in a storm, which is explained with such a text.
storms() {
	storms_way=$1 storms_regex=$2
	shift 2
	says 1 "$storms_regex.*<<storm>>" unwrapped "$eddy" sim -w broadcast --bin tests/programs/storms/node.py \
		--rate 10 --minimise-budget 0 "$@" -- "$storms_way"
}

# is_chatty WAY FLAG...: it must be valid.
is_chatty() {
	chatty_way=$1
	shift
	says 0 '^Valid' "$eddy" sim -w broadcast --bin tests/programs/storms/node.py --rate 10 --time-limit 1 --recovery 1 "$@" \
		-- "$chatty_way"
}
