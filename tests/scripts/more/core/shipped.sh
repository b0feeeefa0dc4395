#!/bin/sh
#
# harness/make/shipped has the checksums of our own nodes. The Makefile takes any other node for the user's, which eddy
# then compiles and checks in each command. REWRITE=1 renews the list.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

cksum nodes/*.c nodes/*/*.c tests/broken/*.c | LC_ALL=C sort -k 3 >"$scratch/shipped"
[ -z "${REWRITE:-}" ] || cp "$scratch/shipped" harness/make/shipped
check 'the shipped nodes are listed; if not: make renew ONLY=more/shipped' diff harness/make/shipped "$scratch/shipped"
finish
