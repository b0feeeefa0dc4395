#!/bin/sh
#
# Tests ./run.sh and `eddy cases` where something is wrong: bad arguments, missing
# packages, a broken download, cases that must fail, and an interrupted run, which
# must leave no processes.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='run.sh: '
tree=$(pwd)

# is STATUS REGEX COMMAND...: succeeds if the command ends with this exit status, and a line of its output matches.
is() {
	status=$1 regex=$2
	shift 2
	output=$(expect "$status" "$@" 2>&1)
	met=$?
	printf '%s\n' "$output"
	[ $met -eq 0 ] || return 1
	printf '%s\n' "$output" | grep -q -e "$regex" || { echo "no line matches $regex" && return 1; }
}

one_line() {
	output=$("$@" 2>&1)
	status=$?
	printf '%s\n' "$output"
	[ "$(printf '%s\n' "$output" | wc -l)" -eq 1 ] || return 99
	return $status
}

# ---- arguments --------------------------------------------------------------

check 'help' is 0 '^usage: ./run.sh' ./run.sh --help
check 'unknown flag' is 254 'unknown argument or workload: --bogus' one_line ./run.sh --bogus
check 'unknown workload' is 254 'unknown argument or workload: bogus' one_line ./run.sh bogus
check 'flags beside --list' is 254 'list takes no flags: --rate 5' one_line ./run.sh --list echo --rate 5
check 'words like our own behind --' is 255 'Crashed' ./run.sh echo --time-limit 1 -- --help
check 'flag without a workload' is 254 'unknown argument or workload: --rate' one_line ./run.sh --rate 5
check 'unknown flag of a run' is 254 'bogus' one_line ./run.sh echo --bogus
check 'unknown node' is 254 'no such node: bogus' one_line ./run.sh echo --node bogus --rate 5
check 'no case of a node' is 254 'no case of node bogus' one_line ./run.sh --node bogus
check 'missing value' is 254 -- one_line ./run.sh --node
check '--jobs without a number' is 254 'wants a number' one_line ./run.sh --jobs
check '--jobs reaches the cases' is 254 'jobs: not a number from 1' one_line ./run.sh echo --jobs=0
check '--jobs for one run' is 254 'ask for one run: --rate 5' one_line ./run.sh echo --jobs 2 --rate 5
check 'bad --deps' is 254 'not build, test' one_line ./run.sh --deps bogus
check 'list' is 0 '^broadcast  *broadcast-flood  *valid' ./run.sh --list
check 'list of one workload' is 0 '^echo  *echo ' ./run.sh echo --list

from_elsewhere() {
	mkdir -p "$scratch/a b" && ln -sf "$tree/run.sh" "$scratch/a b/link" && cd "$scratch/a b" && ./link --list
}
check 'through a link, from another directory' is 0 '^g-set ' from_elsewhere

# ---- the build --------------------------------------------------------------

# build_with FILES STATUS [VARIABLE=VALUE]: ./run.sh with a make that compiles so many files, and ends with this status.
build_with() {
	mkdir -p "$scratch/make"
	cat >"$scratch/make/make" <<-END
		#!/bin/sh
		case " \$* " in
		*' -n '*) seq -f "echo 'CC %g.c'" $1 ;;
		*) seq -f 'CC %g.c' $1 && exit $2 ;;
		esac
	END
	chmod +x "$scratch/make/make"
	{ env PATH="$scratch/make:$PATH" EDDY_PROGRESS='' ${3:+"$3"} ./run.sh echo --list >/dev/null; } 2>&1
}

check 'a log gets a line for each tenth of the build' \
	test "$(build_with 50 0)" = "$(seq -f 'run.sh: compiling file %g of 50' 5 5 50)"
check 'a short build is silent' test -z "$(build_with 3 0)"
check 'progress can be turned off' test -z "$(build_with 50 0 EDDY_PROGRESS=off)"
check 'a build that fails' is 1 '^run.sh: the build failed$' build_with 50 2

# ---- missing packages -------------------------------------------------------

# A PATH without a compiler, and with an apt-get that only records its arguments.
mkdir "$scratch/bin"
for tool in sh dirname readlink cat env mkdir rm cut; do
	ln -s "$(command -v $tool)" "$scratch/bin/$tool"
done

fake() {
	printf '#!/bin/sh\n%s\n' "$2" >"$scratch/bin/$1"
	chmod +x "$scratch/bin/$1"
}

bare() { PATH=$scratch/bin CC="${1:-}" ./run.sh --deps build; }

