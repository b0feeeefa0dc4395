#!/bin/sh
#
# The main job: builds eddy and the nodes, after installing what that needs,
# and runs the workloads' cases under a harness. What it runs, how and what
# comes out of it is `eddy cases` (harness/cli/cases/cases.c); see usage below.

set -u
unset CDPATH
here=$(pwd)
cd "$(dirname "$(readlink -f "$0")")" || exit 1

build=${BUILD:-build}
eddy=$build/bin/eddy

usage() {
	cat <<'END'
usage: ./run.sh                     a case of each node and a planted bug of each workload, with real processes
       ./run.sh --all               all cases
       ./run.sh WORKLOAD            the cases of one workload
       ./run.sh WORKLOAD FLAG...    one run with these flags (as Maelstrom's), e.g. broadcast --rate 100

  --node NAME           only cases of this node; with flags, the node to run (default: the workload's name)
  --list                print the cases
  --jobs N              at most so many runs of Maelstrom at a time (default: 3), or about so many processes
  --maelstrom           run them under the real Maelstrom: $MAELSTROM, or maelstrom on the PATH.
                        Workloads that it lacks are skipped
  --install-maelstrom   the same, after downloading its release 0.2.4 to a cache directory if there is none
  --compare             run both harnesses and lay the verdicts side by side; eddy's checkers must also agree
                        with Maelstrom's about Maelstrom's run
  --deps WHAT           only check (and install) what is needed to build, test, tidy, valgrind, bench or deb, or for
                        `make test-more` (more), parts of which are fuzz, gallery, sweep, pages, languages, manual,
                        arm64 and packages; or for `make test-arm` (arm_system) or `make release` (cross_arm64,
                        cross_amd64); or the libraries of examples/libraries/README.md (libraries); or the servers of
                        examples/servers/README.md (servers, databases); or the test of the Dockerfile (image); or for
                        `make playground` (playground) and its tests (firefox)

Exit status: 0 if every verdict is as expected (or both harnesses agree), 1 if not, 254 for bad arguments.
END
}

say() { echo "run.sh: $*" >&2; }
fail() { say "$@"; exit 1; }
bad() { say "$* (see --help)"; exit 254; }
have() { command -v "$1" >/dev/null 2>&1; }

. harness/make/deps.sh      # deps, and $make
. harness/make/maelstrom.sh # find_maelstrom

processors=$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)
run_make() { MAKEFLAGS='' $make -j "$processors" BUILD="$build" V= "$@"; }

# A node that does not build is no reason not to run the others.
make_eddy() { run_make || run_make "$eddy" 2>/dev/null; }

compile() {
	deps build
	[ -x "$build/bin/eddy" ] || say "building"
	files=$(run_make -n 2>/dev/null | grep -c "echo 'CC ")
	{ make_eddy && echo 'done'; } | harness/make/progress.sh "$files" || fail "the build failed"
}

node_binary() {
	case $1 in
	broken:*) echo "$build/broken/${1#broken:}" ;;
	*) echo "$build/bin/$1" ;;
	esac
}

# Returns whether Maelstrom has the workload. If not, eddy says that it is skipped.
maelstrom_has() { [ -n "$("$eddy" cases --harness maelstrom --list --workload "$workload")" ]; }

# One run of one node with the flags given.
run_one() {
	node=${node:-$workload}
	bin=$(node_binary "$node")
	if [ ! -x "$bin" ]; then
		for source in "nodes/$node.c" nodes/*/"$node.c"; do
			[ ! -e "$source" ] || fail "$source does not build"
		done
		bad "no such node: $node"
	fi
	case $harness in
	test) exec "$eddy" test -w "$workload" --bin "$bin" "$@" ;;
	maelstrom) maelstrom_has || exit 0; exec "$maelstrom" test -w "$workload" --bin "$bin" "$@" ;;
	compare) exec "$eddy" cases --compare --maelstrom "$maelstrom" --workload "$workload" \
		--node "$node" -- "$@" ;;
	esac
}

run_cases() {
	[ -z "$workload" ] || set -- "$@" --workload "$workload"
	[ -z "$node" ] || set -- "$@" --node "$node"
	[ -z "$jobs" ] || set -- "$@" --jobs "$jobs"
	[ -z "$list" ] || exec "$eddy" cases --list "$@"
	[ -n "$all$workload$node" ] || [ "$harness" != test ] || set -- "$@" --brief
	case $harness in
	test) exec "$eddy" cases --store store --prune --recovery 5 "$@" ;;
	maelstrom) exec "$eddy" cases --store store --prune --harness maelstrom --maelstrom "$maelstrom" "$@" ;;
	compare) exec "$eddy" cases --store store --prune --compare --maelstrom "$maelstrom" "$@" ;;
	esac
}

# ---- the arguments ----------------------------------------------------------

if [ "${1:-}" = --deps ]; then
	have "look_${2:-}" || bad "--deps: not build, test or another part: ${2:-}"
	deps "$2"
	exit 0
fi

workload='' node='' jobs='' harness=test all='' list='' install=''
left=$# # arguments not looked at yet; those for the harness move behind them
while [ "$left" -gt 0 ]; do
	argument=$1 left=$((left - 1))
	shift
	case $argument in
	-h | --help) usage && exit 0 ;;
	--all) all=yes ;;
	--list) list=yes ;;
	--maelstrom) [ $harness = compare ] || harness=maelstrom ;;
	--install-maelstrom) [ $harness = compare ] || harness=maelstrom; install=yes ;;
	--compare) harness=compare ;;
	--node)
		[ "$left" -gt 0 ] || bad "--node wants a name"
		node=$1 left=$((left - 1))
		shift
		;;
	--node=*) node=${argument#--node=} ;;
	--jobs)
		[ "$left" -gt 0 ] || bad "--jobs wants a number"
		jobs=$1 left=$((left - 1))
		shift
		;;
	--jobs=*) jobs=${argument#--jobs=} ;;
	--) # what follows is the node's
		[ -n "$workload" ] || bad "unknown argument or workload: --"
		set -- "$@" --
		while [ "$left" -gt 0 ]; do
			set -- "$@" "$1"
			shift
			left=$((left - 1))
		done
		;;
	*)
		if [ -n "$workload" ]; then
			set -- "$@" "$argument"
		elif [ "${argument#-}" = "$argument" ] && [ -e "workloads/$argument/cases" ]; then
			workload=$argument
		else
			bad "unknown argument or workload: $argument"
		fi
		;;
	esac
done

[ -z "$list" ] || [ $# -eq 0 ] || bad "--list takes no flags: $*"
[ -z "$jobs" ] || [ $# -eq 0 ] || bad "--jobs is for cases, but these flags ask for one run: $*"

# ---- the job ----------------------------------------------------------------

[ $harness = test ] || [ -n "$list" ] || find_maelstrom
compile
if [ $# -gt 0 ]; then run_one "$@"; else run_cases; fi
