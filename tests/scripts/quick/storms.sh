#!/bin/sh
#
# Message storms, and chatty nodes that are none. tests/scripts/more/verdicts/storms.sh has the slower ones.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='storms: '
. tests/programs/vtime/lib.sh
. tests/programs/storms/lib.sh

check 'forwarding on a ring' storms forward "n0 -> n1 broadcast .message: 0. $often" --node-count 4 --store "$scratch"
check 'eddy why explains it' says 0 '^<<storm body=.*"broadcast".* place=between nodes=n...>>' "$eddy" why --store "$scratch"
check 'forwarding that multiplies' storms echo-back '<<storm-multiplied>>' --node-count 3 --topology total
check 'errors that answer errors' storms error-error \
	"n0 -> n1 error [^}]*. $often.* n1 -> n0 error [^}]*. $often" --node-count 2
check 'a token that the first request starts' is_chatty late-token --node-count 2 --rate 2
finish
