#!/bin/sh
#
# The sandbox of `eddy lab` keeps nodes, incarnations and seeds apart: with either fork server, and without.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/labs/lib.sh
about='the sandbox: '

bwrap --unshare-all --ro-bind / / --proc /proc unshare --user /usr/bin/python3 -V >/dev/null 2>&1 ||
	skip_rest "$0: no bubblewrap, no nested namespaces, or no python3 of the system"
if "$eddy" --sandbox-server 2>&1 | grep -q 'this build has no server'; then
	server=bwrap piped='status 141'
else
	server=--sandbox-server piped='SIGPIPE|signal 13'
	check 'the server is no command for users' says 1 'use eddy lab' "$eddy" --sandbox-server 1 2
fi

lab=$scratch/lab me=$scratch/me
mkdir "$lab" "$scratch/bin"
printf '%s\n' 'week 1 Neighbours' 'build 100 apart' \
	'run -w echo --node-count 3 --rate 5 --time-limit 3 --nemesis kill --nemesis-interval 1' 'seeds 2' \
	'hint One.' 'hint Two.' 'hint Three.' >"$lab/stages"
"$eddy" lab start "$lab" --out "$me" >/dev/null
mark() { "$eddy" lab --in "$me" --lab "$lab" --confine sandbox --jobs 1 -v; }

cp tests/programs/class/neighbour.py "$me/node.py"
check 'forked nodes find no trace of each other' mark

# Programs in other languages are executed in the forked process. A script stands for them.
cp -R "$me" "$scratch/other" && chmod -R a+rX "$scratch/other"
neighbour() { sed "s/^INIT = .*/INIT = '$1'/" tests/programs/class/neighbour.py; }
execute() {
	printf '#!/bin/sh\n%s\n' "$1" >"$scratch/other/program" && chmod 755 "$scratch/other/program" &&
		"$eddy" sim -q -w echo --node-count 3 --time-limit 3 --nemesis kill --nemesis-interval 1 --minimise-budget 0 \
			--store "$scratch/store" --cooperative --bin workloads/lab-kit/confine.sh -- sandbox "$scratch/other" ./program
}
neighbour $server >"$scratch/other/node.py"
check 'nor do executed ones' execute 'exec python3 -B -S node.py'
check 'the status of an executed node is told' says 255 'status 7' execute 'sleep 600 & exit 7'
check 'and its signal, which eddy itself ignores' says 255 "$piped" execute 'kill -PIPE $$'

# Importing this module would run the student's tests in the server, whose memory all nodes inherit.
printf '%s\n' 'import os, sys' 'if "EDDY_SEED" not in os.environ: sys.early = True' >"$me/test_early.py"
printf '%s\n' 'import sys' 'sys.exit("early: %s" % hasattr(sys, "early"))' 'import unittest.__main__' >"$me/node.py"
check "the server runs no code of the student's" says 1 'early: False' mark
echo 'import os; os.abort()' >"$me/node.py"
check 'a signal ends a node as it does outside' says 1 'SIGABRT|signal 6|[Aa]bort' mark

# This bubblewrap refuses to start the server.
printf '#!/bin/sh\ncase "$*" in *sandbox.py* | *--sandbox-server*) exit 1 ;; esac\nexec "%s" "$@"\n' \
	"$(command -v bwrap)" >"$scratch/bin/bwrap"
chmod +x "$scratch/bin/bwrap" && PATH=$scratch/bin:$PATH
neighbour bwrap | tee "$me/node.py" >"$scratch/other/node.py"
check 'without the server each node has a bubblewrap' mark
check 'an executed one, too' execute 'exec python3 -B -S node.py'
finish
