# shellcheck shell=sh disable=SC2154,SC2034 # tests/scripts/lib.sh sets variables, and the tests use these
#
# What the tests of classes share: a tiny lab in $lab, its untouched folder in $started, and its solution in $solved.

command -v bsdtar >/dev/null || skip_rest "$0: no bsdtar"
# The system's Python starts sooner than that of a version manager.
! /usr/bin/python3 -c 'import sys; sys.exit(sys.version_info < (3, 9))' 2>/dev/null || PATH=/usr/local/bin:/usr/bin:$PATH

# stage KIND POINTS LINE...: prints a stage.
stage() {
	echo "$1 $2 the $1 stage"
	shift 2
	printf '\t%s\n' "$@" 'hint One.' 'hint Two.' 'hint Three.'
}

lab=$scratch/tiny started=$scratch/started solved=$scratch/solved
mkdir "$lab"
{
	echo 'week 1 Tiny'
	stage build 60 'run -w echo --node-count 1 --rate 5 --time-limit 1 --availability total'
	stage break 40 'run -w broadcast --node-count 2 --nemesis partition' 'programs broken:broadcast-once broadcast' 'most 3'
} >"$lab/stages"
echo '# Write your scenario here.' >"$lab/break-2.txt"
"$eddy" lab start "$lab" --out "$started" >/dev/null
cp -R "$started" "$solved"
printf '%s\n' 'import helper' \
	'helper.run({"echo": lambda src, body: helper.reply(src, body, {"type": "echo_ok", "echo": body["echo"]})})' \
	>"$solved/node.py"
printf '%s\n' 'fault 0 start partition - {"n1" ["n0"]}' 'op 1 0 broadcast 7' >"$solved/break-2.txt"
