#!/bin/sh
# build.sh SOURCE PROGRAM. The helper of C is eddy's library for nodes. -Og keeps the lines of the source apart.
[ ! -e helper.h ] || export CFLAGS="-include helper.h ${CFLAGS:-}"
CFLAGS="-Og ${CFLAGS:-}" exec "$EDDY" build -o "$2" "$1"
