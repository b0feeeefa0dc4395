#!/bin/sh
#
# The tests of variables, tracing and grading that depend on the version of Python, Node.js or Go, with the newest
# ones. They are in $RUNTIMES/bin, or installed by micromamba. Otherwise the test is skipped.
# shellcheck disable=SC2046 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='newest: '
. tests/programs/vtime/lib.sh

# A folder for each month keeps a cached installation from growing old.
runtimes=${RUNTIMES:-${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy/newest-$(date +%Y-%m)}
has_runtimes() { [ -x "$runtimes/bin/python3" ] && [ -x "$runtimes/bin/node" ] && [ -x "$runtimes/bin/go" ]; }
has_runtimes || micromamba create -y -q -p "$runtimes" -c conda-forge python nodejs go-nocgo >"$scratch/log" 2>&1
has_runtimes || skip_rest "${about}the newest Python, Node.js and Go cannot be had"
PATH=$runtimes/bin:$PATH
export GOTOOLCHAIN=local GOCACHE="$scratch/go"
echo "$(python3 -V), Node.js $(node -v), $(go version)"

mkdir "$scratch/class"
for language in python javascript go; do
	"$eddy" lab start echo --lang $language --out "$scratch/class/$language" >/dev/null
done
check 'a class is graded' says 0 '^3 of 3 submissions graded' \
	"$eddy" lab grade "$scratch/class" --lab echo --confine limits --out "$scratch/marks"
check 'and its skeletons get no points' test "$(grep -c ' 0/100 ' "$said")" -eq 3

needs_tracing
check 'runs repeat' env TOOLS='python3 node go' RUNS=3 tests/scripts/more/languages/traced-languages.sh
check 'a sweep of Python starts from snapshots' as_in_sweep $(set_in python3)
check 'and so do its restarts' restarts_from_snapshot
check 'the lines and variables of a failure' tests/scripts/more/languages/state-scripts.sh
check 'the oracle' env PYTHONDONTWRITEBYTECODE=1 TMPDIR="$scratch" tests/tools/oracle/oracle.py "$eddy" python 1..2

[ -x "$build/eddy-symbols" ] || skip_rest "${about}eddy was built without libdw"
check 'Go has source lines' says 1 '<- sends the reply in row|\^ sends the reply in row' \
	"$eddy" sim -w echo --node-count 1 --rate 10 --time-limit 1 --bin tests/programs/source/echo.go -- wrong
finish
