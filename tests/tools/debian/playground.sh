#!/bin/sh
#
# Builds the playground with the emscripten of Debian 13, in a minimal system of its own (only root can do that). Then
# tests/scripts/more/pages/wasm.sh compares that build with this machine's native eddy, which `make` must have built.
# SYSTEM: a folder that keeps the system and its objects for the next time.

set -u
cd "$(dirname "$0")/../../.." || exit 1
TMPDIR=/var/tmp
. tests/scripts/lib.sh
. tests/tools/debian/roots.sh
trap 'exit 1' INT TERM HUP
root=${SYSTEM:-$scratch/root}
tree=$root/root/eddy

# Copies the files that git does not ignore. Those that are there already keep their times, so make builds less.
update_tree() {
	mkdir -p "$tree/build/bin" && git ls-files --cached --others --exclude-standard >"$scratch/files" || return
	find "$tree" -path "$tree/build" -prune -o ! -type d -printf '%P\n' | grep -v -x -F -f "$scratch/files" |
		while read -r file; do rm "$tree/$file"; done
	while read -r file; do
		cmp -s "$file" "$tree/$file" 2>/dev/null || cp -P --parents "$file" "$tree" || return
	done <"$scratch/files"
	cp "$build/bin/eddy" "$tree/build/bin" && rm -f "$tree/build/gen/nodes.json"
}

can_chroot || { echo 'playground.sh: only root can chroot' >&2; exit 1; }
./run.sh --deps packages || exit 1
[ -d "$root/bin" ] || new_root trixie "$root" || exit 1
update_tree || exit 1
inside "$root" 'cd eddy; ./run.sh --deps playground; emcc --version | sed 1q' || exit 1
inside "$root" "cd eddy; make -s -j $(nproc) playground -o build/bin/eddy" >"$said" 2>&1 || { cat "$said"; exit 1; }
lacks 'warning:' || exit 1
BUILT=$tree/build tests/scripts/more/pages/wasm.sh
