#!/bin/sh
#
# .ci/run on a small project of its own: which groups run, and what fails a run. Then the groups of the real one.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='ci: '
root=$PWD
unset MAKEFLAGS MAKELEVEL

mkdir -p "$scratch/small/.ci" "$scratch/small/tests/scripts" && cd "$scratch/small" || exit 1
cp "$root/.ci/run" .ci && (cd "$root/tests/scripts" && cp lib.sh parts.sh allowed-skips "$OLDPWD/tests/scripts") || exit 1
printf 'all:\ntidy test test-more sanitize:\n\t@./suite\n' >Makefile
echo '#!/bin/sh' >run.sh
cat >tests/scripts/groups.sh <<'END'
#!/bin/sh
printf '%s\n' 'core tidy p/0' 'core test p/1' 'a test-more p/2' 'b test-more p/3' 'c sanitize p/4'
END
cat >suite <<'END'
#!/bin/sh
. tests/scripts/lib.sh
. tests/scripts/parts.sh
list_parts() { printf 'p/%s\n' 0 1 2 3 4; }
part_p() {
	[ "$1" != "${HANGS:-}" ] || { touch hanging && sleep 100000; }
	[ -z "${SKIPS:-}" ] || echo "skipped $SKIPS"
	check "part $1" test "$1" != "${FAILS:-}"
	finish
}
begin_suite "$@"
run_suite 1
END
chmod +x run.sh suite tests/scripts/groups.sh

# Commits with fixed authors and dates have fixed names.
each_group_comes_first() {
	export GIT_CONFIG_GLOBAL=/dev/null GIT_AUTHOR_DATE='2020-01-01T00:00Z' GIT_COMMITTER_DATE='2020-01-01T00:00Z'
	git init -q . || return
	for commit in $(seq 40); do
		git -c user.name=a -c user.email=a@example.org commit -q --allow-empty -m "$commit" || return
		CI_BUDGET_S=0 .ci/run | sed -n 's,^skipped .*/run ,,p' >>orders
		[ "$(sort -u orders | tr '\n' ,)" != 'a b c,b c a,c a b,' ] || return 0
	done
	return 1
}

stopped() {
	rm -f hanging
	HANGS=2 .ci/run a &
	until [ -e hanging ]; do kill -0 $! && sleep 0.1 || return; done
	kill $!
	wait $!
}

check 'with enough time, all groups run' says 0 '^6 passed, 0 failed$' .ci/run
check 'without any, only the core runs' says 0 '^3 passed, 0 failed, 3 skipped$' env CI_BUDGET_S=0 .ci/run
check 'and the groups are named' has_line '^skipped these groups .*: \.ci/run [abc] [abc] [abc]$'
check 'all has no budget' says 0 '^6 passed, 0 failed$' env CI_BUDGET_S=0 .ci/run all
for part in 0 1 2 3 4; do
	check "a failure of part $part fails the run" says 1 '^5 passed, 1 failed$' env FAILS=$part .ci/run
done
check 'a listed skip passes' says 0 '^2 passed, 0 failed, 1 skipped$' env SKIPS='x: no dotnet' .ci/run b
check 'any other skip fails' says 1 '^FAILED +not in tests/scripts/allowed-skips: skipped x: no go$' env SKIPS='x: no go' .ci/run b
check 'a group that hangs fails' says 1 '^FAILED +a:test-more: stopped at its limit' \
	env HANGS=2 CI_GROUP_LIMIT_S=2 .ci/run a b
check 'and the next one still runs' has_line '^---- b:test-more$'
check 'a run that is stopped fails' says 1 '^1 passed, 1 failed$' stopped
check 'and names the part that was running' has_line '^FAILED +p/2: stopped$'
check 'a group by its name' says 0 '^2 passed, 0 failed$' .ci/run b
check 'a suite' says 0 '^3 passed, 0 failed$' .ci/run test-more
check 'parts of several suites' says 0 '^4 passed, 0 failed$' .ci/run 0 'p/[13]'
check 'an unknown name' says 254 "'d' is no group \\(core a b c\\)" .ci/run a d
check 'the list' says 0 '^core a b c $' unwrapped .ci/run --list
! has git || check 'the commit decides which group is the first' each_group_comes_first

# The real lists, in a tree of links in which tests can be added.
mkdir -p "$scratch/real/tests" && cd "$scratch/real" && ln -s "$root"/tests/* tests &&
	ln -s "$root/common" "$root/harness" "$root/nodes" "$root/workloads" . &&
	rm tests/scripts && cp -R "$root/tests/scripts" tests || exit 1

# each_once SUITE COMMAND...: ONLY must choose each part that the command lists in exactly one group.
each_once() {
	suite=$1
	shift
	"$@" --list | sort >expected
	awk -v suite="$suite" '$2 == suite { parts[$1] = parts[$1] " " $3 } END { for (g in parts) print parts[g] }' groups |
		while read -r parts; do ONLY=$parts "$@" --list; done | sort | diff expected -
}

with_script() { touch "tests/scripts/more/$1" && tests/scripts/groups.sh; }

tests/scripts/groups.sh >groups
check 'each part of tidy is in one group' each_once tidy tests/tools/lint/tidy.sh
check 'each part of test-more is in one group' each_once test-more tests/scripts/run.sh more
for suite in test sanitize portable; do
	check "each part of $suite is in one group" each_once $suite tests/scripts/run.sh
done
for group in $("$root/.ci/run" --list); do
	check "tests/README.md says when to run $group" has_line "^\\|.*\\.ci/run[a-z -]* ${group}[ \`]" tests/README.md
done
check 'a new script is in the group of its folder' says 0 '^labs test-more more/new$' with_script labs/new.sh
check 'a second one of that name is refused' says 1 "'more/new' in ports" with_script ports/new.sh
check 'a script beside the folders is refused' says 1 '^tests/scripts/more/stray.sh is in no group' with_script stray.sh
sed 's/echo determinism/&; echo novel/' "$root/tests/scripts/run.sh" >tests/scripts/run.sh
check 'a new kind of part needs a row' says 1 'The part novel of sanitize is in no group' tests/scripts/groups.sh
finish