fake apt-get "echo \"apt-get \$*\" >>'$scratch/apt.log'"
fake id 'echo 1000'
fake sudo 'exit 1'
packages='gcc libc6-dev clang-19 libclang-rt-19-dev make pkg-config libjansson-dev libbsd-dev zlib1g-dev libutf8proc-dev'
check 'says what to install' is 1 "  sudo apt-get install -y --no-install-recommends $packages\$" bare
check 'the nodes need no utf8proc' is 1 ' zlib1g-dev$' env PATH="$scratch/bin" CC='' ./run.sh --deps nodes
check 'for dnf' is 1 '  sudo dnf install -y gcc clang compiler-rt make pkgconf-pkg-config jansson-devel libbsd-devel zlib-devel utf8proc-devel$' bare
check 'for brew' is 1 '  brew install llvm make pkg-config jansson libbsd zlib utf8proc$' bare
fake uname 'echo Darwin'
check 'no libbsd on a Mac' is 1 '  brew install llvm make pkg-config jansson zlib utf8proc$' bare
rm "$scratch/bin/uname"
fake apt-cache 'printf "%s\n" clang-20 clang-tidy-23 clang-21 clang-14'
check "apt's newest Clang" is 1 'recommends gcc libc6-dev clang-21 libclang-rt-21-dev make' bare
rm "$scratch/bin/apt-cache"
check 'another compiler' is 1 'install -y --no-install-recommends clang-14 libc6-dev make' bare clang-14
check 'a compiler nobody knows' is 1 'the compiler of CC is not there: bogus' bare bogus
fake alpine-cc 'echo x86_64-alpine-linux-musl'
check 'musl is refused' is 1 'the runtime needs glibc' bare alpine-cc
# shellcheck disable=SC2016 # the dollar is for another program
fake old-cc '[ "$1" != -std=c23 ]'
check 'so is a compiler without C23' is 1 'old-cc is too old: the build needs GCC 16' bare old-cc

finds() { [ "$(PATH=$scratch/bin harness/make/compiler.sh ${2:+--for-nodes "$2"})" = "$1" ]; }

fake gcc-12 'exit 1'
fake clang-tidy-23 ''
check "a user's node gets an old compiler if there is no other" finds gcc-12 clang-22
for name in clang-21 clang19 gcc-17 gcc-mp-16; do
	fake $name ''
	check "the build finds $name" finds $name
	check "and so does eddy, if its own compiler is gone" finds $name clang-22
	rm "$scratch/bin/$name"
done
mkdir -p "$scratch/keg/bin" && fake ../keg/bin/clang '' && fake brew "echo '$scratch/keg'"
check "the build finds Homebrew's Clang, which is not on the PATH" finds "$scratch/keg/bin/clang"
rm "$scratch/bin/brew"
check 'asks apt for nothing then' expect 1 test -e "$scratch/apt.log"

fake id 'echo 0'
check 'installs when root' is 1 '^run.sh: installing gcc' bare
check 'updates, then installs' is 0 "^apt-get update.*;apt-get install -qq -y --no-install-recommends .*$packages;\$" \
	sh -c "tr '\\n' ';' <'$scratch/apt.log'"
fake true ''
fake id 'echo 1000'
fake sudo "[ \"\$1\" != -n ] || shift; exec \"\$@\""
rm "$scratch/apt.log"
check 'installs with sudo' is 1 '^run.sh: installing gcc' bare
check 'by sudo' is 0 'update' cat "$scratch/apt.log"

# ---- Maelstrom --------------------------------------------------------------

for tool in java git gnuplot dot bzip2 curl; do
	# shellcheck disable=SC2016 # for the tool, not for us
	fake $tool 'while [ $# -gt 1 ]; do [ "$1" != -o ] || echo rubbish >"$2"; shift; done'
done

maelstrom() {
	unset MAELSTROM
	PATH=$scratch/bin:$PATH XDG_CACHE_HOME=$scratch/cache ./run.sh echo "$@"
}

without() (
	unset MAELSTROM
	cp -R "$scratch/bin" "$scratch/no-$1" && rm "$scratch/no-$1/$1" && PATH=$scratch/no-$1 ./run.sh echo --maelstrom
)
for tool in git dot; do
	check "Maelstrom needs $tool" is 1 "but $tool is missing: .* git gnuplot-nox graphviz" without $tool
done
check 'a download that is not the release' is 1 'not Maelstrom 0.2.4: its sha256' maelstrom --install-maelstrom
check 'is removed' expect 1 test -e "$scratch/cache/eddy/maelstrom.tar.bz2"
fake curl 'exit 22'
check 'a download that fails' is 1 'cannot download' maelstrom --install-maelstrom
command -v maelstrom >/dev/null 2>&1 || check 'no Maelstrom' is 1 'no maelstrom: set MAELSTROM' maelstrom --maelstrom
check 'a MAELSTROM that is none' is 1 'not a command: /bogus' env MAELSTROM=/bogus ./run.sh echo --maelstrom

