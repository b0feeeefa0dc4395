#!/bin/bash
#
# The scripts that look after other tests: `make renew` follows code that has moved and seeds that have shifted, and
# `make soak` continues where it stopped. They work on a copy of the tree that uses this build.

set -u
cd "$(dirname "$0")/../.." || exit 1
. tests/lib.sh
about='upkeep: '
if [ -z "${COMPILE:-}" ]; then
	exec make test-more ONLY=more/upkeep # which comes back with the compiler's flags
elif ! command -v patch >/dev/null || ! command -v python3 >/dev/null || ! command -v git >/dev/null; then
	echo "skipped $0: no patch, python3 or git"
	finish
	exit
fi

built=$(realpath "$build") tree=$scratch/tree
mkdir -p "$tree/build" && cp -R common harness nodes tests workloads "$tree" && cd "$tree" &&
	ln -s "$built"/{bin,gen,obj,libcommon.a,libharness.a} build || exit 1
export BUILD=build
unset SEEDS PART_RESULTS

# says STATUS REGEX COMMAND...: the command ends with this status, and prints such a line.
says() {
	expect "$1" "${@:3}" >"$scratch/said" 2>&1 && grep -E -q -e "$2" "$scratch/said" && return
	cat "$scratch/said"
	return 1
}

# ---- make renew -------------------------------------------------------------------

name=flood-sends-once patch=tests/broken/flood-sends-once.patch
source=$(sed -n 's,^+++ b/,,p' $patch)
moved=${source%/*}/moved.c twin=${source%/*}/twin.c
renew() { tests/gallery/renew.sh $name; }
quickly() { QUICK=1 tests/gallery/gallery.sh --brief $name; }
changes() { grep '^[-+]' "$1" | grep -v -e '^--- ' -e '^+++ '; }

cp $patch "$scratch/original"
check 'what holds' says 0 "$name holds" renew
check 'stays as it is' cmp $patch "$scratch/original"

# The run becomes so short that most seeds survive it, and the known seed is one of them.
sed -i -e 's/^Run: .*/Run: -w broadcast --node-count 2 --rate 1 --time-limit 2 --nemesis loss --nemesis-interval 1/' $patch
for seed in $(seq 100); do
	! tests/gallery/gallery.sh --run $name --seed "$seed" >/dev/null || break
done
sed -i -e "s/^Seed: .*/Seed: $seed/" -e '/^Cause:/d' $patch
check 'a seed that has shifted fails, with the remedy' says 1 "not found.*make renew NAME=$name" quickly
check 'it is renewed' says 0 "^renewed $patch: seed [0-9]" renew
check 'the table follows' grep -q "^| .$name.* | $(sed -n 's/^Seed: //p' $patch) |\$" tests/broken/README.md

# The file moves, and the first line around the bug changes.
sed "$(sed -n '/^@@/{s/^@@ -\([0-9]*\),.*/\1/p;q}' $patch)s,\$, /* new */," "$source" >"$moved" && rm "$source"
check 'a patch whose code has moved fails, with the remedy' says 1 "does not apply.*make renew NAME=$name" quickly
cp "$moved" "$twin"
check 'of two places none is guessed' says 1 "fits in $moved and $twin" renew
rm "$twin"
check 'it follows the code' says 0 "^moved  *$patch" renew
check 'and plants the same bug' diff <(changes $patch) <(changes "$scratch/original")
rm "$moved"
cp $patch "$scratch/moved"
check 'code that is gone is reported' says 1 'fits nowhere' renew
check 'and the patch stays' cmp $patch "$scratch/moved"

# ---- make soak --------------------------------------------------------------------

soak() { SWARM=100 tests/soak/soak.sh "$@"; }
commit() { git add -A && git -c user.name=test -c user.email=test@example.org commit -q -m "$1"; }

git init -q . && printf '%s\n' '/*' '!/.gitignore' '!/version' >.gitignore && commit first || exit 1
check 'a soak begins' says 0 '^1 of 1 parts have yet to pass' soak swarm/echo
check 'its table shows what is left' says 1 '^all +3 +1 +0 +0 +2 ' soak --table swarm/echo swarm/unique-ids
check 'it continues' says 0 '^2 of 3 parts have yet to pass' soak swarm/echo swarm/unique-ids
check 'and then has nothing to do' says 0 '^0 of 3 parts' soak swarm/echo swarm/unique-ids
check 'a few parts are not the whole' expect 1 grep 'whole soak' "$scratch/said"
check 'AGAIN=1 repeats a part' says 0 '^1 of 1 parts' env AGAIN=1 SWARM=100 tests/soak/soak.sh swarm/echo
check 'other numbers of seeds are another version' says 1 '^all +1 +0 +0 +1 +0 ' tests/soak/soak.sh --table swarm/echo
echo 2 >version
check 'so is a changed tree' says 1 '^all +1 +0 +0 +1 +0 ' soak --table swarm/echo
commit second
check 'a part that fails is named, with its log' says 1 '^FAILED  memory on .*/soak/memory.log' soak memory # not built here
check 'it runs again, and so do parts of an earlier commit' says 1 '^2 of 2 parts' soak memory swarm/echo
finish
