#!/bin/sh
#
# Each command compiles a program in C anew, and runs only what it has just made. What eddy keeps has a limit.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='rebuilds: '
eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache" EDDY_CHECKED=off CFLAGS='' LDFLAGS=''
built=$XDG_CACHE_HOME/eddy/built
cd "$scratch" && mkdir first second tmp || exit 1

cat >node.c <<'END'
#include "node.h"
#include <setting.h>

static void
handle_echo(struct node *n, const struct message *m)
{
	int *numbers = calloc(2, sizeof(int));

	*(volatile int *)&numbers[OVERFLOWS ? m->msg_id + 1 : 0] = 0;
	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", RIGHT ? json_object_get(m->body, "echo") : json_null()));
	free(numbers);
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
const struct program node_program = {.name = "node", .summary = "echoes", .routes = routes};
END
# setting FOLDER RIGHT [OVERFLOWS]: each version of the header has the same size and time.
setting() {
	printf '#include <stdlib.h>\n#define RIGHT %s\n#define OVERFLOWS %s\n' "$2" "${3:-0}" >"$1/setting.h"
	touch -t 202001010000 "$1/setting.h"
}
# ends STATUS VARIABLE...
ends() {
	ends_status=$1 && shift
	says "$ends_status" . env CPATH=first:second "$@" "$eddy" sim echo ./node.c --node-count 1 --time-limit 1 --rate 2 -q
}

# ---- edits

setting second 1
check 'a correct node' ends 0
setting second 0
check 'an edit of a header in CPATH' ends 1
setting first 1
check 'a new header that hides it' ends 0

# ---- the programs that are kept

# This program has its own main(), and is no node.
echo 'int main(void) { return 3; }' >own.c
exits() { says 255 '<<crash-exited status=3>>' "$eddy" sim echo ./own.c --node-count 1; }
programs() { find "$built" -type f -size +1 -perm -100; }
check 'a program with its own main()' exits
check 'is kept' test -n "$(programs)"
programs | while read -r program; do cp "${eddy%/*}/echo" "$program"; done
check 'another program in its place does not run' exits
programs | while read -r program; do : >"$program"; done
check 'nor does an empty one' exits

mkdir "$built/old" && dd if=/dev/null of="$built/old/program" bs=1048576 seek=1100 2>/dev/null
touch -t 202001010000 "$built/old/program" "$built/old"
echo '/* An edit. */' >>own.c
side_by_side() {
	exits &
	exits && wait $!
}
check 'two eddys build at once' side_by_side
check 'and keep the cache small' test ! -e "$built/old"

setting first 0
check 'a run with a secret' says 1 . env CPATH=first "$eddy" sim echo ./node.c --time-limit 1 --env WORD=very-secret --store store
check 'leaves it out of the cache' expect 1 grep -r -l very-secret "$XDG_CACHE_HOME"

# ---- without a cache, and without checks

setting first 1 1
# shellcheck disable=SC2016 # the dollar is for another program
check 'a program is built without a cache' eval 'XDG_CACHE_HOME=$scratch/node.c TMPDIR=$scratch/tmp exits'
check 'a cache that cannot be written hides no memory error' ends 255 EDDY_CHECKED=on XDG_CACHE_HOME="$scratch/node.c" TMPDIR="$scratch/tmp"
check 'and nothing stays in TMPDIR' rmdir tmp

printf '#!/bin/sh\ncase "$*" in *-fsanitize=*) exit 1 ;; esac\nexec cc "$@"\n' >plain-cc && chmod +x plain-cc
setting first 1
check 'checks that cannot run give no verdict' ends 2 EDDY_CHECKED=on CC="$scratch/plain-cc"
check 'which says how to do without them' has_line 'EDDY_CHECKED=off'
check 'nor in a sweep' says 2 EDDY_CHECKED=off env CPATH=first EDDY_CHECKED=on CC="$scratch/plain-cc" \
	"$eddy" sim echo ./node.c --time-limit 1 --seeds 5
finish
