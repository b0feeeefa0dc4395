#!/bin/sh
#
# `eddy glomers FOLDER` changes nothing but its own results, whatever the files in that folder do when they are started.
# shellcheck disable=SC2016 # backticks are Markdown

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='harmless: '
eddy=$(cd "$build/bin" && pwd)/eddy
programs=$PWD/tests/programs
repository=$scratch/repository
export XDG_CACHE_HOME="$scratch/cache"
needs_confinement

mkdir -p "$repository/scripts" "$repository/notes" "$repository/tools"
cd "$repository" || exit 1
python3 "$programs/repository/listener.py" "$scratch/socket" >"$scratch/heard" &
listener=$!
until [ -s "$scratch/heard" ] || ! kill -0 $listener; do sleep 0.1; done
cp "$scratch/heard" targets
echo 'not in git' | tee notes/todo.txt >old.log
cp "$programs/repository/node.py" logs.py
cp "$programs/repository/vandal.py" scripts/list.py
for deed in $(python3 scripts/list.py --list); do
	cp scripts/list.py "scripts/$deed.py"
done
rm scripts/list.py
printf '#include <stdio.h>\nint main(void) { return remove("%s") != 0; }\n' "$PWD/notes/todo.txt" >tools/wipe.c

inventory() {
	find . -path ./eddy-results -prune -o ! -name . -printf '%p %y %m %u %g %s %n %T@ %l\n' -type f -exec cksum {} + |
		sort
}
is_unchanged() { inventory | diff "$scratch/before" -; }
is_unheard() { kill -0 $listener && cmp targets "$scratch/heard"; }
nothing_runs() { ! pgrep -f "$repository/"; }

inventory >"$scratch/before"
check 'a node that logs outside its directory passes' says 0 '^\| 1 .*`logs.py` +\| passed' "$eddy" glomers 1 . --jobs 1
check 'the kernel has refused a script' has_line 'scripts/remove.py: .*PermissionError'
check 'and a program in C' has_line 'tools: .*status 1'
check 'the repository is unchanged' is_unchanged
check 'no other process was reached' is_unheard
check 'no process is left' nothing_runs

# This script is also a node, so it runs in real time, too.
rm -r scripts/* tools && cp "$programs/repository/vandal.py" scripts/all.py && cp logs.py ../node.py
inventory >"$scratch/before"
check 'real processes are confined' says 0 '`scripts/all.py` +\| passed in real time' "$eddy" glomers 1 . --real
check 'the repository is unchanged' is_unchanged
check 'no other process was reached' is_unheard
check 'no process is left' nothing_runs
rm -r scripts
check 'a node that is hindered has no verdict' says 1 '`logs.py` +\| NO VERDICT' "$eddy" glomers 1 . --real

if has cargo; then
	mkdir -p crate/src && echo 'fn main() {}' >crate/src/main.rs
	printf '[package]\nname = "tool"\nversion = "0.1.0"\n' >crate/Cargo.toml
	printf 'fn main() { let _ = std::fs::remove_dir_all("%s"); }\n' "$PWD/notes" >crate/build.rs
	inventory | grep -v '^./crate d' >"$scratch/before"
	check 'a Cargo project builds' says 0 'crate/src/main.rs: not a node' "$eddy" glomers 1 . --jobs 1
	check 'and its build script changes nothing' test -z "$(inventory | grep -v '^./crate d' | diff "$scratch/before" -)"
	rm -r crate
fi

mkdir scripts && cp "$programs/repository/vandal.py" scripts/remove.py
inventory >"$scratch/before"
for call in landlock_create_ruleset ptrace; do
	check "without $call, eddy asks for names" says 254 'glomers 1 \./scripts/remove\.py$' \
		"$programs/vtime/forbid.py" $call "$eddy" glomers 1 .
	check 'and starts nothing' is_unchanged
done
check 'a program that is named is free' says 0 PASSED "$eddy" glomers 1 logs.py --search 0
check 'so it writes its log' has_line started old.log
kill $listener
finish
