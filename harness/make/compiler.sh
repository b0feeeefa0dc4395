#!/bin/sh
#
# The build needs GCC 16, or a Clang that knows C23.
#
#	compiler.sh		prints the first such compiler of this machine, or else the one that Debian 12 can install
#	compiler.sh COMMAND...	returns whether this compiler is one

suits() {
	"$@" -std=c23 -E - >/dev/null 2>&1 <<-END
		#if __STDC_VERSION__ < 202311L || (!defined(__clang__) && __GNUC__ < 16)
		#error
		#endif
	END
}

[ $# -eq 0 ] || { suits "$@"; exit; }
for compiler in cc gcc-16 clang; do
	! suits $compiler || { echo $compiler && exit; }
done
echo clang-22
