#!/bin/sh
#
# The main job: builds eddy and the nodes, after installing what that needs,
# and runs the workloads' cases under a harness. What it runs, how and what
# comes out of it is `eddy cases` (harness/cases/cases.c); see usage below.

set -u
unset CDPATH
here=$(pwd)
cd "$(dirname "$(readlink -f "$0")")" || exit 1

system=$(uname -s 2>/dev/null || echo Linux)
case $system in
*BSD) make=gmake ;;
*) make='make' ;;
esac
build=${BUILD:-build}
cache=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy
release=https://github.com/jepsen-io/maelstrom/releases/download/v0.2.4/maelstrom.tar.bz2
release_sha256=301ec71d6b12af0d765edb413f5cf5aa1046b5609bd4e31376a0b549548e5799

usage() {
	cat <<'END'
usage: ./run.sh                     a case of each node and a planted bug of each workload, with real processes
       ./run.sh --all               all cases
       ./run.sh WORKLOAD            the cases of one workload
       ./run.sh WORKLOAD FLAG...    one run with these flags (as Maelstrom's), e.g. broadcast --rate 100

  --node NAME           only cases of this node; with flags, the node to run (default: the workload's name)
  --list                print the cases
  --jobs N              under Maelstrom, so many runs at a time (default: 3); otherwise about so many processes
  --maelstrom           run them under the real Maelstrom: $MAELSTROM, or maelstrom on the PATH.
                        Workloads that it lacks are skipped
  --install-maelstrom   the same, after downloading its release 0.2.4 to a cache directory if there is none
  --compare             run both harnesses and lay the verdicts side by side
  --deps WHAT           only check (and install) what is needed to build, test, tidy, valgrind, bench or deb, or for
                        `make test-more` (more), parts of which are fuzz, gallery, sweep, pages, languages, manual,
                        arm64 and packages; or for `make test-arm` (arm_system) or `make release` (cross_arm64,
                        cross_amd64); or the libraries of docs/libraries.md (libraries); or the servers of
                        docs/servers.md (servers); or the test of the Dockerfile (image)

Exit status: 0 if every verdict is as expected (or both harnesses agree), 1 if not, 254 for bad arguments.
END
}

say() { echo "run.sh: $*" >&2; }
fail() { say "$@"; exit 1; }
bad() { say "$* (see --help)"; exit 254; }
have() { command -v "$1" >/dev/null 2>&1; }

# ---- what is needed ---------------------------------------------------------

# need WHAT APT DNF BREW: notes something missing and the packages that have it.
need() {
	missing="$missing${missing:+, }$1" apt="$apt $2" dnf="$dnf $3" brew="$brew $4"
}

need_compiler() {
	case $1 in
	cc | gcc) need "$1" 'gcc libc6-dev' gcc gcc ;;
	clang*) need "$1" "$1 libc6-dev" "$1" llvm ;;
	*) fail "the compiler of CC is not there: $1" ;;
	esac
}

has_library() { pkg-config --exists "$1" 2>/dev/null; }

look_build() {
	compiler=${CC:-cc}
	if ! have "${compiler%% *}"; then
		need_compiler "${compiler%% *}"
	elif ! echo '#include <stdlib.h>' | $compiler -E - >/dev/null 2>&1; then
		need "the C library's headers" libc6-dev glibc-devel ''
	fi
	have $make || need $make make make $make
	have pkg-config || need pkg-config pkg-config pkgconf-pkg-config pkg-config
	has_library jansson || need jansson libjansson-dev jansson-devel jansson
	[ "$system" != Linux ] || has_library libbsd-overlay || need libbsd libbsd-dev libbsd-devel libbsd
	has_library zlib || need zlib zlib1g-dev zlib-devel zlib
}

look_test() {
	look_build
	has_library cmocka || need cmocka libcmocka-dev libcmocka-devel cmocka
	have ps || need ps procps procps-ng ''
}

# libFuzzer is a part of clang's runtime, which is only recommended by Debian's package of clang.
look_fuzz() {
	if ! have clang || [ ! -e "$(clang -print-file-name="libclang_rt.fuzzer-$(uname -m).a")" ]; then
		need 'clang with libFuzzer' 'clang libclang-rt-dev' 'clang compiler-rt' llvm
	fi
}

look_gallery() { have patch || need patch patch patch ''; }
look_sweep() { have parallel || need 'GNU parallel' parallel parallel parallel; }

look_awks() {
	have original-awk || need 'the awk of macOS and the BSDs' original-awk '' ''
	have mawk || need mawk mawk mawk mawk
	have gawk || need gawk gawk gawk gawk
}

look_pages() {
	look_gallery # a bug is planted with patch
	have chromedriver || need 'Chromium with its driver' 'chromium chromium-driver' chromedriver chromedriver
}

