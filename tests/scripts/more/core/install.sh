#!/bin/sh
#
# Installs eddy, and uses it as the author of a node does, in a folder far from the
# checkout: `eddy build`, C files in the simulator, pkg-config, the cases, --junit.
# shellcheck disable=SC2046 # pkg-config prints words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='install: '
tree=$(pwd)
prefix=$scratch/prefix

# Other tests use the build meanwhile, so it is taken as it is.
make_it() { ${MAKE:-make} -s -C "$tree" -o all BUILD="$build" PREFIX="$prefix" "$@"; }

check 'make install' make_it install
mkdir "$scratch/work" "$scratch/tmp" && cd "$scratch/work" || exit 1
export PATH="$prefix/bin:$PATH" PKG_CONFIG_PATH="$prefix/lib/pkgconfig" TMPDIR="$scratch/tmp"
sed 's/g_set_program/my_node_program/' "$tree/nodes/crdts/g-set.c" >my-node.c
sed 's/"echo", value)/"echo", json_null())/' "$tree/nodes/echo.c" >echo.c

# ---- a node in C ------------------------------------------------------------

builds() { eddy build my-node.c && answers_init ./my-node; }
with_pkg_config() { ${CC:-cc} $(pkg-config --cflags eddy-node) "$1" $(pkg-config --libs eddy-node); }
builds_by_hand() { with_pkg_config my-node.c && answers_init ./a.out; }
hash_of() { "$1" sim -q -w g-set --node "$2" --nemesis partition | grep '^hash '; }
linked_in=$(hash_of eddy g-set)
same_run() { hash=$(hash_of "$@") && [ "$hash" = "$linked_in" ]; }
keeps_simulator() { eddy build --sim my-node.c && CC=false same_run ./my-node-sim my-node.c; }

odd_path() {
	odd="-a \"b' \$(touch hit) %s\\"
	mkdir -- "$odd" && cp -- my-node.c "$odd" && same_run eddy "$odd/my-node.c" && [ ! -e hit ]
}

names_of_eddy() {
	mkdir names && { cat my-node.c && echo 'const int flags = 1, faults = 2; void spawn(void) {}'; } >names/my-node.c &&
		same_run eddy names/my-node.c
}

headers_compile() {
	${CC:-cc} $(pkg-config --cflags eddy-node) -fsyntax-only -x c $(find "$prefix/include/eddy/common" "$prefix/include/eddy/nodes" -name '*.h')
}

bare_names_compile() {
	sed -n 's/^\.It Pa \(.*\.h\)$/#include "\1"/p' "$tree/docs/man/eddy-node.3" >names.c && has_line '"raft.h"' names.c &&
		${CC:-cc} $(pkg-config --cflags eddy-node) -fsyntax-only names.c
}

check 'eddy build' builds
check 'cc with pkg-config' builds_by_hand
check 'each header compiles alone' headers_compile
check 'each public one has its bare name' bare_names_compile
check 'a sweep of a C file' says 0 '100 runs.*all valid' eddy sim -w g-set --node ./my-node.c --seeds 1..100 --junit good.xml
check 'a swarm' says 0 'all valid' eddy sim -w g-set --node ./my-node.c --swarm --seeds 1..5
check 'it runs as the same node in eddy does' same_run eddy ./my-node.c
check 'eddy build --sim' keeps_simulator
check 'a path is only a path' odd_path
check 'a node may use names that eddy has' names_of_eddy
check 'a wrong echo.c is not the echo of eddy' says 1 'again with: eddy sim (echo )?./echo.c' \
	eddy sim -w echo --node ./echo.c --seeds 1..9 --failures 2 --junit bad.xml
check 'its scenario fails' says 1 Invalid eddy sim --replay scenario-echo-1 --junit replay.xml
cp "$tree/nodes/echo.c" .
check 'and passes once the file is mended' says 0 Valid eddy sim --replay scenario-echo-1

# ---- mistakes ---------------------------------------------------------------

cp echo.c other.c && cp echo.c 2pc.c && echo 'int unfinished = ;' >unfinished.c && cp good.xml stale.xml
# with_programs NAME...: builds other.c with these names for its program.
with_programs() {
	mkdir -p by-hand && { sed '/^const struct program /,$d' echo.c && for name; do
		sed -n "/^const struct program /,\${s/echo_program/$name/; p;}" echo.c
	done; } >by-hand/other.c && with_pkg_config by-hand/other.c
}
runs_with() { with_programs "$@" && answers_init ./a.out; }
refuses() { wanted=$1 && shift && with_programs "$@" && says 1 "$wanted" ./a.out </dev/null; }
shares() {
	mkdir globals && { cat echo.c && echo 'int total = 1; int f(void) { static int calls; return calls++; }'; } >globals/echo.c &&
		says 255 node_state eddy build --sim globals/echo.c && has_line 'variables:.* total' && has_line 'variables:.*calls'
}
copied_alone() { mkdir -p alone/bin && cp "$prefix/bin/eddy" alone/bin && alone/bin/eddy build echo.c; }

