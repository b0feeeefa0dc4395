#!/bin/sh
# The old path of eddy-sweep.
exec "$(dirname "$0")/../harness/search/eddy-sweep.sh" "$@"
