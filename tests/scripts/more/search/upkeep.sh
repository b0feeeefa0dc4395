#!/bin/bash
#
# The scripts that look after other tests. Planted bugs survive honest changes of the code and of the random draws,
# `make renew` rewrites what is outdated, and `make soak` continues where it stopped. They work on a copy of the tree
# that uses this build.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/tools/gallery/patches.sh
about='upkeep: '
if [ -z "${COMPILE:-}" ]; then
	exec make test-more ONLY=more/upkeep # which comes back with the compiler's flags
elif ! command -v patch >/dev/null || ! command -v python3 >/dev/null || ! command -v git >/dev/null; then
	skip_rest "$0: no patch, python3 or git"
fi

built=$(realpath "$build") tree=$scratch/tree
mkdir -p "$tree/build" && cp -R common harness nodes tests workloads "$tree" && cd "$tree" &&
	ln -s "$built"/{bin,gen,obj,libcommon.a,libeddy.a,libeddy-common.a,libharness.a} build || exit 1
export BUILD=build
unset SEEDS QUICK REWRITE PART_RESULTS

# ---- where a patch fits -----------------------------------------------------------

cat >"$scratch/sample.c" <<'END'
static void
vote(struct voter *voter, int term)
{
	voter->voted_in = term;
	store(voter);
	send_ballot(voter, term);
}

static void
retire(struct member *member)
{
	member->is_retired = true;
	store(voter);
	tell_successor(member);
}
END
# The patch drops the first of the two equal lines.
{ echo 'Bug: a vote is not stored' && sed 5d "$scratch/sample.c" |
	diff -u --label a/nodes/sample.c --label b/nodes/sample.c "$scratch/sample.c" -; } >"$scratch/sample.patch"

