# shellcheck shell=sh disable=SC2034 # variables for the scripts that read this file
#
# What the scripts in tests/ share: they read this file from the project's root.
# It sets $build, the build directory (BUILD, or build/), and $scratch, a new
# directory that is removed at the end. Each check prints a line, "ok" or
# "FAILED" and its name; finish prints how many there were.

build=${BUILD:-build}
export BUILD="$build"
export EDDY_PROGRESS=off # or the output of eddy would depend on the speed of the machine
export EDDY_SHOW_WITHIN=100000 # the same for how small the runs on a screen are
export EDDY_DATE=2020-01-01 # or runs would depend on the day
# A suite (tests/parts.sh) sets TEST_OUT for the scripts that it runs, and removes it if it is interrupted.
scratch=$(mktemp -d "${TEST_OUT:-${TMPDIR:-/tmp}}/eddy-test.XXXXXX") || exit 1
trap 'rm -rf "$scratch"' EXIT
passed=0 failed=0
about='' # begins the name of every check

pass() {
	echo "ok      $about$*"
	passed=$((passed + 1))
}

fail() {
	echo "FAILED  $about$*"
	failed=$((failed + 1))
}

# check NAME COMMAND...: the command must succeed. Its output is only shown if it does not.
check() {
	check_name=$1
	shift
	if check_output=$("$@" 2>&1 </dev/null); then
		pass "$check_name"
	else
		printf '%s\n' "$check_output"
		fail "$check_name: $*"
	fi
}

# expect STATUS COMMAND...: succeeds if the command ends with this exit status.
expect() {
	wanted=$1
	shift
	("$@")
	status=$?
	[ $status -eq "$wanted" ] && return
	echo "exit status $status, expected $wanted"
	return 1
}

# The last line of every test. Succeeds if no check has failed.
finish() {
	echo "$passed passed, $failed failed"
	[ "$failed" -eq 0 ]
}

# Ends the processes that the script has started, too, if it is interrupted.
end_together() {
	trap 'rm -rf "$scratch"; trap - TERM; kill 0' INT TERM HUP
}

# Prints the names of the labs.
lab_names() { printf '%s\n' workloads/*/lab workloads/*/lab-* | sed 's,workloads/,,; s,/lab,,'; }
