#!/bin/sh
#
# In made-up classes whose names and numbers collide, every grade goes to the right student, from the right attempt.
# CLASSES (8) is the number of classes in each platform's format.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
has python3 || skip_rest "$0: no python3"
eddy=$(cd "$build/bin" && pwd)/eddy

mkdir "$scratch/lab"
printf '%s\n' 'week 1 Tiny' 'break 100 lose a value' '	run -w broadcast --node-count 2 --nemesis partition' \
	'	programs broken:broadcast-once broadcast' '	most 3' >"$scratch/lab/stages"
echo '# Write your scenario here.' >"$scratch/lab/break-1.txt"
check 'every grade goes to the right student' \
	python3 tests/programs/class/right_student.py "$eddy" "$scratch/lab" "${CLASSES:-8}"
finish
