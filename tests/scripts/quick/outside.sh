#!/bin/sh
#
# Workloads outside the tree, without Python: one in sh that names a model, and
# each way in which a workload can fail. tests/scripts/more/core/outside.sh has the rest.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/vtime/lib.sh
. tests/programs/outside/lib.sh
about='outside: '

# ---- a workload that works ----------------------------------------------------

check 'a right node is valid' says 0 '^hash ' register --store store
hash=$(grep '^hash ' "$said")
check 'the same seed gives the same run' says 0 "$hash" register
check 'each client does the final operation' test "$(grep -c ':ok.*:final? true' store/register/latest/history.edn)" = 2
check 'a stale read does not fit the model' says 1 '<<outside-model model=register>>' \
	register --node broken:lin-kv-stale --concurrency 4n --rate 100 --latency 50 --store store
check 'eddy why tells it again' says 0 '<<outside-model model=register>>' "$eddy" why
check 'eddy check finds it again' says 1 'eddy/workload "./register"' "$eddy" check -w ./register store/latest

# ---- one that cannot be loaded --------------------------------------------------

mkdir empty plain two
cp register/workload.sh plain && chmod -x plain/workload.sh
cp register/workload.sh two && cp register/workload.sh two/workload
check 'no slash' says 254 'as in ./empty' register -w empty
check 'no folder' says 254 'the workload ./missing cannot be opened' register -w ./missing
check 'no program' says 254 'the workload ./empty has no program' register -w ./empty
check 'not executable' says 254 'chmod \+x ./plain/workload.sh' register -w ./plain
check 'two programs' says 254 'has two programs' register -w ./two
printf '#!/no/such/python\n' >two/workload && rm two/workload.sh
check 'no interpreter' says 254 'the workload ./two does not run.* wants /no/such/python' register -w ./two
check 'an unknown model' blames 254 'no model and no workload "stack"' MODEL='"stack"'
check 'a model of other operations' blames 254 'mutex has no operation "write"' MODEL='"mutex"'
check 'an unknown key' blames 254 'has the key "operation"' AT=describe SAYS='{"operation": {}}'
check 'an unknown operation' blames 254 'has no operation "pop"' AT=generate SAYS='{"f": "pop"}'
check 'randomness of its own' blames 254 'not deterministic' AT=generate MISTAKE=has-own-randomness

# ---- one that fails during a run ---------------------------------------------------

check 'it exits' blames 255 'exited with status 3' AT=reply MISTAKE=exits
check 'its last words are shown' grep -q 'my last words' "$said"
check 'it dies' blames 255 'killed by signal 9' AT=reply MISTAKE=dies
check 'it exits, and its child keeps the pipes' blames 255 'exited with status 0' AT=reply MISTAKE=leaves-a-child
check 'it prints garbage' blames 255 "answered 'Hello!': it is not JSON" AT=reply SAYS='Hello!'
check 'it never ends a line' blames 255 'without a newline' AT=reply MISTAKE=floods
check 'it prints lines without end' blames 255 'more than one line' AT=reply MISTAKE=floods-lines
check 'it floods stderr' blames 255 'MiB to stderr' AT=reply MISTAKE=floods-stderr
check 'its judge exits' blames 255 'asked \{"ask":"judge".*exited with status 3' MODEL=null AT=judge MISTAKE=exits
check 'its judge says no verdict' blames 255 '"verdict" is "valid"' MODEL=null AT=judge SAYS=true
check 'its judge wavers' blames 255 'not deterministic' MODEL=null AT=judge MISTAKE=wavers
check 'no process is left' eventually all_have_ended
finish