look_lint() {
	have mypy || need mypy mypy python3-mypy mypy
	have tsc || need TypeScript node-typescript typescript typescript
	have pyflakes3 || need pyflakes pyflakes3 python3-pyflakes ''
}

look_languages() {
	have python3 || need Python python3 python3 python
	have ruby || need Ruby ruby ruby ruby
	have node || need Node.js nodejs nodejs node
	have go || need Go golang-go golang go
	have rustc || need Rust rustc rust rust
	have javac || need Java default-jdk-headless java-devel openjdk
	have escript || need Erlang erlang-base erlang erlang
}

look_libraries() {
	look_gallery
	have go || need Go golang-go golang go
	sources=/usr/share/gocode/src
	[ -d $sources/go.etcd.io/etcd/raft ] || need "etcd's Raft" golang-etcd-server-dev '' ''
	[ -d $sources/github.com/hashicorp/raft-boltdb ] ||
		need "HashiCorp's Raft" 'golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev' '' ''
}

look_servers() {
	have redis-check-rdb || need Redis redis-tools '' ''
	/usr/bin/python3 -c 'import pysyncobj' 2>/dev/null || need PySyncObj python3-pysyncobj '' ''
}

look_manual() {
	have mandoc || need mandoc mandoc mandoc mandoc
	have zsh || need zsh zsh zsh zsh
	have xmllint || need xmllint libxml2-utils libxml2 libxml2
}

look_deb() { have dh || need debhelper debhelper debhelper ''; }

look_packages() {
	look_deb
	have lintian || need lintian lintian '' ''
	have mmdebstrap || need mmdebstrap mmdebstrap '' ''
}

look_image() {
	have mmdebstrap || need mmdebstrap mmdebstrap '' ''
	have buildah || need buildah buildah buildah ''
}

# need_cross PROCESSOR ARCHITECTURE PACKAGE: a compiler for Linux on that processor, with its C library.
need_cross() {
	echo '#include <stdlib.h>' | "$1-linux-gnu-gcc" -E - >/dev/null 2>&1 ||
		need "gcc for $2" "$3 libc6-dev-$2-cross" '' ''
}

look_cross_arm64() { need_cross aarch64 arm64 gcc-aarch64-linux-gnu; }
look_cross_amd64() { need_cross x86_64 amd64 gcc-x86-64-linux-gnu; }

look_arm64() {
	look_cross_arm64
	have qemu-aarch64 || need qemu qemu-user qemu-user ''
}

look_arm_system() {
	look_arm64
	have qemu-system-aarch64 || need 'qemu for whole machines' qemu-system-arm qemu-system-aarch64 qemu
	have cpio || need cpio cpio cpio cpio
	have go || need Go golang-go golang go
}

look_more() {
	look_test
	look_fuzz
	[ "$(uname)" != Linux ] || have bwrap || need bubblewrap bubblewrap bubblewrap ''
	have bsdtar || need bsdtar libarchive-tools bsdtar libarchive
	look_gallery
	look_lint
	look_sweep
	look_manual
	! have dpkg || look_awks
	! have dpkg || look_servers
	! have dpkg || look_packages
	! have dpkg || look_arm64
}

look_tidy() {
	look_test
	have clang-format || need clang-format clang-format clang-tools-extra clang-format
	have clang-tidy || need clang-tidy clang-tidy clang-tools-extra llvm
	have cppcheck || need cppcheck cppcheck cppcheck cppcheck
	have shellcheck || need shellcheck shellcheck ShellCheck shellcheck
}

look_valgrind() {
	look_build
	have valgrind || need valgrind 'valgrind libc6-dbg' valgrind valgrind
}

look_bench() { look_build; }

look_counts() {
	look_valgrind
	have strace || need strace strace strace ''
	have python3 || need Python python3 python3 python
}

look() {
	missing='' apt='' dnf='' brew=''
	"look_$1"
	[ -z "$missing" ]
}

as_root() {
	if [ "$(id -u)" = 0 ]; then "$@"; else sudo -n "$@"; fi
}

say_how() {
	say "missing: $missing. Install it with one of"
	if [ "$(id -u)" = 0 ]; then sudo=; else sudo='sudo '; fi
	echo "  ${sudo}apt-get install -y --no-install-recommends$apt
  ${sudo}dnf install -y$dnf
  brew install$brew" >&2
	[ "$system" != Darwin ] || echo "Apple's compiler and make come with: xcode-select --install" >&2
	exit 1
}

