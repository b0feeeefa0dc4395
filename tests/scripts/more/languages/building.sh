#!/bin/sh
#
# --bin and `eddy glomers` with source in C, Go and Rust, and the source lines in the report of a data race.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='building: '
./run.sh --deps languages >/dev/null 2>&1
. tests/programs/vtime/lib.sh
needs_tracing
root=$PWD
export XDG_CACHE_HOME="$scratch/cache"
mkdir "$scratch/it's here" "$scratch/tools" && cd "$scratch/it's here" || exit 1

ids() { "$eddy" sim -w unique-ids --node-count 2 --time-limit 2 --turn-limit 600 "$@"; }
inside() (cd "$1" && shift && "$@")
programs() { find "$XDG_CACHE_HOME" -path '*-plain/node-*' -type f | sort; }
forget() { rm -rf "$XDG_CACHE_HOME"; }
without_tools() { env PATH=/nowhere "$eddy" sim --bin "$1"; }

# ---- C, and what all languages share ------------------------------------------

{ echo '/* This has no main(). */' && cat "$root/nodes/unique-ids.c"; } >unique-ids.c
cat >own-main.c <<'END'
#include <jansson.h>
#define STEP 1
int main(void) {
	json_t *m;
	for (int id = 0; (m = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL)) != NULL; id += STEP) {
		const char *src, *dest, *type;
		int number;
		json_unpack(m, "{ss ss s{ss si}}", "src", &src, "dest", &dest, "body", "type", &type, "msg_id", &number);
		puts(json_dumps(json_pack("{ss ss s{ss+ si s[si]}}", "src", dest, "dest", src, "body", "type", type, "_ok",
		    "in_reply_to", number, "id", dest, id), 0));
		fflush(stdout);
	}
}
END
sed 's/STEP 1/STEP 0/' own-main.c >wrong.c
echo 'int main(void) { mistake }' >bad.c
printf '#!/bin/sh\necho "$*" >>"%s"\nexec cc "$@"\n' "$scratch/calls" >"$scratch/tools/logging-cc"
printf '#!/bin/sh\nexec "%s"\n' "$build_path/bin/unique-ids" >script.c
chmod +x "$scratch/tools/logging-cc" script.c

same_path_again() { before=$(programs) && forget && ids "$@" && [ "$(programs)" = "$before" ]; }

# builds_once STATUS ARGUMENT...: the plain build, the checked one, and at most one for Valgrind.
builds_once() {
	forget && : >"$scratch/calls"
	ending=$1 && shift
	expect "$ending" env CC="$scratch/tools/logging-cc" "$eddy" "$@" &&
		[ "$(grep -v -e -fsanitize -e -gdwarf-4 "$scratch/calls" | grep -c -e ' -c ')" = 1 ] &&
		[ "$(grep -c -e '-gdwarf-4.* -c ' "$scratch/calls")" -le 1 ] &&
		[ "$(grep -c -e '-fsanitize.* -c ' "$scratch/calls")" = 1 ]
}

# A second eddy builds the edited source while the first one sweeps.
keeps_its_program() {
	forget && cp own-main.c edited.c || return
	"$eddy" sim -w unique-ids --bin edited.c --jobs 1 --seeds 1..1000000 --time-budget 600 >/dev/null &
	eventually has_program && cp wrong.c edited.c && expect 1 ids -q --bin edited.c && [ "$(programs | wc -l)" -eq 2 ]
	outcome=$?
	kill $! && wait
	return $outcome
}
has_program() { programs | grep -q .; }

check 'a node on the runtime repeats' repeats 2 -w unique-ids --bin unique-ids.c
check 'and keeps its path' same_path_again --bin unique-ids.c
check 'a file with main(), in real time' "$eddy" test -w unique-ids --time-limit 1 --bin own-main.c
check 'one build for a swarm that fails' builds_once 1 sim -w unique-ids --bin wrong.c --swarm --seeds 1..9 --scenario run
check 'its scenario names the source' has_line '^run .* --bin wrong.c ' run
check 'it replays' expect 1 "$eddy" sim --replay run
cp own-main.c wrong.c
check 'and passes after an edit' "$eddy" sim --replay run
sed 's/STEP 1/STEP 0/' own-main.c >wrong.c
check 'one build for a challenge' builds_once 1 glomers 2 wrong.c
check 'a running eddy keeps its program' keeps_its_program
check 'which a later one removes' test "$(ids -q --bin edited.c >/dev/null 2>&1; programs | wc -l)" -eq 1
check 'an executable file runs as it is' says 0 'not built' ids --bin script.c
check 'an error in C' says 255 'bad.c:1:.*error' ids --bin bad.c
check 'no C compiler' says 255 'needs a C compiler' without_tools own-main.c
check 'no race detector' says 0 'race-detector has no effect' ids --bin own-main.c --race-detector

# ---- the files that a report of a race names ----------------------------------

cat >reporter <<'END'
#!/bin/sh
read -r _
{
	printf 'WARNING: DATA RACE\nWrite by 1:\n'
	for _ in $(seq 30); do printf '  reflect.f()\n      /go/src/reflect/f.go:1\n'; done
	printf '\nPrevious read by 2:\n  #0 get %s:1 (node+0x1)\n==================\n' "$1"
} >&2
echo done
while read -r _; do echo done; done
END
chmod +x reporter && echo 'the first line' | tee named.txt >named.go && mkfifo pipe.go
unread() { says 255 '#0 get  /' ids --bin ./reporter "$@" && lacks 'the first line'; }

check 'a source line behind a deep stack' says 255 'the first line' ids --bin ./reporter -- "$PWD/named.go"
check 'none for a cooperative node' unread --cooperative -- "$PWD/named.go"
check 'none of a file that is no source' unread -- "$PWD/named.txt"
check 'or of a pipe' unread -- "$PWD/pipe.go"

