#!/bin/sh
#
# Prints the folder of an emscripten that knows C23: the one on the PATH, or the one that `./run.sh --deps playground`
# has installed. It fails if there is none. With --install it first gets one from conda-forge, which needs micromamba.

cached=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy/emscripten

[ "${1:-}" != --install ] || micromamba create -y -q -p "$cached" -c conda-forge emscripten=4.0.9 >&2 || exit
for emcc in "$(command -v emcc)" "$cached/bin/emcc"; do
	if [ -x "$emcc" ] && PATH=${emcc%/*}:$PATH harness/make/compiler.sh "$emcc"; then
		echo "${emcc%/*}"
		exit
	fi
done
exit 1
