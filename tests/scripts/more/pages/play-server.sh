#!/bin/sh
#
# Tests the command `eddy play` and its server, without a browser. An argument chooses tests, as playing.py says.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

has_python 9 || skip_rest 'the server of eddy play: no Python 3.9'
tests/scripts/more/pages/play_server.py "$build" "$scratch" "$@"
