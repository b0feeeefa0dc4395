#!/bin/sh
#
# `eddy sim --bin` with programs in C and Python. tests/scripts/more/*/traced*.sh have the rest.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
about='traced: '
. tests/programs/vtime/lib.sh
! lacks_tracer || check 'the refusal offers another way' says 255 'eddy test' sim --bin true
needs_tracing

check 'C repeats' repeats 10 $(set_in cc)
has python3 && check 'Python repeats' repeats 2 -w broadcast --bin tests/programs/vtime/broadcast.py
finish
