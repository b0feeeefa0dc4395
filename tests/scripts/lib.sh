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
# Node.js takes three times as long to start if it has further certificates to load, and only npm needs them.
export NPM_CERTIFICATES="${NODE_EXTRA_CA_CERTS:-${NPM_CERTIFICATES:-}}"
unset NODE_EXTRA_CA_CERTS
# A suite (tests/scripts/parts.sh) sets TEST_OUT for the scripts that it runs, and removes it if it is interrupted.
scratch=$(mktemp -d "${TEST_OUT:-${TMPDIR:-/tmp}}/eddy-test.XXXXXX") || exit 1
trap 'rm -rf "$scratch"' EXIT
project_root=$PWD
passed=0 failed=0
about='' # begins the name of every check
said=$scratch/said # has the output of the last command of says or says_text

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

# grep_sentences -E|-F PATTERN FILE: prints the lines that match, as grep does. The pattern may refer to sentences of
# findings as <<NAME FACT=VALUE ...>> (tests/README.md), and so may those of says, says_text, has_line and lacks.
grep_sentences() {
	case $2 in
	*'<<'[a-z]*'>>'*) "$project_root/tests/tools/sentences/sentences.sh" grep "$@" ;;
	*) grep -a "$1" -e "$2" "$3" ;;
	esac
}

# says STATUS REGEX COMMAND...: the command must end with this status, and print a line that matches the extended
# regular expression. Its output, with stderr, stays in the file $said, and is printed if it is not as expected.
says() { says_with -E "$@"; }

# says_text STATUS TEXT COMMAND...: the same for a line that contains this text.
says_text() { says_with -F "$@"; }

# The output has a file of its own until the command ends, since the command may use $said, too.
says_with() (
	says_syntax=$1 says_status=$2 says_pattern=$3 says_file=$(mktemp "$said.XXXXXX")
	shift 3
	expect "$says_status" "$@" >"$says_file" 2>&1 &&
		grep_sentences "$says_syntax" "$says_pattern" "$says_file" >/dev/null
	says_status=$?
	[ $says_status -eq 0 ] || { cat "$says_file" && echo "expected: $says_pattern"; }
	mv "$says_file" "$said" && exit $says_status
)

# unwrapped COMMAND...: runs the command, and prints its output as one line with single spaces.
unwrapped() (
	output=$("$@" 2>&1)
	status=$?
	printf '%s\n' "$output" | tr -s ' \n' '  '
	exit $status
)

# has_line REGEX [FILE]: a line of the file, or of $said, must match the extended regular expression.
has_line() { grep_sentences -E "$1" "${2:-$said}" >/dev/null || { cat "${2:-$said}" && return 1; }; }

# lacks REGEX [FILE]: the file must be there, and no line may match.
lacks() { expect 1 grep_sentences -E "$1" "${2:-$said}"; }

# copy_paths FOLDER PATH...: copies these files and folders to the same paths below the folder, with their times.
copy_paths() (
	copy_root=$1
	shift
	for copy_path; do
		mkdir -p "$copy_root/${copy_path%/*}" && cp -a "$copy_path" "$copy_root/${copy_path%/*}" || exit
	done
)

# answers_init COMMAND...: this node must answer an init message.
answers_init() {
	echo '{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1","node_ids":["n1"]}}' | "$@" | grep init_ok
}

# has_not_doubled ARCHIVE: an archive of `make release` must be less than twice as large as docs/reference/install.md
# says.
has_not_doubled() {
	documented_mb=$(sed -n 's/^Each archive is about \([0-9.]*\) MB.*/\1/p' docs/reference/install.md)
	wc -c <"$1" | awk -v mb="$documented_mb" '{
		print "It has " $1 " bytes, and docs/reference/install.md says " mb " MB."
		small = $1 < 2e6 * mb
	} END { exit !small }'
}

# has PROGRAM: succeeds if it is installed. Otherwise it says that its tests are skipped.
has() {
	command -v "$1" >/dev/null && return
	echo "skipped ${about}no $1"
	return 1
}

# has_python MINOR: succeeds if python3 is 3.MINOR or later.
has_python() { python3 -c "import sys; sys.exit(sys.version_info < (3, $1))" 2>/dev/null; }

# skip_rest WHAT: says what is skipped and why, and ends the script.
skip_rest() {
	echo "skipped $*"
	finish
	exit
}

# Succeeds if the build has no tracer, or the machine forbids one. It never asks eddy, or a broken eddy would skip its own
# tests. A probe that does not compile or crashes skips nothing either.
lacks_tracer() (
	cd "$project_root" || exit
	case $(uname -s -m) in 'Linux x86_64' | 'Linux aarch64') ;; *) exit 0 ;; esac
	[ ! -d "$build/obj/harness/os/portable" ] || exit 0
	[ -x "$scratch/.can-trace" ] || ${CC:-cc} -D_GNU_SOURCE -o "$scratch/.can-trace" tests/programs/vtime/can_trace.c
	"$scratch/.can-trace"
	[ $? -eq 1 ]
)

# Succeeds if eddy must be able to trace programs here. Otherwise it says that such tests are skipped.
can_trace() {
	lacks_tracer || return 0
	echo "skipped ${about}traced programs: this machine or build cannot trace"
	return 1
}

# Ends the script if eddy cannot trace.
needs_tracing() {
	can_trace && return
	finish
	exit
}

# Succeeds if the kernel has the second version of Landlock or a later one.
can_confine() { python3 -c 'import ctypes, sys; sys.exit(ctypes.CDLL(None).syscall(444, None, 0, 1) < 2)'; }

# Ends the script unless eddy can trace and confine.
needs_confinement() {
	needs_tracing
	can_confine || skip_rest "${about}confined programs: this kernel has no Landlock"
}

# The last line of every test. Succeeds if no check has failed.
finish() {
	echo "$passed passed, $failed failed"
	[ "$failed" -eq 0 ]
}

# end_together [COMMAND]: if the script is interrupted, it runs the command, and ends the processes that it has started.
# shellcheck disable=SC2120 # optional
end_together() {
	last_words=${1:-:}
	trap '$last_words; rm -rf "$scratch"; trap - TERM; kill 0' INT TERM HUP
}

# Prints the names of the labs.
lab_names() { printf '%s\n' workloads/*/lab workloads/*/lab-* | sed 's,workloads/,,; s,/lab,,'; }
