#!/bin/sh
#
# The Makefile, nodes/ and common/ build every node without the rest of the tree.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='the nodes alone: '

cp -R Makefile nodes common "$scratch" && cd "$scratch" || exit 1

# Without optimisation it takes half the time.
make_it() { env -u BUILD MAKEFLAGS='' MAKELEVEL=0 "${MAKE:-make}" CFLAGS=-O0 "$@"; }
all_answer() { for source in "$@"; do answers_init "build/bin/$(basename "$source" .c)" || return; done; }
follows_headers() { says 0 ' nodes/kafka-plain\.c$' make_it -n -W common/node_errors.h six; }

check 'make six' make_it six
check 'it has made six nodes' test "$(find build/bin -type f | wc -l)" -eq 6
check 'make' make_it
check 'every node runs' all_answer nodes/*.c nodes/*/*.c
check 'nothing is made twice' make_it -q
check 'a header outdates the nodes that include it' follows_headers
finish
