#!/bin/sh
#
# toolchain.sh CC SANITIZERS CFLAGS LIBS ALGORITHMS prints toolchain.h. With it, harness/cluster/compile/c_object.c
# compiles a node from outside this tree in the way that eddy itself was compiled.

set -eu

# define NAME TEXT: prints a macro that has the text as a C string.
define() { printf '#define TOOLCHAIN_%s "%s"\n' "$1" "$(printf '%s\n' "$2" | sed 's/[\\"]/\\&/g')"; }

define CC "$1"
define SANITIZERS "$2"
define CFLAGS "$3"
define LIBS "$4"
define ALGORITHMS "$5"
