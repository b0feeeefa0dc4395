#!/bin/sh
#
# The first hour as in WSL under /mnt/c: every file is executable, lines end with CRLF, and paths have a space.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/first-hour/hour.sh
about='like WSL: '
prefix="$scratch/Program Files"

saved() {
	for saved_file; do
		awk '{ sub(/\r$/, ""); print $0 "\r" }' "$saved_file" >"$scratch/crlf" && cat "$scratch/crlf" >"$saved_file"
		chmod +x "$saved_file"
	done
}

check 'make install' install_eddy -o all # other tests use the build meanwhile
PATH=$prefix/bin:$PATH
check 'what ./run.sh does' eddy cases --brief --workload echo --node echo --store "$scratch/store"
first_hour "$scratch/My Documents"
finish
