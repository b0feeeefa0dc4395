#!/bin/sh
#
# How `make coverage` counts, on a node that is small enough to count by eye.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

cat >"$scratch/counts" <<'END'
        -:    0:Source:nodes/a.c
        2:    1:handle(void)
        -:    2:{
       2*:    3:	if (json_unpack(body,
        -:    4:	    "{s:I}", "a", &a) == -1)
    #####:    5:		return;
        2:    6:	if (is_full())
    #####:    7:		compact();
        2:    8:	if (is_late())
        1:    9:		hurry();
        2:   10:}
    #####:   11:unused(void)
        -:   12:{
    #####:   13:	node_unpack();
    #####:   14:	work();
    #####:   15:}
        -:    0:Source:common/engine/used.c
        1:    1:used(void)
        -:    0:Source:common/engine/unused.c
    #####:    1:unused(void)
        -:    0:Source:nodes/b.c
    #####:    1:not_selected(void)
END
awk -f tests/tools/coverage/coverage.awk "$scratch/counts" >"$scratch/report"

listed=$(sed -n 's/^[^:]*:\([0-9]*\):.*/\1/p' "$scratch/report" | xargs)
check 'it lists what never ran, but no refusal' test "$listed" = '7 11 13 14 15'
check 'it counts with refusals and without' grep -Eq '^nodes/a.c +6 +5 +1 +50.0 % +54.5 %$' "$scratch/report"
check 'it names files of which nothing ran' grep -qx 'no line ran in: common/engine/unused.c nodes/b.c' "$scratch/report"
check 'and leaves them out of their folder' grep -Eq '^common/engine +1 +0 +0 ' "$scratch/report"
finish
