#!/bin/sh
#
# A node describes itself once. Its file and a case are enough to put it into swarms, `eddy list`, the playground's menu
# and the manual. Works on a copy of the tree with its build, so that only a few files are compiled.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='a new node: '
has python3 || skip_rest "${about}all"

mkdir -p "$scratch/build" && cp -a Makefile run.sh common docs harness nodes workloads "$scratch" &&
	copy_paths "$scratch" tests/broken tests/programs/labs tests/tools/catalogue.py tests/scripts/*.sh &&
	(cd "$build" && cp -a config.mk obj main gen bin broken ./*.a "$scratch/build") || exit 1
cd "$scratch" || exit 1
export BUILD=build MAKEFLAGS='' MAKELEVEL=0 XDG_CACHE_HOME="$scratch/cache"
eddy=build/bin/eddy

sed '/^const struct program /,$d' nodes/echo.c >parrot.c
cat >>parrot.c <<'END'
static const struct node_about about = {
    .workload = "echo",
    .faults = "loss,pause",
    .reach = {.nodes = 3, .because = "a perch is short"},
    .topic = "Gossip",
    .source = "Polly 1719",
    .after_kill = "it stays dead",
    .play = "--node-count 2",
    .breaks = {{.assumes = "that it lives", .flags = "--nemesis kill --availability total", .says = "Too few"}},
};

const struct program parrot_program = {.name = "parrot", .summary = "repeats", .routes = routes, .about = &about};
END

# draws_its_faults NODE SEEDS: these runs of a swarm must be valid, and together have just the faults of the record.
draws_its_faults() {
	for seed in $2; do
		"$eddy" sim "$1" --swarm --seed "$seed" || return
	done >runs
	drawn=$(sed -n 's/^drawn: .* --nemesis \([^ ]*\).*/\1/p' runs | tr , '\n' | sort -u | xargs)
	[ "$drawn" = 'loss pause' ] || { cat runs && return 1; }
}

# ---- in the user's own folder -----------------------------------------------

check 'a C file has its record' draws_its_faults ./parrot.c '1 2 3'
mkdir folder && cp parrot.c folder/main.c
check 'so has a folder with that file' says 0 '^Valid' "$eddy" sim folder
mkdir random && sed 's/json_t \*value;/& srand(1);/' parrot.c >random/parrot.c
check 'also if its nodes need processes' draws_its_faults random/parrot.c "$(seq 8)"
mkdir typo && sed 's/loss,pause/loss,paws/' parrot.c >typo/parrot.c
check 'a mistake in it is named' says 254 "there is no fault 'paws'" "$eddy" sim typo/parrot.c
mkdir bare && sed '/NODE_CATALOGUE/d' nodes/echo.c >bare/echo.c
check 'a C file without a record needs a workload, whatever its name' says 254 'eddy sim WORKLOAD bare/echo.c' \
	"$eddy" sim bare/echo.c

# drawn_for PROGRAM: prints the flags that its swarm draws for a few seeds.
drawn_for() { for seed in 1 2 3; do "$eddy" sim "$1" --swarm --seed "$seed"; done | sed -n 's/ --date [^ ]*//; s/^drawn: .* --seed//p'; }
sed 's/\.name = "[^"]*"/.name = "copy"/' nodes/g-counter-plain.c >copy.c
drawn_for g-counter-plain >original
check 'a copy of a built-in node is tested like the original' test "$(drawn_for ./copy.c)" = "$(grep . original || echo none)"
sed 's/NODE_CATALOGUE("echo")/NODE_CATALOGUE("eco")/' nodes/echo.c >typo/echo.c
check 'a row that does not exist is named' says 254 "the catalogue has no row 'eco'" "$eddy" sim typo/echo.c

# ---- in the tree ------------------------------------------------------------

sed 's/json_t \*value;/& assert(perch());/; s/^#include.*/&\n#include <assert.h>/' parrot.c >parrot.c.in
mv parrot.c nodes
echo 'parrot valid --node-count 1 --time-limit 3' >>workloads/echo/cases
check 'it builds' make all build/gen/nodes.json
check 'its name is enough' says 0 '^Valid' "$eddy" sim parrot
check 'a swarm draws its faults' draws_its_faults parrot "$(seq 20)"
check 'and keeps to its reach' lacks ' --node-count ([4-9]|[0-9][0-9])' runs
check "it is in the tests' swarms" says 0 '^ok +swarm: echo:parrot$' tests/scripts/run.sh swarm/echo
check 'its workload lists it' says 0 '^  nodes .*, parrot$' "$eddy" list echo
check 'the list has its source' says 0 '^  source +Polly 1719$' "$eddy" list parrot
check "the playground's menu has its cluster" has_line '"play": .* --node parrot -w echo --node-count 2 ' build/gen/nodes.json

check 'the manual is outdated' says 1 'make renew' tests/tools/catalogue.py "$eddy"
check 'it can be renewed' env REWRITE=1 tests/tools/catalogue.py "$eddy"
check 'the catalogue has it under its topic' has_line '^\| \[parrot\]\(\.\./parrot.c\) \| repeats \(Polly 1719\) ' nodes/gossip/README.md
check 'the list has its reach' says 0 'up to 3 nodes .*a perch is short' unwrapped "$eddy" list parrot
check 'it says what a kill does' has_line 'after a kill it stays dead'
check 'it says what breaks it' has_line ' --node parrot --nemesis kill '

# ---- files of your own in nodes/ ------------------------------------------------

mkdir nodes/perch && echo 'int perch(void);' >nodes/perch/perch.h
printf '#include "perch.h"\nint perch(void) { return 1; }\n' >nodes/perch/perch.c
printf '#include "%s"\n' perch.h raft.h | cat - parrot.c.in >nodes/parrot.c
check 'a folder in nodes/ is an algorithm' make all
check 'also in the checked build' says 0 '^Valid' "$eddy" sim echo nodes/parrot.c --time-limit 1

sed 's/summary = "/&mine: /' nodes/crdts/g-set-plain.c >nodes/g-set-plain.c
check "a file in nodes/ replaces a topic's" make all
check 'in eddy, too' says 0 'mine: ' "$eddy" list g-set-plain

# edited CODE: simulates our echo node with this code in line 12.
edited() { sed "12s/.*/$1/" echo.c >nodes/echo.c && make all && "$eddy" sim echo --minimise-budget 0; }
cp nodes/echo.c .
check 'an edited node is checked' says 255 'echo\.c:12: json_pack' edited 'json_decref(json_pack("i", m->msg_id));'
check 'and gets processes if it needs them' says 0 'global variables' \
	edited 'static struct node *one; if (one != NULL) if (one != n) __builtin_trap(); one = n;'
cp echo.c nodes/echo.c
check 'also after an edit without make' says 0 'runs as a process for each node' "$eddy" sim echo
sed 's/"echo", value));/"echo", json_null()));/' echo.c >nodes/echo.c
make build/bin/echo >/dev/null && touch -t 202001010000 "$eddy"
check 'a node that is made alone replaces its linked copy' says 1 'is newer than eddy' "$eddy" sim echo --minimise-budget 0
finish