# ---- eddy cases -------------------------------------------------------------

# cases LINE [FLAG...]: runs a table of one line, simulated with two seeds unless flags say otherwise.
cases() {
	mkdir -p "$scratch/workloads/echo"
	echo "$1" >"$scratch/workloads/echo/cases"
	shift
	TMPDIR=$scratch "$build/bin/eddy" cases --workloads-dir "$scratch/workloads" --harness sim --seeds 2 "$@"
}

check 'a right case' is 0 '^2 passed, 0 failed' cases 'echo valid --node-count 1 --time-limit 2 ok-fraction=1'
check 'a wrong verdict' is 1 'FAILED: valid, expected invalid; SWEEP: valid for all of 2 seeds' \
	cases 'echo invalid --node-count 1 --time-limit 2'
check 'a broken node that should be right' is 1 'FAILED: invalid, expected valid; SWEEP: invalid at seed' \
	cases 'broken:echo-wrong valid --node-count 1 --time-limit 2 --rate 30'
check 'a broken node, rejected' is 0 'invalid: errors; at seed' \
	cases 'broken:echo-wrong invalid --node-count 1 --time-limit 2 --rate 30 errors'
check 'rejected for another reason' is 1 'FAILED: invalid, but not for :lost; SWEEP: invalid, but not for :lost' \
	cases 'broken:echo-wrong invalid --node-count 1 --time-limit 2 --rate 30 lost'
check 'a figure that is not met' is 1 'FAILED: ok-fraction is 1, expected ok-fraction<1' \
	cases 'echo valid --node-count 1 --time-limit 2 ok-fraction<1'
check 'a late reply that a pause excuses' is 1 'FAILED: valid, but .* was gone; SWEEP: .* was gone at seed 1' \
	cases 'broken:echo-late valid --node-count 1 --concurrency 3n --nemesis pause --nemesis-interval 1'
check 'the brief case has the most faults' is 0 'kill,pause$' one_line cases 'echo valid --nemesis kill
echo invalid --nemesis kill,pause,loss
echo valid --nemesis kill,pause
echo valid --nemesis kill,loss' --brief --list
nodes_of() { "$build/bin/eddy" cases --list --no-broken "$@" | awk '{ print $1, $2 }' | sort; }
partitioned_nodes() {
	"$build/bin/eddy" cases --list --no-broken --harness maelstrom 2>/dev/null |
		awk '$3 == "valid" && / --nemesis partition/ { print $1, $2 }' | sort -u
}
check 'every node has one brief case' test "$(nodes_of --brief)" = "$(nodes_of | uniq)"

# The rows must begin with these words: the workloads of the challenges, none, and a workload without a challenge.
begins_with_the_challenges() {
	{ sed -n 's/^workload \([^ ]*\).*/\1/p' workloads/lab-kit/glomers && printf '\ng-set\n'; } >"$scratch/wanted"
	grep . "$scratch/wanted" | while read -r workload; do
		mkdir -p "$scratch/each/$workload"
		echo "$workload valid --node-count 1 --time-limit 1 --rate 50" >"$scratch/each/$workload/cases"
	done
	TMPDIR=$scratch "$build/bin/eddy" cases --workloads-dir "$scratch/each" --harness sim --seeds 1 |
		sed '1d; $d; s/ .*//' | diff "$scratch/wanted" -
}
check 'the workloads of the Gossip Glomers come first, as a group' begins_with_the_challenges
has_no_empty_line() { ! cases 'echo valid --node-count 1 --time-limit 1' | grep -x ''; }
check 'one group alone is not set off' has_no_empty_line

# A table of two workloads, of which only the first has a challenge.
mkdir -p "$scratch/two/echo" "$scratch/two/g-set"
short='--node-count 2 --time-limit 2 --rate 30'
printf '%s\n' "echo valid $short --nemesis loss,partition" "broken:echo-wrong invalid $short" >"$scratch/two/echo/cases"
echo "g-set valid $short" >"$scratch/two/g-set/cases"
# two [COMMAND...]: runs that table, under this command.
two() { TMPDIR=$scratch TERM=xterm "$@" "$build/bin/eddy" cases --workloads-dir "$scratch/two" --harness sim --seeds 2 --brief; }