# ---- Go -----------------------------------------------------------------------

# The function would be inlined, and so have no symbol.
is_debuggable() {
	forget && GOFLAGS=-trimpath ids --bin ./module -- right && go tool nm "$(programs)" | grep node/small.One &&
		grep -q -F "$(pwd -P)/module/small/small.go" "$(programs)"
}

shows_both_accesses() { says "$@" && [ "$(grep -c -E '^  \| +(count\+\+|return count)' "$said")" = 2 ]; }

if has go; then
	mkdir -p 1 module/cmd/a module/small
	tee 1/ids.go <"$root/tests/programs/races/ids.go" >module/cmd/a/ids.go
	printf 'module node\n\ngo 1.18\n' >module/go.mod
	printf 'package small\nfunc One() int { return 1 }\n' >module/small/small.go
	printf 'package main\nimport "node/small"\nfunc init() { count = small.One() }\n' >module/cmd/a/more.go
	check 'a Go folder without go.mod repeats' inside 1 repeats 2 -w unique-ids --bin . -- right
	check 'a Go file' ids --bin 1/ids.go -- right
	check 'nothing is left in the folder' test "$(ls -A 1)" = ids.go
	check "a module's only program, for a debugger" is_debuggable
	cp -R module/cmd/a module/cmd/b
	check 'several programs' says 254 'module/cmd/b' ids --bin ./module
	check 'one of them' ids --bin module/cmd/b/ -- right
	check 'a library' says 254 'not main' ids --bin module/small
	check 'an error in Go' says 255 'more.go:3.*count' "$eddy" glomers 1 module/cmd/a/more.go
	check 'no Go' says 255 'needs Go' without_tools 1

	# This one echoes, and counts without a lock.
	sed 's/^\tif m.Body\["type"\] == "generate" {/\tif m.Body["echo"] != nil { next("")/
		s/body\["id"\] = .*/body["echo"] = m.Body["echo"]/' "$root/tests/programs/races/ids.go" >1/ids.go
	check 'a further test finds a race' shows_both_accesses 0 'race detector: run . fails' \
		"$eddy" glomers 1 1 --search 600 -- bare
	check 'its command repeats it' shows_both_accesses 255 'data race' sh -c "$("$eddy" why | sed -n 's/^Replay  *//p')"
	check 'it is skipped without a C compiler' says 0 'race detector: skipped' \
		env CC=no-such-compiler CGO_ENABLED=0 "$eddy" glomers 1 1 --search 1 -- right

	# The folder 3a does not compile, and 1 is right.
	mkdir 3a && echo mistake >3a/main.go
	check 'a challenge is no folder' says 1 '^Challenge 3a .*FAILED' "$eddy" glomers 3a ./1 --search 0 -- right
	check 'nor is the value of a flag, or an argument of the program' says 0 '^Challenge 1 .*PASSED' \
		"$eddy" glomers --jobs 1 1 --search 0 1 right 3a
	check 'a path is no challenge' says 255 '3a/ does not compile' "$eddy" glomers 3a/
	check 'nor is a word behind --stage' says 255 '3a does not compile' "$eddy" glomers --stage 1 3a
fi

# ---- Rust ---------------------------------------------------------------------

if has cargo; then
	forget
	mkdir -p crate/src/bin && cp "$root/tests/programs/races/ids.rs" crate/src/main.rs
	printf '[package]\nname = "ids"\nversion = "0.1.0"\nedition = "2021"\n[profile.dev]\ndebug = 0\n' >crate/Cargo.toml
	check 'a Cargo project repeats' repeats 2 -w unique-ids --bin crate -- right
	check 'it has debug information' grep -q -F src/main.rs/@/ "$(programs)"
	check 'and no folder target' test ! -e crate/target
	printf 'fn idle() {}\nfn unused() {}\n' >>crate/src/main.rs
	check 'new warnings are shown' says 0 '^warning: function .*idle' ids --bin crate -- right
	check 'and then counted' says 0 '^eddy: crate still has 2 warnings' ids --bin crate -- right
	check 'but not repeated' lacks idle
	slow_after() { EDDY_SLOW_AFTER=$1 ids --bin crate -- right; }
	is_unadvised() { says 0 '^Valid' slow_after "$1" && lacks opt-level; }
	check 'without dependencies a slow run gets no advice' is_unadvised 0
	mkdir -p library/src && : >library/src/lib.rs
	printf '[package]\nname = "library"\nversion = "0.1.0"\nedition = "2021"\n' >library/Cargo.toml
	printf '[dependencies]\nlibrary = { path = "../library" }\n' >>crate/Cargo.toml
	check 'with one, a quick run gets none' is_unadvised 1000000
	check 'but a slow one does' says 0 'dependencies are not optimised' slow_after 0
	tail -n 2 "$said" >>crate/Cargo.toml
	check 'until the user follows it' is_unadvised 0
	sed -i 's/^debug = 0$/opt-level = 1/' crate/Cargo.toml
	echo 'fn main() { assert_eq!(std::env::var("OPT_LEVEL").unwrap(), "1") }' >crate/build.rs
	check "the project's own level is respected" ids --bin crate -- right
	echo 'fn main() { mistake }' >crate/src/bin/bad.rs
	check 'several binaries' says 254 'crate/src/bin/bad.rs' ids --bin crate
	check 'one of them' ids --bin crate/src/main.rs -- right
	check 'an error in Rust' says 255 'bad.rs:1' ids --bin crate/src/bin/bad.rs
	check 'no Cargo' says 255 'needs Cargo' without_tools crate
fi
finish
