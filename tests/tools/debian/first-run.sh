#!/bin/sh
#
# Tests ./run.sh and `make test` as the first command on a fresh Debian 12. Each
# gets a minimal system of its own (only root can do that), with a clean copy of
# this tree. BASE: a directory that keeps the minimal system for the next time.

set -u
cd "$(dirname "$0")/../../.." || exit 1
TMPDIR=/var/tmp
. tests/scripts/lib.sh
. tests/tools/debian/roots.sh
trap 'exit 1' INT TERM HUP
base=${BASE:-$scratch/base}
root=$scratch/root

can_chroot || { echo 'first-run.sh: only root can chroot' >&2; exit 1; }
./run.sh --deps packages || exit 1
[ -d "$base/bin" ] || new_root bookworm "$base" || exit 1

# first COMMAND [BEFORE]: the command must succeed in a fresh system, where BEFORE has run, if given. The system has all
# files of the tree that git does not ignore.
first() {
	cp -a "$base" "$root"
	mkdir "$root/root/eddy"
	git ls-files -z --cached --others --exclude-standard | tar -c --null -T - | tar -x -C "$root/root/eddy"
	echo "---- $1"
	[ -z "${2:-}" ] || inside "$root" "$2" >/dev/null 2>&1
	began=$(date +%s)
	if inside "$root" "cd eddy; $1"; then pass "$1"; else fail "$1"; fi
	echo "---- $1: $(($(date +%s) - began)) s"
	rm -rf "$root"
}

first ./run.sh
first 'make test' 'apt-get update && apt-get install -y --no-install-recommends make'
finish
