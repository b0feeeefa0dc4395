#!/bin/sh
#
# Break stages with a teacher's own programs.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
. tests/programs/class/lib.sh
about="a teacher's programs: "

# programs WRONG RIGHT [FLAG...]: the lab becomes one break stage with these programs.
programs() {
	line="programs $1 $2"
	shift 2
	{
		echo 'week 1 Mysteries'
		stage break 100 "run -w echo --node-count 1 $*" "$line" 'most 1'
	} >"$lab/stages"
}

# tries STATUS PATTERN WORD: a student sends this word to be echoed.
tries() {
	echo "op 1 0 echo \"$3\"" >"$solved/break-1.txt"
	check "$line, $3: $2" says "$1" "$2" "$eddy" lab --in "$solved" --lab "$lab"
}

# The wrong programs echo "two" for "one".
mkdir "$lab/hidden"
cp "$solved/node.py" "$lab/right.py"
echo 'def garble(text): return text.replace("one", "two")' >"$lab/hidden/garbling.py"
sed 's/^import helper/&, garbling/; s/body\["echo"\]/garbling.garble(&)/' "$lab/right.py" >"$lab/hidden/wrong.py"
cat >"$lab/wrong.js" <<'END'
const helper = require("./helper");
helper.run({echo: (src, body) => helper.reply(src, body, {type: "echo_ok", echo: body.echo.replace("one", "two")})});
END
cp tests/programs/labs/*.h "$lab/hidden" && sed 's|"\.\./|"|' tests/programs/labs/echo/node.c >"$lab/hidden/right.c"
cat >"$lab/wrong" <<'END'
#!/usr/bin/env python3
import json, sys
for message in map(json.loads, sys.stdin):
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if "echo" in body:
        reply["echo"] = body["echo"].replace("one", "two")
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
END

programs hidden/wrong.py right.py
tries 0 '^100 of 100' one
tries 1 'the mystery program survives' three
check 'the student can replay that' "$eddy" sim --replay "$solved/eddy-results/scenario" -q
programs right.py hidden/wrong.py
tries 1 'even the correct program' one
programs hidden/wrong.py hidden/right.c
tries 0 '^100 of 100' one
mkdir "$scratch/class" && cp -R "$solved" "$scratch/class/ada"
check 'in a class' says 0 'ada +100/100' "$eddy" lab grade "$scratch/class" --lab "$lab" --confine limits --out "$scratch/marks"
check 'whose reports have no copy of them' test -z "$(find "$scratch/marks" -name 'garbling*')"
if command -v node >/dev/null; then
	programs wrong.js echo
	tries 0 '^100 of 100' one
else
	echo "skipped a teacher's program in JavaScript: no node"
fi

programs wrong echo
tries 254 'nor executable: chmod' one
chmod +x "$lab/wrong"
if can_trace; then
	tries 0 '^100 of 100' one
fi

# A student's folder gets the programs of the stages, and no others.
programs hidden/wrong.py right.py
rm "$lab/wrong"
student=$scratch/student
check 'the teacher hears of sources that are handed out' says 0 'students can read hidden/wrong.py' \
	"$eddy" lab start "$lab" --out "$student"
check 'they lie apart' test -z "$(find "$student" -name .lab -prune -o -name 'wrong*' -print -o -name 'right*' -print)"
check 'without the other sources' test -z "$(find "$student" -name wrong.js)"
echo 'op 1 0 echo "one"' >"$student/break-1.txt"
mv "$lab" "$lab.away"
check 'and run there' says 0 '^100 of 100' "$eddy" lab --in "$student"
mv "$lab.away" "$lab"

# The teacher's mistakes cost no points.
programs missing.py right.py
tries 254 "there is no program 'missing.py'" one
echo 'def' >"$lab/broken.py"
programs broken.py right.py
tries 254 'broken.py does not build' one
echo '1 / 0' >"$lab/broken.py"
programs hidden/wrong.py broken.py
tries 254 'broken.py does not run' one
finish
