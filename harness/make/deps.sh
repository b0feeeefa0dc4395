# shellcheck shell=sh
#
# The installer of ./run.sh, which reads this file. `deps WHAT` checks that all is there that look_WHAT asks for. It
# installs the rest with apt if it may, and otherwise prints the command for that and exits.

system=$(uname -s 2>/dev/null || echo Linux)
case $system in
*BSD) make=gmake ;;
*) make='make' ;;
esac

# need WHAT APT DNF BREW: notes something missing and the packages that have it.
need() {
	missing="$missing${missing:+, }$1" apt="$apt $2" dnf="$dnf $3" brew="$brew $4"
}

# Prints the newest Clang that apt has, or else the oldest that is good enough. Debian 12 and Ubuntu 24.04 have that one.
newest_clang() {
	version=19
	for known in $(apt-cache pkgnames clang- 2>/dev/null); do
		case $known in
		clang-[1-9][0-9]) [ "${known#clang-}" -lt "$version" ] || version=${known#clang-} ;;
		esac
	done
	echo "$version"
}

need_c23() {
	version=$(newest_clang)
	need 'GCC 16 or a Clang for C23' "gcc libc6-dev clang-$version libclang-rt-$version-dev" 'gcc clang compiler-rt' llvm
}

need_compiler() {
	case $1 in
	cc | gcc) need "$1" 'gcc libc6-dev' gcc gcc ;;
	clang*) need "$1" "$1 libc6-dev" "$1" llvm ;;
	*) fail "the compiler of CC is not there: $1" ;;
	esac
}

has_library() { pkg-config --exists "$1" 2>/dev/null; }

look_nodes() {
	compiler=${CC:-$(harness/make/compiler.sh)}
	if [ -z "${CC:-}" ] && ! harness/make/compiler.sh "$compiler"; then
		need_c23
	elif ! have "${compiler%% *}"; then
		need_compiler "${compiler%% *}"
	elif ! echo '#include <stdlib.h>' | $compiler -E - >/dev/null 2>&1; then
		need "the C library's headers" libc6-dev glibc-devel ''
	else
		case $($compiler -dumpmachine 2>/dev/null) in
		*-musl*) fail "on Linux the runtime needs glibc, since musl has no swapcontext(3): use .devcontainer/Dockerfile" ;;
		esac
		# shellcheck disable=SC2086 # a command with its flags
		[ -n "${PKG_CONFIG_SYSROOT_DIR:-}" ] || harness/make/compiler.sh $compiler ||
			fail "$compiler is too old: the build needs GCC 16, or a Clang that knows C23. Name one with CC, or unset CC"
	fi
	have $make || need $make make make $make
	have pkg-config || need pkg-config pkg-config pkgconf-pkg-config pkg-config
	has_library jansson || need jansson libjansson-dev jansson-devel jansson
	[ "$system" != Linux ] || has_library libbsd-overlay || need libbsd libbsd-dev libbsd-devel libbsd
	has_library zlib || need zlib zlib1g-dev zlib-devel zlib
}

look_build() {
	look_nodes
	has_library libutf8proc || need utf8proc libutf8proc-dev utf8proc-devel utf8proc
}

# eddy builds without libdw. So the Makefile asks for it once, and goes on if it cannot be had.
look_symbols() { [ "$system" != Linux ] || has_library libdw || need 'libdw, which is optional' libdw-dev elfutils-devel ''; }

look_debuggers() {
	look_symbols
	have gdb || need gdb gdb gdb gdb
	have go || need Go golang-go golang go
	have dlv || need Delve delve delve delve
	have c++ || need 'a compiler for C++' g++ gcc-c++ gcc
	need_hashicorp
}

look_test() {
	look_build
	has_library cmocka || need cmocka libcmocka-dev libcmocka-devel cmocka
	have ps || need ps procps procps-ng ''
}

# need_llvm TOOL APT DNF
need_llvm() { have "$(harness/make/llvm.sh "$1")" || need "$1 22" "$2" "$3" llvm; }

# libFuzzer and the sanitizers' headers are in Clang's runtime, which Debian's package of Clang only recommends.
look_clang() {
	clang=$(harness/make/llvm.sh clang)
	if ! have "$clang" || [ ! -e "$($clang -print-resource-dir)/include/fuzzer/FuzzedDataProvider.h" ]; then
		need 'Clang 22 with its runtime' 'clang-22 libclang-rt-22-dev' 'clang compiler-rt' llvm
	fi
}

look_fuzz() { look_clang; }

# Tests link faster with it, if it is there before the build begins (config.sh).
look_linker() { have ld.lld || need 'lld, which is optional' lld lld lld; }

look_gallery() {
	have patch || need patch patch patch ''
	have python3 || need Python python3 python3 python
}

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

look_firefox() { have firefox-esr || have firefox || need Firefox firefox-esr firefox firefox; }

# Debian 13 is the first release whose emscripten knows C23.
apt_has_emscripten() {
	release=$(cat /etc/os-release 2>/dev/null)
	echo "$release" | grep -q -x ID=debian && ! echo "$release" | grep -q -x -E 'VERSION_ID="(.|10|11|12)"'
}

has_emscripten() { harness/make/emscripten.sh >/dev/null; }
can_get_emscripten() { has_emscripten || apt_has_emscripten || have micromamba; }

need_emscripten() {
	if apt_has_emscripten; then
		need emscripten emscripten '' emscripten
	elif have micromamba; then
		say 'installing emscripten from conda-forge'
		harness/make/emscripten.sh --install >/dev/null || fail 'micromamba could not install emscripten'
	else
		fail 'the playground needs an emscripten that knows C23, such as 3.1.69 or later. Put its emcc on the PATH' \
			'(see emscripten.org), or install micromamba, with which make gets one. Debian 13 has one, too'
	fi
}