has_marked_rows() {
	says 0 '^echo +broken:echo-wrong .* invalid.* \(planted bug, caught\)$' two &&
		has_line '^echo +echo +2  loss,partition .* valid; 2 seeds$' &&
		[ "$(awk 'match($0, /  (verdict|valid|invalid)/) { print RSTART }' "$said" | uniq | wc -l)" -eq 1 ]
}
# Runs that table on a terminal. A line that replaces the redrawn ones begins after the sequence that erases them.
two_on_terminal() {
	two python3 tests/tools/terminal.py 80 >"$scratch/terminal"
	status=$?
	sed 's/.*\[[0-9]*A.\[J//' "$scratch/terminal"
	return $status
}
has_overview() {
	says 0 '^echo +1 program +passed +partition, loss' two_on_terminal &&
		has_line '^ +planted bug +caught +broken:echo-wrong' && has_line '^1 other workload: 1 of 1 programs passed' &&
		has_line '^To see a bug caught: .*eddy sim echo broken:echo-wrong' && lacks 'msgs/op'
}
# The node of g-set runs until the terminal has shown the line of echo, and then dies, as its case expects.
has_first_group_first() {
	mkdir -p "$scratch/early/echo" "$scratch/early/g-set" "$scratch/early-bin" && cp "$build/bin/echo" "$scratch/early-bin"
	echo "echo valid $short" >"$scratch/early/echo/cases"
	echo 'waiter crash --node-count 1 --rate 1 --time-limit 3600' >"$scratch/early/g-set/cases"
	cat >"$scratch/early-bin/waiter" <<-END && chmod +x "$scratch/early-bin/waiter"
		#!/bin/sh
		{ until grep -q 'echo  *1 program  *passed' '$scratch/early/screen'; do sleep 0.1; done; kill \$\$; } >/dev/null 2>&1 &
		exec '$(cd "$build" && pwd)/bin/g-set'
	END
	TMPDIR=$scratch TERM=xterm timeout 300 python3 -c 'import pty, sys; sys.exit(pty.spawn(sys.argv[1:]) != 0)' \
		"$build/bin/eddy" cases --workloads-dir "$scratch/early" --bin-dir "$scratch/early-bin" --brief \
		</dev/null >"$scratch/early/screen"
}
# A window of six rows has room for the overview's first three lines, and for no run under way.
keeps_overview_in_window() {
	says 0 '\[1A' two python3 tests/tools/terminal.py 80x6 && lacks '\[[2-9]A'
}
has_failures_in_overview() {
	printf '%s\n' "echo valid $short ok-fraction<1" "broken:echo-wrong invalid $short lost" >"$scratch/two/echo/cases"
	says 1 '^echo +1 program +1 FAILED' two_on_terminal &&
		has_line '^ +planted bug +MISSED' && has_line '^echo echo: ok-fraction is 1'
}
check 'a pipe gets aligned rows, with faults by name and bugs marked as caught' has_marked_rows
if has python3; then
	check 'a terminal gets an overview' has_overview
	check 'it shows the first workloads before the others have ended' has_first_group_first
	check 'the runs under way do not push it out of the window' keeps_overview_in_window
	check 'the overview hides no failure' has_failures_in_overview
fi

check 'a bad flag' is 1 'FAILED: exit status 254' cases 'echo valid --bogus 1'
check 'a bad table' is 254 'echo/cases:1: not a verdict' cases 'echo perhaps'
check 'a node that is not there, for real' is 0 '^1 passed' cases 'bogus crash --time-limit 2' --harness test
check 'a bad harness' is 254 'not test, sim or maelstrom: bogus' cases 'echo valid' --harness bogus
check 'a bad number' is 254 'not a number from 1' cases 'echo valid' --seeds 0
check 'an unknown flag' is 254 'unknown flag --bogus' cases 'echo valid' --bogus
check 'a switch with a value' is 254 ' --list takes no value' cases 'echo valid' --list=x
check 'the same in eddy build' is 254 ' --sim takes no value' one_line "$build/bin/eddy" build --sim=x
check 'a workload that Maelstrom lacks' is 0 '^skipped lock: Maelstrom has no such workload' \
	one_line "$build/bin/eddy" cases --workload lock --compare --maelstrom /bogus
fake maelstrom-4 'exit 4'
faulty='--node-count 1 --time-limit 1 --nemesis kill,partition,loss --liveness 5'
check 'the faults that Maelstrom was given' is 1 ' 1  partition  ' \
	cases "echo valid $faulty" --harness maelstrom --maelstrom "$scratch/bin/maelstrom-4"
