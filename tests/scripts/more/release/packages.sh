#!/bin/sh
#
# Makes the packages, the tarball and the release. As root it installs them in a fresh Debian 12,
# or with the argument 13 in that one, types a user's commands there, and builds from source. To
# save time neither optimises, and Debian 12 gets most objects from this build.
# CASES: the flags of `eddy cases` there; with CASES='' all cases run.
# shellcheck disable=SC2016 # commands for the shell in the other system

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/debian/roots.sh
about='packages: '
root=$scratch/root
apt='apt-get install -qq -y --no-install-recommends'
tools='passwd curl ca-certificates'
cases="eddy cases ${CASES---workload echo}"
builds='eddy build my-node.c; ./my-node --help
	cc $(pkg-config --cflags eddy-node) my-node.c $(pkg-config --libs eddy-node); ./a.out --help'
author="$builds; eddy sim -w g-set --node ./my-node.c --seeds 1..100"

# Other tests use the build meanwhile, so it is taken as it is.
make_it() { ${MAKE:-make} -s -o all BUILD="$build" "$@"; }

tarball_is_whole() {
	make_it dist && tar -tzf "$build"/eddy-[0-9]*.tar.gz | cut -d / -f 2- >"$scratch/shipped" &&
		! git -c core.quotepath=off ls-files 2>/dev/null | grep -vxF -f "$scratch/shipped"
}

# Makes a fresh system, and downloads what will be installed in it: a mirror that fails is no fault of the packages.
# The user's node is in older C, as Debian 12's gcc needs it.
prepare() {
	rm -rf "$root"
	new_root "$1" "$root" && inside "$root" "$apt -d gcc libc6-dev pkg-config libjansson-dev libbsd-dev zlib1g-dev $tools $2" &&
		cp "$build"/deb/*.deb "$build"/eddy-[0-9]*.tar.gz "$scratch"/eddy-linux-*.tar.gz "$root/tmp" &&
		sed 's/g_set_program/my_node_program/; s/^constexpr /static const /' nodes/crdts/g-set.c >"$root/root/my-node.c"
}

use_packages() {
	check 'eddy alone runs its cases' inside "$root" "$apt /tmp/eddy_*.deb; $cases"
	check 'the package has the version that eddy says' inside "$root" \
		'test "$(eddy --version)" = "eddy $(dpkg-query -W -f "\${Version}" eddy)"'
	check 'libeddy-node-dev builds a node' inside "$root" "$apt /tmp/libeddy-node-dev_*.deb; $author"
	check 'both are removed' inside "$root" 'dpkg -P eddy libeddy-node-dev; ! find /usr -name "*eddy*" | grep .'
}

# as_user COMMANDS: runs them in the fresh system as somebody who is not root, in a new home with my-node.c.
as_user() {
	printf '%s\n' cd "$@" >"$root/tmp/commands"
	inside "$root" 'userdel -r user 2>/dev/null || :; useradd -m user; install -m 644 my-node.c /tmp/commands ~user
		chmod -R a+rX /tmp; runuser -u user -- sh -e ~user/commands'
}

# The commands of the workflows in docs/reference/ci.md. Their packages must be all that libeddy-node-dev needs for a
# node.
use_release() {
	installs=$(sed -n 's/^ *- run: sudo .* install -y//p' docs/reference/ci.md)
	for package in $(dpkg-deb -f "$build"/deb/libeddy-node-dev_*.deb Depends | sed 's/|[^,]*//g' | grep -o '[a-z0-9]*-dev'); do
		echo "$installs" | grep -w -e "$package" || return
	done
	inside "$root" "$apt $installs" &&
		as_user 'export EDDY_RELEASE=file:///tmp' "$(sed -n '/sudo/d; s/^ *- run: //p' docs/reference/ci.md)" 'test -s report.xml' \
			'export PATH=$HOME/eddy/bin:$PATH PKG_CONFIG_PATH=$HOME/eddy/lib/pkgconfig' "$builds"
}

# Other tests build everything with Clang, so only headers and libraries can be missing there. It preprocesses all
# sources as one file, compiles some, takes the other objects from this build, and links all programs.
use_clone() {
	mkdir "$root/tmp/built" && cp -R "$build/obj" "$build/main" "$root/tmp/built" && (
		cd "$root/tmp/built/obj" && rm -rf tests/unit tests/tools/fuzz &&
			find . -name '*.o' | sed 's/^..//; s/o$/c/' | sort >"$scratch/sources" &&
			find .. -name '*.d' -delete && rm harness/main.o harness/cluster/compile/*.o nodes/echo.o
	) || return
	while read -r source; do
		[ ! -e "$source" ] || echo "#include \"$source\""
	done <"$scratch/sources" >"$root/tmp/all.c"
	as_user 'tar -xzf /tmp/eddy-[0-9]*.tar.gz; git init -q eddy-*; git -C eddy-* add .' \
		'git -C eddy-* -c user.name=user -c user.email=user@example.org commit -qm all' \
		'git clone -q --depth 1 "file://$(echo ~/eddy-*)" clone; cd clone; cp /tmp/all.c .' \
		'make -s build/gen/toolchain.h; make -s build/obj/all.o CFLAGS="-E -w"; cp -R /tmp/built/* build' \
		'make -s install PREFIX="$HOME/.local" CFLAGS=-O0 LDFLAGS=-s; cd; rm -rf clone eddy-*' \
		'export PATH=$HOME/.local/bin:$PATH PKG_CONFIG_PATH=$HOME/.local/lib/pkgconfig' "$cases" "$author"
}

use_tarball() { inside "$root" "tar -xzf /tmp/eddy-[0-9]*.tar.gz; make -s -C eddy-* install CFLAGS=-O0; $cases; $author"; }

# try SUITE PACKAGES WHAT FUNCTION
try() {
	about="packages: $1: "
	if prepare "$1" "$2" >"$scratch/log" 2>&1; then
		use_packages
		check 'the tools of a user' inside "$root" "$apt passwd $2"
		check 'the workflow of docs/reference/ci.md, with the release' use_release
		check "$3" "$4"
	else
		echo "skipped a fresh Debian $1: $(tail -n 1 "$scratch/log")"
	fi
}

check 'make dist has every file' tarball_is_whole
./run.sh --deps packages >/dev/null 2>&1 || skip_rest 'the packages: no debhelper, lintian or mmdebstrap'
export DPKG_DEB_COMPRESSOR_LEVEL=1 # a quarter of the time of `make deb` goes into the usual level
check 'make deb' make_it deb
check 'lintian' lintian --fail-on error,warning "$build"/deb/*.deb
can_chroot || skip_rest 'fresh Debian systems: only root can chroot and mount'
grep -qx VERSION_CODENAME=bookworm /etc/os-release || skip_rest 'fresh Debian systems: their packages must be built on Debian 12'
check 'make archive' make_it ARCHIVES="$scratch" archive
case ${1:-12} in
12) try bookworm 'make git clang-22 libclang-rt-22-dev libutf8proc-dev' 'a clone installs in a home' use_clone ;;
13) try trixie 'make libutf8proc-dev' 'the tarball installs without git' use_tarball ;;
*) fail "not 12 or 13: $1" ;;
esac
finish
