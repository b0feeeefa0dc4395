#!/bin/sh
#
# The scoreboard has the status 0 only if the present code passes. It fails no repository for a file that is not a node.
# shellcheck disable=SC2016 # backticks are Markdown

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='green board: '
eddy=$(cd "$build/bin" && pwd)/eddy
root=$PWD
export XDG_CACHE_HOME="$scratch/cache"
needs_confinement

# repository NAME...: enters a new folder that has tests/programs/repository/node.py under each of these names.
repository() {
	cd "$(mktemp -d "$scratch/repository.XXXXXX")" || exit 1
	for name; do cp "$root/tests/programs/repository/node.py" "$name.py"; done
}
board() { "$eddy" glomers "$@" . --jobs 1 --junit report.xml; }
follow() { sh -c "$(sed -n 's/.*Run `\([^`]*\)`.*/\1/p' "$said")"; }

# ---- programs that go wrong ------------------------------------------------------------

repository echo typo
check 'a crash before init fails the board' says 1 "typo.py: .*ModuleNotFoundError.*colections" board
check 'and its report' has_line '<error.*ModuleNotFoundError' report.xml
check 'unless the challenge has another program' says 0 "typo.py: .*ModuleNotFoundError" board 1

repository echo noecho_extra
check 'a malformed reply fails its row' says 1 '^\| 2 .*`noecho_extra.py` +\| FAILED' board
repository crashes_exits
check 'so does a handler that crashes in a program for several challenges' says 1 'ZeroDivisionError' board
check 'the command names that challenge' has_line 'glomers 2 \./crashes_exits.py$'

repository echo noecho_exits
check 'a node that answers nothing and exits may be a broken solution' says 1 'noecho_exits.py: .*no handler' board

repository anything exits noecho noecho_refuses
mkdir package && touch package/__init__.py && echo 'from . import codes' >package/handlers.py
printf 'import sys\nif sys.argv[1:]:\n    from package import handlers\n' >setup.py
check 'replies to everything, and exits at unknown requests, are no solutions' says 0 '^1 of 1 challenge passed\.$' board
check 'the files that are no nodes share a line' has_line '^    setup.py, package/__init__.py and package/handlers.py: '
check 'nodes for something else are named' has_line '^    noecho.py and noecho_refuses.py: '

# ---- source and its builds ---------------------------------------------------------------

break_echo() { sed 's/"echo", value/"echo", json_null()/' "$root/nodes/echo.c" | sed '/NODE_CATALOGUE/d' >"$1"; }

repository
mkdir bin && cp "${eddy%/*}/echo" bin/node && break_echo mine.c
check 'the source decides' says 1 '^\| 1 .*`mine.c` +\| FAILED' board
check 'and its old build has no row' lacks '`bin/node`'

repository
mkdir app lib && echo 'int helper;' >lib/helper.c && echo 'int main(void) { return 0; }' >app/main.c
echo 'all:' >app/Makefile
printf 'all:\n\tcc -shared -fPIC -o lib/libhelper.so lib/helper.c && cp "%s" app/node\n' "${eddy%/*}/echo" >Makefile
check 'a project gets the command that builds it' says 254 'Make project that is not built' board
check 'only the topmost one does' lacks 'make -C \./app'
check 'the command works' follow
check 'and then its program passes' says 0 '^\| 1 .*`app/node` +\| passed' board
check 'without a word on the project or its library' lacks 'Not tested|libhelper'
touch -d '1 hour ago' app/node lib/libhelper.so app/main.c && cp "$root/tests/programs/repository/node.py" echo.py
check 'a build that is out of date fails the board' says 1 'older than \./lib/helper.c' board
check 'and is not tested' lacks '`app/node`'

while read -r file source command; do
	repository
	mkdir src && touch "$file" && echo 'int main(void) { return 0; }' >"src/$source"
	check "$file is a project" says 254 "Run .*$command" board
done <<END
CMakeLists.txt main.c cmake --build
MODULE.bazel main.cc bazel build
pom.xml Main.java mvn
node.csproj Program.cs dotnet build
END
mkdir ../outputs && cp "${eddy%/*}/echo" ../outputs/node && rm node.csproj && touch MODULE.bazel src/Main.java
touch -d '1 hour ago' src/* && ln -s ../outputs bazel-bin
check "Bazel's programs are found behind its link" says 0 '`bazel-bin/node` +\| passed' board

# ---- rows ----------------------------------------------------------------------------------

repository
cp "$root/tests/programs/repository/no_retry.py" .
check 'a row that fails only under partitions says so' says 1 '^\| 3d .*\| FAILED under partitions' board 3d

# A shell ignores SIGINT in its background commands, so Python turns that off.
interrupted() {
	python3 -c 'import os, signal, sys; signal.signal(2, signal.SIG_DFL); os.execv(sys.argv[1], sys.argv[1:])' \
		"$eddy" glomers . --jobs 1 --turn-limit 600 2>progress &
	until grep -q 'testing spins' progress || ! kill -0 $!; do sleep 0.1; done
	kill -INT $! && wait $!
}
repository echo
echo 'while True: pass' >spins.py
check 'Ctrl-C prints the rows that are known' says 130 '^\| 1 .*`echo.py` +\| passed' interrupted
check 'and the others as not run' has_line '^\| 2 .*\| not run'
finish
