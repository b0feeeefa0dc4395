#!/bin/sh
#
# A workload outside the tree that leaves judging to a model: one register, which
# is key 0 of a node for lin-kv. MISTAKE=NAME makes it misbehave when it is asked
# the question AT. PIDS names a file that gets the ids of its processes.

note() { [ -z "${PIDS:-}" ] || echo "$1" >>"$PIDS"; }

# number KEY: sets $number to the last integer that the question has under this key.
number() {
	number=${question##*\""$1"\":}
	number=${number%%[!0-9]*}
}

answer() {
	case $question in
	'{"ask":"describe"'*)
		printf '{"operations": {"write": {}, "read": %s, "cas": {}}, "model": %s}\n' \
			"$reads" "${MODEL:-\"register\"}"
		;;
	'{"ask":"generate"'*)
		number seed
		coin=$((number % 2))
		number index
		[ $coin -eq 0 ] && echo '{"f": "read"}' || echo "{\"f\": \"write\", \"value\": $number}"
		;;
	'{"ask":"request","f":"write"'*) number value && echo "{\"type\": \"write\", \"key\": 0, \"value\": $number}" ;;
	'{"ask":"request"'*) echo '{"type": "read", "key": 0}' ;;
	'{"ask":"reply"'*'"read_ok"'*) number value && echo "{\"outcome\": \"ok\", \"value\": $number}" ;;
	'{"ask":"reply"'*'"write_ok"'*) echo '{"outcome": "ok"}' ;;
	'{"ask":"reply"'*) echo '{"outcome": "fail", "why": "nothing was written yet"}' ;;
	'{"ask":"final","previous":null}') echo '{"f": "read"}' ;;
	'{"ask":"final"'*) echo null ;;
	'{"ask":"judge"'*) echo '{"verdict": "valid"}' ;;
	esac
}

misbehave() {
	case $MISTAKE in
	exits) echo 'my last words' >&2 && exit 3 ;;
	dies) kill -KILL $$ ;;
	leaves-a-child)
		sleep 1000 &
		note $!
		exit 0
		;;
	hangs) exec sleep 1000 ;;
	closes-stdout) exec sleep 1000 >&- ;;
	floods) exec cat /dev/zero ;;
	floods-lines) exec yes '{"outcome": "ok"}' ;;
	floods-stderr) exec yes 'a line of the log' >&2 ;;
	says) printf '%s\n' "$SAYS" ;;
	has-own-randomness) echo "{\"f\": \"write\", \"value\": $$}" ;;
	counts) echo "{\"outcome\": \"ok\", \"value\": $((count += 1))}" ;;
	needs-writes)
		[ "${question#*'"write"'}" != "$question" ] || exit 3
		echo '{"verdict": "invalid", "kind": "odd", "why": "Somebody wrote."}'
		;;
	wavers) echo "{\"verdict\": \"invalid\", \"kind\": \"odd\", \"why\": \"Reason $((count += 1)).\"}" ;;
	esac
}

reads='{"reply": {"value": "integer"}, "errors": [20], "read_only": true}'
count=0
note $$
while read -r question; do
	case $question in
	"{\"ask\":\"${AT:-}\""*) misbehave ;;
	*) answer ;;
	esac
done
