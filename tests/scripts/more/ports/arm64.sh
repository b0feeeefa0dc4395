#!/bin/sh
#
# Tests `make release`, which builds all programs for Linux on arm64 with Clang, as `make` does there. The
# emulated eddy of that archive must repeat a run of this one. tests/scripts/more/release/release.sh tries the other
# archive.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='arm64: '
archive=$scratch/eddy-linux-aarch64.tar.gz
home=$scratch/home

skip() { skip_rest "the build for arm64: $1"; }

# Other tests use the build meanwhile, so it is taken as it is.
releases() {
	MAKEFLAGS='' ${MAKE:-make} -s -k -o all BUILD="$build" ARCHIVES="$scratch" release &&
		[ -s "$scratch/eddy-linux-x86_64.tar.gz" ] && mkdir "$home" && tar -xzf "$archive" -C "$home" --strip-components=1
}

hash_of() { "$@" sim -w lin-kv --node lin-kv --swarm --seed 1 | grep '^hash '; }

same_run() {
	here=$(hash_of "$build/bin/eddy") && there=$(hash_of qemu-aarch64 "$home/bin/eddy") && [ "$here" = "$there" ]
}

# It must call the compiler of the machine that it runs on, and look for the libraries there.
forgets_the_cross_build() {
	expect 1 grep -l -e --target=aarch64 -e arm64-root "$home"/bin/eddy "$home"/lib/*.a "$home"/lib/pkgconfig/*
}

# The portable side has neither of these.
is_linux_side() {
	aarch64-linux-gnu-nm "$home/lib/libeddy.a" >"$scratch/names" && grep ' U epoll_ctl$' "$scratch/names" &&
		grep ' T thread_ptrace$' "$scratch/names"
}

[ "$(uname -m)" = x86_64 ] || skip 'it is a cross build from x86-64'
{ command -v dpkg && ./run.sh --deps arm64; } >/dev/null 2>&1 || skip 'no Clang 22, aarch64-linux-gnu-gcc or qemu-aarch64'
MAKEFLAGS='' harness/package/cross.sh "$build" arm64 help >"$scratch/log" 2>&1 || skip "apt cannot fetch Debian's libraries"
check 'all programs build, and make release packs both archives' releases
check 'a seed gives the same run' same_run
check 'a node answers' answers_init qemu-aarch64 "$home/lib/eddy/bin/lin-kv"
check 'it has the tracer' is_linux_side
check 'nothing names the cross compiler' forgets_the_cross_build
check 'the archive has not doubled in size' has_not_doubled "$archive"
finish
