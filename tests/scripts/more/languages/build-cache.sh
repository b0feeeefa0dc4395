#!/bin/sh
#
# An unchanged program in C is not built again, and no change of what it is made from goes unnoticed.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='build cache: '
root=$PWD
eddy=$(cd "$build" && pwd)/bin/eddy
export XDG_CACHE_HOME="$scratch/cache" CC="$scratch/cc" EDDY_CHECKED=off CFLAGS='-Ifirst -Isecond' LDFLAGS=''
steps=$XDG_CACHE_HOME/eddy/steps
cd "$scratch" && mkdir first second || exit 1

# The compiler saves node.next as the source just before it compiles, as an editor might.
cat >cc <<'END'
#!/bin/sh
case " $* " in *' -MM '*) ;; *) echo "$*" >>calls; [ ! -e node.next ] || mv node.next node.c ;; esac
exec cc "$@"
END
chmod +x cc
cat >node.c <<'END'
#include "node.h"
#include <setting.h>

static void
handle_echo(struct node *n, const struct message *m)
{
	int unused;

	node_reply(n, m, json_pack("{s:s, s:O}", "type", "echo_ok", "echo", RIGHT ? json_object_get(m->body, "echo") : json_null()));
}

static const struct route routes[] = {{"echo", handle_echo}, {NULL, NULL}};
const struct program node_program = {.name = "node", .summary = "echoes", .routes = routes};
END
setting() { printf '#ifndef RIGHT\n#define RIGHT %s\n#endif\n' "$2" >"$1/setting.h" && touch -t 202001010000 "$1/setting.h"; }

# These take eddy's exit status, and then variables.
echoes() {
	: >calls
	echoes_status=$1 && shift
	says "$echoes_status" 'node\.c:7:.*unused' env "$@" "$eddy" sim echo ./node.c --node-count 1 --time-limit 1 -q
}
builds() { echoes "$@" && grep -q -e ' -c ' calls; }
recalls() { echoes "$@" && [ ! -s calls ]; }

setting second 1
check 'the first run builds' builds 0
check 'the second does not, but has the warning' recalls 0
touch node.c
check 'nor after the same text is saved' recalls 0
check 'the checked build is kept, too' eval 'builds 0 EDDY_CHECKED=on && recalls 0 EDDY_CHECKED=on'
setting second 0
check 'a header with the same size and time' builds 1
setting first 1
check 'a new header that hides it' builds 0
check 'a flag' builds 1 CFLAGS="$CFLAGS -DRIGHT=0"
sed 's/^exec cc/& -DRIGHT=0/' cc >other && cp cc usual && cp other cc
check 'the compiler' builds 1
cp usual cc

cp node.c node.old && sed 's/RIGHT ?/!RIGHT ?/' node.c >node.next
check 'an edit during the build' builds 1
cp node.old node.c
check 'is not taken for the earlier text' builds 0

for file in "$steps"/*; do printf x | dd of="$file" bs=1 seek=33 conv=notrunc 2>/dev/null; done
check 'damaged files are not used' builds 0
chmod g+w "$steps"/*
check 'nor are those that others may write' builds 0

echo 'int right(void) { return 1; }' >right.c && cc -c right.c && ar rcs libright.a right.o
printf 'int right(void);\n#define RIGHT right()\n' >first/setting.h
linked() { env LDFLAGS='-L. -lright' "$eddy" test echo ./node.c --node-count 1 --time-limit 1 --rate 20 -q; }
check "a library of the user's" linked
sed 's/1/0/' right.c >wrong.c && cc -c -o right.o wrong.c && ar rcs libright.a right.o
check 'may change' expect 1 linked

dd if=/dev/null of="$steps/old" bs=1048576 seek=300 2>/dev/null && touch -t 202001010000 "$steps/old"
{ echo '/* A copy. */' && cat "$root/nodes/echo.c"; } >echo.c
side_by_side() {
	"$eddy" sim echo ./echo.c --time-limit 1 -q &
	"$eddy" sim echo ./echo.c --time-limit 1 -q && wait $!
}
check 'two eddys build at once' side_by_side
check 'and keep the cache small' test ! -e "$steps/old"
finish