# plant_after SCRIPT [FILE...]: applies the patch after sed has changed the sample, and has put it into these files.
plant_after() {
	local file

	[ $# -gt 1 ] || set -- "$1" nodes/sample.c
	rm -f nodes/sample*.c
	for file in "${@:2}"; do sed "$1" "$scratch/sample.c" >"$file"; done
	patch_copies "$scratch/sample.patch" "$scratch/planted"
}

# drops FILE LINE SCRIPT: the patch says that it now fits at this line, and removes only that.
drops() { says 0 "now fits at $1:$2\\." plant_after "$3" "$1" && sed "$2d" "$1" | diff - "$scratch/planted/$1"; }

check 'a patch follows its code down the file' test -z "$(plant_after '1i #include "node.h"' 2>&1 || echo failed)"
check 'and a changed neighbour' drops nodes/sample.c 5 '4s/term;/term + 1;/'
check 'and a new line' drops nodes/sample.c 6 '4a count_vote();'
check 'and a new name' drops nodes/sample.c 5 's/send_ballot/cast/'
check 'and into another file' drops nodes/sample_moved.c 5 ''
check 'an equal line elsewhere is not taken for a changed one' says 1 'fits nowhere' plant_after '5s/store/save/'
check 'nor for code that is gone' says 1 'fits nowhere' plant_after 1,8d
check 'of two files none is guessed' says 1 'fits at nodes/sample_a.c:5 and nodes/sample_b.c:5' \
	plant_after '' nodes/sample_a.c nodes/sample_b.c
# The script repeats the first function, below a new first line.
check 'nor of two places in a file' says 1 'fits at nodes/sample.c:6 and nodes/sample.c:14' \
	plant_after '1{x;p;x};1,8H;8{p;x;s/^\n//}'
cp "$scratch/sample.patch" "$scratch/original"
check 'such a patch is not rewritten' says 1 'Plant the bug again' tests/tools/gallery/plant.py "$scratch/sample.patch"
check 'and stays as it is' cmp "$scratch/sample.patch" "$scratch/original"
rm nodes/sample*.c

# ---- honest changes ---------------------------------------------------------------

# Cheap bugs that most seeds miss. QUICK=1 and patch(1) show what exact seeds and exact patches would cost.
sample=(chain-does-not-wait gfs-same-version raft-forwarded-is-undone)
gallery() { tests/tools/gallery/gallery.sh --brief "$@"; }
quickly() { QUICK=1 gallery "$@"; }
fits_exactly() { patch -f -s -p1 -F0 --dry-run <"$(patch_of "$1")"; }
changes() { for name in "${sample[@]}"; do grep '^[-+]' "$(patch_of "$name")" | grep -v -e '^--- ' -e '^+++ '; done; }

# failing COMMAND: prints for how many bugs of the sample it fails.
failing() { for name in "${sample[@]}"; do "$1" "$name" >/dev/null 2>&1 || echo; done | grep -c ''; }

# Puts a comment behind each line that equals the one before the first change of a patch.
edit_context() {
	local file neighbour

	file=$(sed -n 's,^+++ b/\([^[:space:]]*\).*,\1,p' "$(patch_of "$1")" | head -n 1)
	neighbour=$(sed -n '/^@@ /,${/^[-+]/{x;s/^ //p;q};h}' "$(patch_of "$1")")
	LINE=$neighbour awk '{ print $0 ($0 == ENVIRON["LINE"] ? " /* new */" : "") }' "$file" >"$scratch/edited" &&
		cp "$scratch/edited" "$file"
}

# Links an eddy in which each seed gives other random numbers. The object of its main() brings the changed generator.
shift_draws() {
	sed -i '/^random_seed(/,/^{/s/^{/{ seed += 1000003;/' harness/value/random.c && rm build/bin build/obj &&
		mkdir -p build/bin build/obj/harness &&
		$COMPILE -r -nostdlib -o build/obj/harness/main.o "$built/obj/harness/main.o" harness/value/random.c &&
		patch_link build/bin build
}

check 'the sample is up to date' tests/tools/renew.sh "${sample[@]}"
changes >"$scratch/changes"

for name in "${sample[@]}"; do edit_context "$name"; done
count=$(failing fits_exactly)
check "new context breaks $count of ${#sample[@]} exact patches" test "$count" -eq ${#sample[@]}
check 'but no test' says 0 '^note .* now fits at .*make renew' quickly "${sample[@]}"

check 'the random draws shift' shift_draws
count=$(failing quickly)
check "that outdates $count of ${#sample[@]} known seeds" test "$count" -gt 0
check 'but fails no test' says 0 'took a sweep.*make renew NAME=' gallery "${sample[@]}"

# ---- make renew -------------------------------------------------------------------

check 'it renews the seeds' says 0 '^renewed .*: seed [0-9]' tests/tools/renew.sh "${sample[@]}"
check 'and the context' has_line "^moved +tests/broken/${sample[0]}.patch"
check 'and lists the files' has_line "^changed tests/broken/${sample[0]}.patch"
check 'the patches fit exactly again' test "$(failing fits_exactly)" -eq 0
check 'and plant the same bugs' diff <(changes) "$scratch/changes"
check 'which their known seeds show' quickly "${sample[@]}"
check 'a second time it has nothing to do' says 0 "^0 of ${#sample[@]} parts" tests/tools/renew.sh "${sample[@]}"

name=${sample[0]} patch=tests/broken/${sample[0]}.patch
sed -i 's/^Bug: .*/Bug: in other words/' "$patch" && cp "$patch" "$scratch/original"
check 'a changed patch is tried again' says 0 '^1 of 2 parts' tests/tools/renew.sh "${sample[@]:0:2}"
check 'what holds stays as it is' cmp "$patch" "$scratch/original"
check 'the table follows' has_line "^\\| .$name.* in other words" tests/broken/README.md

# The name is put together, or this script would itself be a part of `make renew`.
printf '#!/bin/sh\n[ -z "$%s" ] || echo new >figure\necho "1 passed, 0 failed"\n' REWRITE >tests/scripts/quick/figure.sh
chmod +x tests/scripts/quick/figure.sh
check 'it finds a new test that rewrites' says 0 '^changed figure$' env ONLY=quick/figure tests/tools/renew.sh
check 'it knows the others' says 0 '^unit/test_raft_scenarios$' tests/tools/renew.sh --list

# ---- what must still fail ---------------------------------------------------------

# with_patch SCRIPT COMMAND...: runs the command with few seeds, after sed has changed the patch.
with_patch() { sed "$1" "$scratch/original" >"$patch" && SEEDS=30 "${@:2}"; }

no_faults='/^Run:/s/$/ --nemesis none/'
check 'a bug that no seed shows' says 1 "^FAILED  $name: not found in seeds 1..30" with_patch "$no_faults" gallery "$name"
check 'is not renewed' says 1 'not found in seeds 1..30' with_patch "$no_faults" tests/tools/renew.sh "$name"
check 'nor skipped the next time' says 1 '^1 of 1 parts' with_patch "$no_faults" tests/tools/renew.sh "$name"
check 'with QUICK=1 the remedy is named' says 1 "not found.*make renew NAME=$name" with_patch "$no_faults" quickly "$name"
check 'a bug that is reported otherwise' says 1 'fails, but not as never' \
	with_patch 's/^Found: .*/Found: x: never/' quickly "$name"
check 'or explained otherwise' says 1 'does not say .* and never' \
	with_patch '/^Cause:/d;/^Found:/a Cause: never' quickly "$name"
cp "$scratch/original" "$patch" && cp "build/gallery/$name/eddy" build/bin/eddy
check 'a right node that fails, too' says 1 "^FAILED  $name, unbroken" gallery "$name"
rm -r build/bin && ln -s "$built/bin" build

# ---- make soak --------------------------------------------------------------------

soak() { SWARM=100 tests/scripts/soak/soak.sh "$@"; }
commit() { git add -A && git -c user.name=test -c user.email=test@example.org commit -q -m "$1"; }

git init -q . && printf '%s\n' '/*' '!/.gitignore' '!/version' >.gitignore && commit first || exit 1
check 'a soak begins' says 0 '^1 of 1 parts have yet to pass' soak swarm/pn-counter
check 'its table shows what is left' says 1 '^all +3 +1 +0 +0 +2 ' soak --table swarm/pn-counter swarm/unique-ids
check 'it continues' says 0 '^2 of 3 parts have yet to pass' soak swarm/pn-counter swarm/unique-ids
check 'and then has nothing to do' says 0 '^0 of 3 parts' soak swarm/pn-counter swarm/unique-ids
check 'a few parts are not the whole' lacks 'whole soak'
check 'AGAIN=1 repeats a part' says 0 '^1 of 1 parts' env AGAIN=1 SWARM=100 tests/scripts/soak/soak.sh swarm/pn-counter
check 'other numbers of seeds are another version' says 1 '^all +1 +0 +0 +1 +0 ' tests/scripts/soak/soak.sh --table swarm/pn-counter
echo 2 >version
check 'so is a changed tree' says 1 '^all +1 +0 +0 +1 +0 ' soak --table swarm/pn-counter
commit second
check 'a part that fails is named, with its log' says 1 '^FAILED  memory on .*/soak/memory.log' soak memory # not built here
check 'it runs again, and so do parts of an earlier commit' says 1 '^2 of 2 parts' soak memory swarm/pn-counter
finish
