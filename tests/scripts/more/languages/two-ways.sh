#!/bin/sh
#
# Wrong and correct programs in C, Python and Go get the same verdict and signature from every command that judges in
# the same way. An argument chooses programs by a regular expression.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

needs_tracing
{ has_python 9 && has go; } || skip_rest 'two ways: it needs Python 3.9 and Go'
tests/scripts/more/languages/two_ways.py "$build" "$scratch" "$@"
