#!/bin/sh
#
# A real Jaeger on loopback takes what `eddy why --zipkin` writes, and its API returns the same spans.
# It is $JAEGER, or jaeger-all-in-one on the PATH, or installed by micromamba. Otherwise the test is skipped.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh

cached=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy/jaeger
jaeger=${JAEGER:-$(command -v jaeger-all-in-one || echo "$cached/bin/jaeger-all-in-one")}
[ -x "$jaeger" ] || micromamba create -y -q -p "$cached" -c conda-forge jaeger=1.31 >"$scratch/log" 2>&1
[ -x "$jaeger" ] || skip_rest 'the export in Jaeger: jaeger-all-in-one cannot be had'
has_python 8 || skip_rest 'the export in Jaeger: no python3 from 3.8 on'
tests/scripts/more/pages/jaeger.py "$build/bin/eddy" "$jaeger" "$scratch"