look_playground() {
	has_emscripten || need_emscripten
	look_build
	have bzip2 || need bzip2 bzip2 bzip2 bzip2 # for the sources of zlib
	have xz || need xz xz-utils xz xz # for those of QuickJS
	[ -d /usr/share/javascript/codemirror ] || need CodeMirror libjs-codemirror '' ''
}

look_lint() {
	have mypy || need mypy mypy python3-mypy mypy
	have tsc || need TypeScript node-typescript typescript typescript
	have pyflakes3 || need pyflakes pyflakes3 python3-pyflakes ''
}

need_uthash() { echo '#include <uthash.h>' | ${CC:-cc} -E - >/dev/null 2>&1 || need uthash uthash-dev uthash-devel uthash; }

look_oracle() {
	look_gallery
	need_uthash
}

look_languages() {
	look_oracle
	have python3 || need Python python3 python3 python
	have ruby || need Ruby ruby ruby ruby
	node -e 'process.exit(parseInt(process.versions.node) < 26 ? 1 : 0)' 2>/dev/null ||
		fail 'these tests need Node.js 26, which Debian lacks. Get it from nodejs.org'
	have go || need Go golang-go golang go
	have rustc || need Rust rustc rust rust
	have cargo || need Cargo cargo cargo rust
	have javac || need Java default-jdk-headless java-devel openjdk
	have escript || need Erlang erlang-base erlang erlang
}

look_libraries() {
	look_gallery
	have go || need Go golang-go golang go
	[ -d /usr/share/gocode/src/go.etcd.io/etcd/raft ] || need "etcd's Raft" golang-etcd-server-dev '' ''
	need_hashicorp
}

need_hashicorp() {
	[ -d /usr/share/gocode/src/github.com/hashicorp/raft-boltdb ] ||
		need "HashiCorp's Raft" 'golang-github-hashicorp-raft-dev golang-github-hashicorp-raft-boltdb-dev' '' ''
}

has_module() { /usr/bin/python3 -c "import $1" 2>/dev/null; }

look_servers() {
	have redis-check-rdb || need Redis redis-tools '' ''
	has_module pysyncobj || need PySyncObj python3-pysyncobj '' ''
	has_module lmdb || need LMDB python3-lmdb '' ''
	has_module plyvel || need LevelDB python3-plyvel '' ''
	has_module psycopg2 || need Psycopg python3-psycopg2 '' ''
	have xmllint || need "PostgreSQL's libraries" libxml2-utils '' ''
	[ -d /usr/share/zoneinfo ] || need 'time zones' tzdata '' ''
}

# None of these packages starts a service.
look_databases() {
	[ -x /usr/sbin/mariadbd ] || need MariaDB mariadb-server-core '' ''
	has_module pymysql || need PyMySQL python3-pymysql '' ''
	[ -d /usr/include/nats ] || need "NATS's client" libnats-dev '' ''
	[ -d /usr/share/zookeeper ] || need ZooKeeper zookeeper '' ''
	has_module kazoo || need Kazoo python3-kazoo '' ''
}

look_manual() {
	have jq || need jq jq jq jq
	have mandoc || need mandoc mandoc mandoc mandoc
	have zsh || need zsh zsh zsh zsh
	have xmllint || need xmllint libxml2-utils libxml2 libxml2
}

look_c_tools() {
	have cmake || need CMake cmake cmake cmake
	need_llvm clangd clangd-22 clang-tools-extra
}

look_archive() { have libdeflate-gzip || need 'libdeflate, which is optional' libdeflate-tools libdeflate-utils libdeflate; }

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

# need_cross PROCESSOR ARCHITECTURE PACKAGE: Clang compiles for Linux on that processor. It takes the linker and the
# C library from Debian's gcc for it, which is itself too old.
need_cross() {
	look_clang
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
	! have dpkg || look_debuggers
	look_clang
	have clang || need Clang 'clang libclang-rt-dev' 'clang compiler-rt' llvm # an older one, as users have it
	[ "$(uname)" != Linux ] || have bwrap || need bubblewrap bubblewrap bubblewrap ''
	have curl || need curl curl curl curl
	have git || need git git git git
	have bsdtar || need bsdtar libarchive-tools bsdtar libarchive
	look_gallery
	look_lint
	look_sweep
	look_manual
	look_c_tools
	! have dpkg || look_awks
	! have dpkg || look_servers
	! have dpkg || look_packages
	! have dpkg || look_arm64
	! have dpkg || look_archive
}

look_tidy() {
	look_test
	look_symbols
	have clang-format || need clang-format clang-format clang-tools-extra clang-format
	need_llvm clang-tidy clang-tidy-22 clang-tools-extra
	look_clang
	have cppcheck || need cppcheck cppcheck cppcheck cppcheck
	have shellcheck || need shellcheck shellcheck ShellCheck shellcheck
	need_uthash
}

# All that `make test-more` would install bit by bit.
look_ci() {
	look_more
	look_languages
	look_pages
	look_firefox
	! can_get_emscripten || look_playground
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
	as_root apt-get update -qq >&2
	look "$1" && return # apt may know a newer compiler now
	say "installing$apt (some minutes, where much is missing)"
	# shellcheck disable=SC2086 # a list of packages
	as_root env DEBIAN_FRONTEND=noninteractive apt-get install -qq -y --no-install-recommends \
		-o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 $apt </dev/null >/dev/null || say_how
	look "$1" || say_how
}
