#!/bin/sh
#
# Programs that passed with earlier releases must pass with today's lab kit (tests/recorded/data/README.md).

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='earlier programs: '

# passes LANGUAGE FILE: the first stage of the lab that the file's folder names.
passes() {
	folder=$(mktemp -d "$scratch/XXXXXX")/lab
	"$eddy" lab start "$(basename "${2%/*}")" --lang "$1" --out "$folder" && cp "$2" "$folder/node.${2##*.}" &&
		"$eddy" lab --in "$folder" --stage 1 --minimise-budget 0
}

# each LANGUAGE SUFFIX
each() { for file in tests/recorded/data/programs/*/*."$2"; do check "${file#*/programs/}" passes "$1" "$file"; done; }

each c c
each python py
! has node || each javascript js
! has go || each go go
finish
