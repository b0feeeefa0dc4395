#!/bin/sh
#
# The plain and the checked build of a program in C are made at the same time. Each is made once, and however the
# command ends, no compiler and no file is left.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='both builds: '
eddy=$(cd "$build/bin" && pwd)/eddy
cp nodes/echo.c "$scratch/my.c" && cd "$scratch" && mkdir tmp || exit 1

# The compiler notes its calls. While the file `hold` exists, a call that matches the pattern in it waits.
cat >compiler <<END
#!/bin/sh
echo "\$*" >>'$scratch/calls'
while [ -e '$scratch/hold' ] && echo "\$*" | grep -q -f '$scratch/hold'; do
	echo \$\$ >>'$scratch/held'
	sleep 0.1
done
exec ${CC:-cc} "\$@"
END
chmod +x compiler
export XDG_CACHE_HOME="$scratch/cache" TMPDIR="$scratch/tmp" CC="$scratch/compiler"
checked='-DCHECKED_CALLER.* -c '

run() { rm -f calls && "$eddy" "$1" echo "$2" --node-count 1 --time-limit 1 --store store; }
called() { [ "$(grep -c -e "$2" calls)" -eq "$1" ] || { cut -c 1-300 calls && return 1; }; }
is_tidy() { [ -z "$(ls -A tmp)" ] || { ls -R tmp && return 1; }; }

# eventually COMMAND...: gives it a minute.
eventually() {
	for _ in $(seq 600); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.1
	done
	"$@"
}

# ---- once -------------------------------------------------------------------------

check 'a linked node' says 0 'the run was checked for memory errors' run sim my.c
check 'has its headers scanned once' called 1 '-MG'
check 'and is compiled once for each build' called 2 ' -c '
check 'without the folders of the algorithms' called 0 'nodes/consensus.* -c '
check 'its struct program is found without the preprocessor' called 0 ' -E '
check 'real time' says 0 'the run was checked for memory errors' run test my.c
check 'has the same two compilations' called 2 ' -c '
echo 'int total;' | cat my.c - >global.c
check 'a node that needs processes' says 0 'the run was checked for memory errors' run sim global.c
check 'keeps its checked build when eddy starts again' called 1 "$checked"
check 'without the checks' says 0 '^Valid' env EDDY_CHECKED=off sh -c "rm calls && '$eddy' sim echo my.c"
check 'there is no second build' called 0 "$checked"

echo '#include <raft.h>' | cat - my.c >algorithm.c
check "an algorithm's header is found by both" says 0 'the run was checked for memory errors' run sim algorithm.c
printf '#define ANOTHER(name) const struct program name = {}\nANOTHER(second);\n' | cat my.c - >two.c
check 'a second program that a macro defines is noticed' says 255 'several programs: echo_program second' run sim two.c

mkdir -p common/checked && echo '#error' | tee common/checked/checked.h >common/checked/checked_main.h
check "headers with the names of eddy's own are ignored" says 0 'the run was checked for memory errors' run sim my.c
check 'so no check is lost' lacks 'checked without'
rm -r common

# ---- at the same time -------------------------------------------------------------

# overlaps: the plain build is linked while the checked one is still held in its compiler.
overlaps() {
	echo "$checked" >hold
	run sim my.c >output 2>&1 &
	eventually grep -q 'libeddy\.a' calls
	has_linked=$?
	rm hold
	wait $! && [ $has_linked -eq 0 ] && grep -q 'the run was checked' output
}

rm calls
check 'the plain build does not wait for the checked one' overlaps
check 'no file is left' is_tidy

# ---- early ends -------------------------------------------------------------------

none_is_held() { ! sort -u held | xargs -n 1 ps -o stat= -p | grep -v '^Z'; }

# ends_by SIGNAL STATUS PATTERN: sends it to eddy while the compilers that match are held.
ends_by() {
	echo "$3" >hold && rm -f held
	"$eddy" sim echo my.c >output 2>&1 &
	eventually test -s held && kill "-$1" $!
	wait $!
	[ $? -eq "$2" ] && eventually none_is_held
	has_ended=$?
	rm hold
	return $has_ended
}

echo "$checked" >hold
echo 'int broken(void) { return missing; }' | cat my.c - >broken.c
check 'an error in the source ends the checked build, too' says 255 'does not compile' run sim broken.c
check 'and is the only complaint' lacks 'not checked'
rm hold
check 'a signal while both are compiled' ends_by TERM 143 ' -c '
check 'a signal while eddy waits for the checked build' ends_by TERM 143 "$checked"
check 'still no file is left' is_tidy
check 'nor does a compiler outlive a killed eddy' ends_by KILL 137 "$checked"
finish
