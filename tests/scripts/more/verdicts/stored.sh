#!/bin/sh
#
# `eddy check` gives a stored run the verdict that the run had, also where its history does not show why. A store
# without its facts gets that verdict, or none.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='stored runs: '
eddy=$(cd "$build/bin" && pwd)/eddy
cd "$scratch" || exit 1

run() {
	rm -rf s
	"$eddy" sim -q --minimise=false --store s "$@"
}
# shellcheck disable=SC2120 # optional
again() { "$eddy" check -q "$@" s/latest; }

is_same_or_none() {
	again
	status=$?
	[ "$status" = "$1" ] || [ "$status" = 2 ]
}

# agrees STATUS FLAGS...: the run and each check of its store end with this status.
agrees() {
	wanted=$1
	shift
	for how in --results-only=false --results-only; do
		expect "$wanted" run "$how" "$@" && expect "$wanted" again && expect "$wanted" "$eddy" analyze s/latest &&
			rm s/latest/facts.edn && is_same_or_none "$wanted" || return 1
	done
}

weak='txn-rw-register-hat --node-count 3 --concurrency 2n --rate 40 --time-limit 2 --latency 100'
# shellcheck disable=SC2086 # several words
{
	check 'a weak consistency model' agrees 0 $weak
	check 'which an older store of results does not name' says 2 'its flags, which its folder lacks' again
	run --results-only $weak >/dev/null
	check "the user's model replaces the run's" expect 1 again -c serializable
}
check 'a missed availability' agrees 1 lin-kv-proxy --rate 30 --time-limit 2 --availability total
check 'members that cannot change' agrees 1 lin-kv-proxy --node-count 3 --rate 30 --time-limit 8 --nemesis membership
check 'no member to remove' agrees 2 lin-kv --node-count 1 --rate 30 --time-limit 5 --nemesis membership
check 'a missed budget' agrees 1 broadcast --node-count 3 --time-limit 2 --budgets 'servers.msgs-per-op<=0'
check 'a run that was cut short' agrees 2 broadcast --node-count 3 --rate 50 --time-limit 5 --message-limit 300
run broadcast --node-count 3 --rate 50 --time-limit 5 --message-limit 300 >/dev/null
check 'keeps its reason' says_text 2 --message-limit again
check 'a run that is too short' agrees 2 lin-kv --node-count 3 --rate 2 --time-limit 1
check "the same in Maelstrom's way" agrees 1 lin-kv --node-count 3 --rate 2 --time-limit 1 --as-maelstrom
check 'an anomaly' agrees 1 broadcast broken:broadcast-once --node-count 3 --rate 20 --time-limit 5 --nemesis partition

run echo --node-count 1 --time-limit 2 >/dev/null
sed '/:type :ok/s/Please echo/Please forget/' s/latest/history.edn >changed && mv changed s/latest/history.edn
check 'a changed history is checked again' says 1 'the run itself was valid' again

run lin-kv --node-count 1 --rate 30 --time-limit 5 --nemesis membership >/dev/null
cp s/latest/facts.edn whole
for damage in 's/:untested/:of-a-later-release/' 's/:untested/:no-reply/' 's/:nodes \[/:nodes [1 /' '/:facts/,/}/d'; do
	sed "$damage" whole >s/latest/facts.edn
	check "damaged facts give no verdict: $damage" says 2 'which its folder lacks' again
done

has python3 || finish
needs_tracing
cat >surplus.py <<'END'
#!/usr/bin/env python3
import json, sys
for count, line in enumerate(sys.stdin):
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"]}
    if count > 0:
        body["echo"] = m["body"]["echo"]
    if count == 3:
        body["surplus"] = 1
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
END
chmod +x surplus.py
check 'a protocol error' agrees 1 echo ./surplus.py --node-count 1 --time-limit 2
check "which Maelstrom's way excuses" agrees 0 echo ./surplus.py --node-count 1 --time-limit 2 --as-maelstrom
run echo ./surplus.py --node-count 1 --time-limit 2 --as-maelstrom >/dev/null 2>&1
check 'but not --strict' expect 1 again --strict
check 'a storm' agrees 1 -w broadcast --bin "$project_root/tests/programs/storms/node.py" --rate 10 --time-limit 5 \
	--node-count 2 -- ack-ack
finish
