#!/bin/sh
#
# A survivor that acknowledges writes to a register must not go on showing the value that it had before.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='overwrites: '
eddy=$(cd "$build/bin" && pwd)/eddy
needs_tracing
has_python 8 || skip_rest "${about}no python3 from 3.8 on"
cd "$scratch" || exit 1

cat >node.py <<'END'
#!/usr/bin/env python3
import json, sys
store = {}
for m in map(json.loads, sys.stdin):
    body = m["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    for op in body.get("txn", []):
        if op[0] == "r":
            op[2] = store.get(op[1])
        elif sys.argv[1] == "overwrites" or op[1] not in store:
            store[op[1]] = op[2]
        reply["txn"] = body["txn"]
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": reply}), flush=True)
END
chmod +x node.py
cat >scenario <<'END'
format 2
run -w txn-rw-register --consistency-models read-uncommitted --node-count 2 --nemesis pause --liveness 10 --core one,survivors
op 0.1 1 txn [[:w 1 1]]
fault 1 pause n0
end 2
conclude
END

survives() { "$eddy" sim scenario --bin ./node.py --minimise=false -- "$1" 2>&1 | tee "$said" | grep_sentences -E "$2" -; }
check 'one that drops them fails' survives drops \
	'missing-at-survivor: (<<survivor-lacks-write key=key 1>>|<<survivor-lacks-overwrite key=key 1>>)'
check 'one that applies them passes that check' survives overwrites 'liveness +valid'
finish
