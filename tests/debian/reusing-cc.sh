#!/bin/sh
#
# Stands in for cc when eddy is built in a fresh system of the same release as this machine. There the compiler is the
# same, and only headers and libraries can be missing. So a source is preprocessed, which finds all its headers, and
# its object is then taken from the finished build in $OBJECTS. All other commands go to the real compiler.

set -u
case " $* " in
*' -c -o build/obj/'*) ;;
*) exec /usr/bin/cc "$@" ;;
esac

flags=''
while [ "$1" != -c ]; do
	[ "$1" = -MMD ] || flags="$flags $1"
	shift
done
object=$3 source=$4
# shellcheck disable=SC2086 # the Makefile's flags have no spaces
/usr/bin/cc $flags -M -MF /dev/null "$source" && cp "$OBJECTS/${object#build/}" "$object"
