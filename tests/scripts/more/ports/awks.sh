#!/bin/sh
#
# Runs the scripts that build and install eddy, and those that are installed, with each of three awks. original-awk is
# that of macOS and the BSDs, and mawk is Debian's. All must give the same results.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/lint/files.sh

# Other scripts do not depend on the awk. If one begins to, it needs a check below.
users() {
	written_in sh '\(ba\)\{0,1\}sh' | grep -v -e '^tests/' -e '^\.ci/' |
		xargs grep -l -E "(^|[^-a-z.])awk +[-'\"]" Makefile harness/make/*.mk | LC_ALL=C sort | xargs
}
check 'awks: each script that uses awk is known' test "$(users)" = "harness/make/registry.sh harness/make/uses.sh \
harness/package/dead_links.sh harness/package/deb.sh harness/package/describe.sh harness/package/install.sh \
harness/package/node_library.sh"

# Makes the tables of this build once more.
registers() {
	mkdir -p "$work/gen" && ln -s "$(cd "$build/obj" && pwd)" "$work/obj" &&
		harness/make/registry.sh "$work" 'echo g-set unbuilt' 'g-set-once' '' 'echo lin-kv' &&
		grep -F '{"broken:g-set-once", &g_set_once_program},' "$work/gen/registry.c"
}

lists_uses() {
	harness/make/uses.sh nodes/consensus/raft nodes/*/*.c >"$work/gen/uses" &&
		grep -x lin-kv:obj/nodes/consensus/raft.a "$work/gen/uses"
}

# Other tests use the build meanwhile, so it is taken as it is.
installs() { ${MAKE:-make} -s -o all BUILD="$build" install PREFIX="$work/prefix" STRIP=:; }
has_linked_files() { ls "$work/prefix/share/eddy/harness/README.md"; }

# Stand-ins take the place of the programs that need time: only the script itself runs.
names_the_maintainer() {
	mkdir -p "$work/built/obj" "$work/built/main" "$work/built/gen" && touch "$work/built/config.mk" "$work/built/gen/a.c"
	printf '#!/bin/sh\ntouch ../eddy.deb\n' >"$work/bin/dpkg-buildpackage" && chmod +x "$work/bin/dpkg-buildpackage" &&
		MAKE=true DEBFULLNAME='A & B' DEBEMAIL=a@example.org harness/package/deb.sh "$work/built" 1 &&
		grep -x 'Maintainer: A & B <a@example.org>' "$work/built/deb/eddy-1/debian/control"
}

# sweeps STATUS SEEDS 'RANGE...' NODE [FLAG...]: the installed eddy-sweep must run these four seeds in these chunks.
sweeps() {
	sweep=$work/$2 seeds=$2 chunks=$3 node=$4 wanted_status=$1
	shift 4
	expect "$wanted_status" "$work/prefix/bin/eddy-sweep" --dir "$sweep" --seeds "$seeds" --chunk 3 -- \
		-w echo --node "$node" --time-limit 1 "$@" >"$work/said" || return
	grep "^seeds $seeds: $((4 - 4 * wanted_status)) passed, $((4 * wanted_status)) failed" "$work/said" || return
	for chunk in $chunks; do
		grep "^seeds $chunk: " "$sweep/chunks/$chunk" || return
	done
}

top=1844674407370955161 # a tenth of 2^64
first=
for awk in original-awk mawk gawk; do
	about="$awk: " work=$scratch/$awk
	if ! command -v $awk >/dev/null; then
		echo "skipped the scripts with $awk: it is not installed"
		continue
	fi
	mkdir -p "$work/bin" && ln -s "$(command -v $awk)" "$work/bin/awk"
	PATH=$work/bin:$PATH
	check 'the registry' registers
	check 'the libraries of the nodes' lists_uses
	check 'the Debian packages' names_the_maintainer
	check 'make install' installs
	check 'with the files that its pages link to' has_linked_files
	check 'the manual has the flags' grep -F '.It Fl -seeds Ar N|A..B' "$work/prefix/share/man/man1/eddy.1"
	for made in gen prefix/share/man prefix/share/zsh prefix/share/bash-completion; do
		[ -z "$first" ] || check "$made is as with $first" diff -r "$scratch/$first/$made" "$work/$made"
	done
	first=${first:-$awk}

	if ! command -v parallel >/dev/null; then
		echo "skipped eddy-sweep with $awk: no GNU parallel"
		continue
	fi
	check 'small seeds' sweeps 0 0..3 '0..2 3..3' echo
	check 'seeds above 2^31' sweeps 0 2999999998..3000000001 '2999999998..3000000000 3000000001..3000000001' echo
	check 'the largest seeds' sweeps 1 ${top}2..${top}5 "${top}2..${top}4 ${top}5..${top}5" broken:echo-wrong --rate 100
	check 'are listed exactly' test "$(cut -d ' ' -f 1 "$work/${top}2..${top}5/failing" | xargs)" = \
		"${top}2 ${top}3 ${top}4 ${top}5"
done
finish
