#!/bin/sh
#
# Follows the tutorial's chapters on serializable transactions and on Raft, or those whose numbers are given. Their
# searches take minutes, so the core of CI leaves them out.
#
#	REWRITE=1	writes the code, the outputs and the pictures of the pages anew, and the scenarios of their failures

set -u
cd "$(dirname "$0")/../../../.." || exit 1
[ $# -gt 0 ] || set -- 9 10 11
REWRITE=${REWRITE:-} exec tests/scripts/more/core/tutorial.sh "$@"
