#!/bin/sh
#
# The first hour on a Mac. On Linux it takes stand-ins: the portable code, clang, no objcopy, Apple's flags for strip,
# and jansson in a folder with its version, as Homebrew has it. Only the build may use libbsd, for what glibc lacks.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/first-hour/hour.sh
about='like a Mac: '
cellar=$scratch/Cellar

stand_in() { printf '#!/bin/sh\n%s\n' "$2" >"$scratch/tools/$1" && chmod +x "$scratch/tools/$1"; }

# brew_jansson VERSION: replaces the folder of jansson.
brew_jansson() {
	rm -rf "$cellar" && mkdir -p "$cellar/$1/include" "$cellar/$1/lib" && cp /usr/include/jansson*.h "$cellar/$1/include" &&
		printf '%s\n' 'Name: jansson' 'Description: JSON' "Version: $1" "Cflags: -I$cellar/$1/include" \
			"Libs: -L$cellar/$1/lib -ljansson" >"$scratch/pkgconfig/jansson.pc"
}

# shellcheck disable=SC2016 # for the stand-ins
imitate() {
	mkdir "$scratch/tools" "$scratch/pkgconfig" "$scratch/system"
	echo '#error "the system has no jansson"' >"$scratch/system/jansson.h"
	stand_in cc "exec clang-22 \"\$@\" -Qunused-arguments -isystem $scratch/system"
	stand_in objcopy 'exit 127'
	stand_in strip 'for flag; do [ "$flag" != -R ] || exit 1; done'
	brew_jansson 2.14
	export PATH="$scratch/tools:$PATH" PKG_CONFIG_PATH="$scratch/pkgconfig" PORTABLE=yes CFLAGS='-O0 -g' STATIC=no
	export OBJCOPY=no-objcopy
	build=$scratch/build
}

if [ "$(uname)" = Linux ]; then
	./run.sh --deps clang >/dev/null 2>&1 || skip_rest "${about}no clang-22"
	imitate
fi
check './run.sh' env BUILD="$build" ./run.sh echo --time-limit 1 --store "$scratch/store"
check 'make install' install_eddy
[ $failed -eq 0 ] || { finish; exit; }
unset CFLAGS PORTABLE STATIC OBJCOPY
[ "$(uname)" != Linux ] || { brew_jansson 2.15 && export PKG_CONFIG_LIBDIR="$scratch/pkgconfig"; }
mkdir "$scratch/tmp"
export PATH="$prefix/bin:$PATH" TMPDIR="$scratch/tmp" XDG_CACHE_HOME="$scratch/cache"
first_hour "$scratch/work"

cat >freed.c <<'END'
#include <jansson.h>
#include <stdio.h>
int main(void) {
	json_t *line = json_loadf(stdin, JSON_DISABLE_EOF_CHECK, NULL);
	json_decref(line);
	json_incref(line);
	json_decref(line);
}
END
check 'a program with its own main() finds jansson' eddy build freed.c

builds_own_runtime() {
	cp "$project_root/nodes/echo.c" "$project_root/docs/tutorial/steps/8.10/node.h" . &&
		sed -n "/^    echo 'cc /,/>build\$/p" "$project_root/docs/tutorial/8-runtime.md" | sh && sh build echo &&
		eddy test echo ./echo --node-count 1 --time-limit 1
}
mkdir chapter-8 && cd chapter-8 || exit 1
check 'the runtime of chapter 8 builds, and passes in real time' builds_own_runtime
check 'no simulator stays behind' expect 1 sh -c "ls '$TMPDIR' | grep eddy-build"
finish