can_install() {
	have apt-get || return
	[ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null
}

deps() {
	look "$1" && return
	can_install || say_how
	say "installing$apt (some minutes, where much is missing)"
	as_root apt-get update -qq >&2
	# shellcheck disable=SC2086 # a list of packages
	as_root env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends \
		-o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 $apt </dev/null >/dev/null || say_how
	look "$1" || say_how
}

# ---- Maelstrom --------------------------------------------------------------

download() {
	if have curl; then curl -fsSL -o "$2" "$1"; elif have wget; then wget -q -O "$2" "$1"; else
		fail "--install-maelstrom needs curl or wget"
	fi
}

sha256() {
	if have sha256sum; then sha256sum "$1"; else shasum -a 256 "$1"; fi | cut -d ' ' -f 1
}

install_maelstrom() {
	tarball=$cache/maelstrom.tar.bz2
	have bzip2 || fail "--install-maelstrom needs bzip2"
	mkdir -p "$cache" || exit 1
	say "downloading $release"
	download "$release" "$tarball" || { rm -f "$tarball"; fail "cannot download $release"; }
	if [ "$(sha256 "$tarball")" != $release_sha256 ]; then
		rm -f "$tarball"
		fail "what was downloaded is not Maelstrom 0.2.4: its sha256 is not $release_sha256"
	fi
	rm -rf "$cache/new" "$cache/maelstrom"
	mkdir "$cache/new"
	tar -xjf "$tarball" -C "$cache/new" || fail "cannot unpack $tarball"
	mv "$cache/new/maelstrom" "$cache/maelstrom" || exit 1
	rm -rf "$cache/new" "$tarball"
}

# Sets $maelstrom. One that the user names has its own ways to find java.
find_maelstrom() {
	if [ -n "${MAELSTROM:-}" ]; then
		case $MAELSTROM in
		/*) maelstrom=$MAELSTROM ;;
		*/*) maelstrom=$here/$MAELSTROM ;;
		*) maelstrom=$MAELSTROM ;;
		esac
		have "$maelstrom" || fail "MAELSTROM is not a command: $MAELSTROM"
		return
	fi
	if ! have java || ! have gnuplot; then
		fail "Maelstrom needs java and gnuplot: sudo apt-get install -y default-jre-headless gnuplot-nox graphviz"
	fi
	maelstrom=maelstrom
	have maelstrom && return
	maelstrom=$cache/maelstrom/maelstrom
	[ -x "$maelstrom" ] && return
	[ -n "$install" ] || fail "no maelstrom: set MAELSTROM, put it on the PATH, or pass --install-maelstrom"
	install_maelstrom
}

# ---- the job ----------------------------------------------------------------

make_quietly() { MAKEFLAGS='' $make -s -j "$(getconf _NPROCESSORS_ONLN 2>/dev/null || echo 2)" BUILD="$build" "$@"; }

# A node that does not build is no reason not to run the others.
compile() {
	deps build
	[ -x "$build/bin/eddy" ] || say "building"
	make_quietly || make_quietly "$build/bin/eddy" 2>/dev/null || fail "the build failed"
}

node_binary() {
	case $1 in
	broken:*) echo "$build/broken/${1#broken:}" ;;
	*) echo "$build/bin/$1" ;;
	esac
}

# Returns whether Maelstrom has the workload. If not, eddy says that it is skipped.
maelstrom_has() { [ -n "$("$build/bin/eddy" cases --harness maelstrom --list --workload "$workload")" ]; }

# One run of one node with the flags given.
run_one() {
	node=${node:-$workload}
	bin=$(node_binary "$node")
	if [ ! -x "$bin" ]; then
		[ ! -e "nodes/$node.c" ] || fail "nodes/$node.c does not build"
		bad "no such node: $node"
	fi
	case $harness in
	test) exec "$build/bin/eddy" test -w "$workload" --bin "$bin" "$@" ;;
	maelstrom) maelstrom_has || exit 0; exec "$maelstrom" test -w "$workload" --bin "$bin" "$@" ;;
	compare) exec "$build/bin/eddy" cases --compare --maelstrom "$maelstrom" --workload "$workload" \
		--node "$node" -- "$@" ;;
	esac
}

run_cases() {
	[ -z "$workload" ] || set -- "$@" --workload "$workload"
	[ -z "$node" ] || set -- "$@" --node "$node"
	[ -z "$jobs" ] || set -- "$@" --jobs "$jobs"
	[ -z "$list" ] || exec "$build/bin/eddy" cases --list "$@"
	[ -n "$all$workload$node" ] || [ "$harness" != test ] || set -- "$@" --brief
	case $harness in
	test) exec "$build/bin/eddy" cases --store store --recovery 5 "$@" ;;
	maelstrom) exec "$build/bin/eddy" cases --store store --harness maelstrom --maelstrom "$maelstrom" "$@" ;;
	compare) exec "$build/bin/eddy" cases --store store --compare --maelstrom "$maelstrom" "$@" ;;
	esac
}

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
[ $harness = test ] || [ -n "$list" ] || find_maelstrom
compile
if [ $# -gt 0 ]; then run_one "$@"; else run_cases; fi