check 'no such file' says 254 'none.c: No such file' eddy sim --node none.c
check 'an error in C' says 255 'unfinished.c:1:.*error' eddy sim --node unfinished.c --junit stale.xml
check 'a program of another name' eddy build other.c
check 'also with pkg-config' runs_with echo_program
check 'of several, it takes the one of the file' runs_with echo_program other_program
check 'or else names them' refuses 'both [ab]_program and [ab]_program' a_program b_program
check 'it needs the suffix' refuses 'no program' echo
check 'a name that C does not allow' eddy build 2pc.c
check 'a source is not overwritten' says 254 'not a C file' eddy build -o other.c echo.c
check 'nodes may not share variables' shares
check 'processes may have them' eddy build globals/echo.c
check 'no compiler' says 255 'needs a C compiler' env CC=no-such-compiler eddy build echo.c
check 'no library' says 255 libeddy-node-dev copied_alone
check 'a C file is built for --bin' env XDG_CACHE_HOME="$scratch/cache" eddy test -w echo --bin echo.c --time-limit 1
mkdir slip && sed 's/s:O/s:o/' echo.c >slip/echo.c
check 'and gets a checked build' says 255 'echo\.c:[0-9]+: json_pack.. took over' eddy sim echo slip/echo.c --minimise-budget 0
check 'no temporary file is left' test -z "$(ls -A "$TMPDIR")"

# ---- cases and --junit ------------------------------------------------------

# reports FILE EXPRESSION: the file is XML, and the XPath expression is true of it.
reports() { [ "$(xmllint --xpath "boolean($2)" "$1")" = true ] || ! cat "$1"; }

check 'the cases are installed' says 0 ' 0 failed' eddy cases --workload echo --junit cases.xml
count=$(sed -n 's/ passed, .*//p' "$said")
mkdir -p workloads/echo && printf 'echo valid\necho invalid &"]]\001\377\303\251\n' >workloads/echo/cases
check "a project's own cases come first" says 1 '2 passed, 2 failed' eddy cases --harness sim --seeds 2 --junit own.xml
check 'a report that cannot be written' says 254 'no/such.xml: No such' eddy sim -w echo --node echo --junit no/such.xml
check 'a full disk' says 255 'No space' eddy sim -w echo --node echo --seeds 1..2 --junit /dev/full
if command -v xmllint >/dev/null; then
	check 'report of a valid sweep' reports good.xml '//testsuite[@tests=1][@failures=0]/*[@name="./my-node.c seeds 1..100"]'
	check 'report of failing seeds' reports bad.xml '//testsuite[@failures=2]/*[2]/failure[contains(., "--seed 2 ")]'
	check 'report of a scenario' reports replay.xml '//failure[@message="invalid"]'
	check 'an old report does not stay' reports stale.xml '//testsuite[@errors=1]'
	check 'report of cases' reports cases.xml "count(//testcase)=$count and not(//failure)"
	check 'text stays text' reports own.xml "count(//testcase[failure][contains(@name, '&\"]]��é')])=2"
else
	echo 'skipped reading the reports of --junit: no xmllint'
fi

# ---- the installation -------------------------------------------------------

moved() { mv "$prefix" 'new home' && same_run 'new home/bin/eddy' my-node.c && mv 'new home' "$prefix"; }
uninstalls() { make_it uninstall && ! find "$prefix" ! -type d | grep .; }

if command -v parallel >/dev/null; then
	check 'eddy-sweep finds eddy, and files in this folder' says 0 '4 passed, 0 failed' \
		eddy-sweep --seeds 1..4 --chunk 2 -- -w g-set --bin ./my-node --cooperative --time-limit 1
fi
check "only eddy's commands are in bin" test "$(cd "$prefix/bin" && echo *)" = 'eddy eddy-sweep'
check 'eddy list has the path of a node' answers_init "$(eddy list lin-kv | sed -n 's/^  program  *//p')"
check 'pkg-config adds one folder of ours' \
	test "$(pkg-config --cflags eddy-node | grep -o "${prefix}[^ ]*" | sort -u)" = "$prefix/include/eddy"
has python3 && check 'its links resolve, and it has what lectures need' \
	"$tree/tests/scripts/more/core/lectures.py" "$prefix" "$scratch"
check 'it takes at most 40 MB' test "$(du -s -k "$prefix" | cut -f 1)" -le 39000
check 'an installation may be moved' moved
check 'make uninstall leaves no file' uninstalls
finish
