#!/bin/sh
# check.sh SOURCE PROGRAM makes the checked build, which looks for errors in C. It has no part in the grade.
[ ! -e helper.h ] || export CFLAGS="-include helper.h ${CFLAGS:-}"
exec "$EDDY" build --checked -o "$2" "$1"