check 'eddy is given the same' is 1 'eddy test .* --node-count 1 --time-limit 1 --nemesis partition$' \
	cases "echo valid $faulty" --compare --recovery 1 --maelstrom "$scratch/bin/maelstrom-4"
check 'a bug that needs other faults' is 0 '^skipped a case of echo: Maelstrom has no --nemesis kill' \
	cases "echo invalid $faulty" --compare --maelstrom /bogus
check 'every node has a case with partitions under Maelstrom' \
	test "$(nodes_of --harness maelstrom 2>/dev/null | uniq)" = "$(partitioned_nodes)"
check 'Maelstrom without one' is 254 'no maelstrom given' cases 'echo valid' --compare

# Each of these Maelstroms ends only when four have begun, which is one more than the default allows.
mkdir "$scratch/begun"
fake maelstrom-together "touch '$scratch/begun/'\$\$
until [ \$(ls '$scratch/begun' | wc -l) -ge 4 ]; do sleep 0.1; done
exit 4"
four_at_a_time() {
	cases "$(printf 'echo valid --rate %s\n' 1 2 3 4)" --harness maelstrom --jobs 4 \
		--maelstrom "$scratch/bin/maelstrom-together" | grep -c '^echo .*FAILED: exit status 4' | grep -x 4
}
check '--jobs counts the runs of Maelstrom' four_at_a_time

has_portable_names() {
	cases 'broken:echo-wrong invalid --node-count 1 --time-limit 2 --rate 30' --store "$scratch/store" &&
		ls "$scratch"/store/cases/*/01-echo-broken-echo-wrong/latest/results.edn &&
		! (cd "$scratch/store" && find . | grep '[":<>|*?]')
}
check 'a store can be uploaded' has_portable_names

# batch_of LINES [FLAG...]: runs these cases into one store, and prints the folder of their results.
batch_of() { cases "$@" --store "$scratch/pruned" | sed -n 's/^results in //p'; }
right='echo valid --node-count 1 --time-limit 1'
unflagged=$(batch_of "$right")
mv "$(batch_of "$right" --prune)" "$scratch/pruned/cases/renamed"
earlier=$(batch_of "$right" --prune)
mixed=$(batch_of "$right
echo invalid --node-count 1 --time-limit 1" --prune)
sleep 1 # the times of files may be as coarse as that
echo mine >"${mixed:?}/01-echo-echo/notes"
latest=$(batch_of "$right" --prune)
check '--prune removes an earlier batch' test ! -e "${earlier:?}"
check 'and of a mixed one what has passed, but not a file of the user' test "$(ls "$mixed/01-echo-echo")" = notes
for kept in "$mixed/03" "$unflagged/01" "$scratch/pruned/cases/renamed/01" "$latest/01"; do
	check 'it keeps failures, other batches and the latest' test -s "$kept-echo-echo/latest/results.edn"
done
check '--prune without a store' is 254 'prune needs a --store' cases "$right" --prune

# ---- nothing is left running ------------------------------------------------

# Prints the processes that were started with our mark in their environment.
marked() { grep -l "EDDY_MARK=$$" /proc/[0-9]*/environ 2>/dev/null; }

# Returns whether nodes are running. Before them come the shell and make.
has_nodes() {
	for process in $(marked); do
		[ "$(cat "${process%environ}comm" 2>/dev/null)" != g-set ] || return 0
	done
	return 1
}

interrupted() {
	EDDY_MARK=$$ ./run.sh g-set >"$scratch/interrupted" 2>&1 &
	pid=$!
	until has_nodes; do
		kill -0 $pid 2>/dev/null || { echo 'no node ever ran'; return 1; }
		sleep 0.1
	done
	kill -s "$1" $pid
	wait $pid
	status=$?
	[ -z "$(marked)" ] || { echo 'processes are left'; return 1; }
	return $status
}

check 'SIGTERM leaves no processes' expect 143 interrupted TERM
check 'SIGINT leaves no processes' expect 130 interrupted INT

# after_silence WORKLOAD NODE OPERATION...: after 6 s without a message, each node is asked right after it heard from a peer.
after_silence() {
	printf '%s\n' 'format 2' "run -w $1 --node $2 --seed 1 --node-count 3 --time-limit 8 --availability total" \
		"op 6.000 0 $3" "op 6.001 1 ${4:-$3}" "op 6.002 2 ${5:-$3}" >"$scratch/silence"
	"$build/bin/eddy" sim --replay "$scratch/silence"
}
check 'takes after a silence are answered' after_silence limit limit-bucket 'take [0 1 333 666]'
check 'writes after a silence are answered' after_silence register register-abd 'write [0 1]' 'write [0 2]' 'write [0 3]'

finish
