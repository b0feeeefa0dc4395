#!/bin/sh
# check.sh SOURCE PROGRAM makes the checked build, which looks for errors in C.
exec sh "$(dirname "$0")/build.sh" "$1" "$2" --checked
