#!/bin/sh
# build.sh SOURCE PROGRAM [FLAG]. The helper of C is eddy's library for nodes. The flag is one of `eddy build`.
[ ! -e helper.h ] || export CFLAGS="-include helper.h ${CFLAGS:-}"
source=$1 program=$2 flag=${3:-}

# is_part FILE: it is no program by itself, and no file includes it. One that does not compile is to show its errors.
is_part() {
	! grep -s '^[[:space:]]*#[[:space:]]*include' ./*.c ./*.h | grep -q -F "\"$1\"" || return
	case $("$EDDY" build -o "$program" "./$1" 2>&1) in
	*'must define main()'*) ;;
	*'does not compile'*) ! grep -q 'struct program' "./$1" ;;
	*) false ;;
	esac
}

# builds_alone: it links, and no other file seems to define a function that it has taken from eddy's library.
builds_alone() {
	"$EDDY" build --imports -o "$program" "$source" 2>/dev/null &&
		! grep -q -E --exclude="$source" -e "$(sed 's/.*/^([[:alpha:]_].*[ *])?&[(]/' "$program.imports")" ./*.c
}

# A source that builds alone needs no other file, and those may be drafts. One that defines a program is no part.
set --
others=$(grep -L '^const struct program ' ./*.c)
if [ -n "$others" ] && [ "$others" != "./$source" ] && ! builds_alone; then
	for file in *.c; do
		[ "$file" = "$source" ] || grep -q '^const struct program ' "./$file" || ! is_part "$file" || set -- "$@" "./$file"
	done
fi
rm -f "$program" "$program.imports"
"$EDDY" build "${flag:---imports}" -o "$program" "$source" "$@" || exit
[ -z "$flag" ] || exit 0

needed=$(nm -u "$program" 2>/dev/null)

# warn REMEDY FUNCTION...: names the first call of each function that the source takes from the system.
warn() {
	remedy=$1
	shift
	for name in $(echo "$needed" | sed 's/.* //; s/^_//; s/@.*//' | grep -x -F "$(printf '%s\n' "$@")"); do
		sed 's,/[*/].*,,; s,^[[:space:]]*\* .*,,; s,"[^"]*",,g' "$source" | grep -n -E "(^|[^[:alnum:]_])$name *\(" |
			sed "s|:.*|: $name is not simulated. Use $remedy.|; s|^|Warning: $source:|; q"
	done
}

warn 'node_after or node_every' alarm fork nanosleep pthread_create setitimer sleep thrd_create thrd_sleep timer_create \
	usleep
warn 'node_now_ms or node_wall_ms' clock clock_gettime gettimeofday time timespec_get
