#!/bin/sh
#
# The commands that authors give `eddy glomers` either run, or get the command that does. None fails a right program.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='launchers: '
root=$PWD eddy=$(cd "$build/bin" && pwd)/eddy
has_python 10 || skip_rest "${about}no python3 from 3.10 on"
cd "$scratch" || exit 1

glomers() { "$eddy" glomers 1 "$@" --search 0; }

# These stand in for the real tools. This java wants its jar or its class path, wherever it is started.
mkdir -p tools classes src/bin several/a several/b maven
cat >tools/java <<END
#!/bin/sh
[ "\${2##*/}" != library.jar ] || { echo "no main manifest attribute, in \$2" >&2 && exit 1; }
{ [ "\$1" = -jar ] && [ -f "\$2" ]; } || { [ -f "\${2%%:*}/\$3.class" ] && ls \${2#*:} >&2; } || exit 1
exec '${eddy%/*}/echo'
END
cp tools/java tools/go && cp tools/java tools/cargo && chmod +x tools/*
PATH=$scratch/tools:$PATH
cat "$root/workloads/echo/example.py" >node.py
touch node.jar library.jar classes/Main.class src/bin/echo.rs several/a/main.go several/b/Cargo.toml maven/pom.xml data

check 'a flag of an interpreter' says 0 PASSED glomers python3 -u node.py
check 'a script that is not executable' says 0 PASSED glomers node.py
check 'java -jar' says 0 PASSED glomers java -jar node.jar
check 'a jar alone' says 0 PASSED glomers node.jar
check 'a class path' says 0 PASSED glomers java -cp classes Main
check 'one with several items' says 0 PASSED glomers java -cp 'classes:maven/*' Main
check 'a mistyped flag of eddy is still refused' says 254 'serach' glomers python3 node.py --serach 0

check 'go run' says 254 'glomers 1 \./several/a$' glomers go run ./several/a
check 'cargo run' says 254 'glomers 1 src/bin/echo\.rs$' glomers cargo run --release --bin echo
check 'a folder without a program' says 254 'several/ is a folder' glomers several/
check 'a project that eddy cannot build' says 254 'mvn -f maven package' glomers maven

check 'a launcher that finds no program' says 1 'NO VERDICT' glomers java Main --junit junit
check 'is an error for JUnit' has_line '<error' junit
check 'a jar without a main class' says 1 'NO VERDICT' glomers library.jar
check 'a file that cannot be started' says 1 'NO VERDICT' glomers ./data
cat >huge.py <<'END'
import json, sys
answers = {"send": {"offset": 2**70}, "poll": {"msgs": {}}, "list_committed_offsets": {"offsets": {}}}
for m in map(json.loads, sys.stdin):
    kind = m["body"]["type"]
    body = {"type": kind + "_ok", "in_reply_to": m["body"]["msg_id"], **answers.get(kind, {})}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
END
check 'a history that the checker cannot judge' says 1 'NO VERDICT' "$eddy" glomers 5a huge.py --search 0
echo 'raise SystemExit(3)' >exits.py
check "the author's own crash still fails" says 1 FAILED glomers python3 exits.py
finish
