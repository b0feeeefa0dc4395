#!/bin/sh
#
# origin.sh SOURCE RULES CFLAGS LDFLAGS prints the origin of a node (harness/cluster/compile/c_origin.h). RULES is the
# file in which the compiler has listed what the source includes.

set -eu
here=$(pwd -P)

printf '%s\n' 'eddy origin 1' "$here" "$1" '' "$3" "$4" # it names no compiler, so eddy looks for one
tr ' ' '\n' <"$2" | grep -E '^(\./)?(nodes|tests)/.*[^:]$' | while read -r file; do
	cksum "$here/$file"
done
