#!/bin/sh
#
# config.sh FOLDER prepares a folder for the build of WebAssembly, and prints what playground.mk must know of it.

set -eu
folder=$1
emscripten=$(harness/make/emscripten.sh)

harness/make/library_sources.sh "$folder/libraries" jansson zlib >&2

# emscripten has no queue(3). That of libbsd is only macros, and fits any processor.
bsd=$(pkg-config --variable=includedir libbsd)/bsd
mkdir -p "$folder/include/sys" "$folder/include/bsd/sys"
cp "$bsd/sys/queue.h" "$folder/include/sys"
cp "$bsd/sys/cdefs.h" "$folder/include/bsd/sys"

PATH=$emscripten:$PATH
echo "emscripten := $emscripten"
# emcc needs about as long to start as its clang needs for a file. So the build calls that clang itself.
version=$(em-config CLANG_ADD_VERSION | sed -n 's/^[0-9]/-&/p')
echo "wasm_cc := $(em-config LLVM_ROOT)/clang$version $(emcc --cflags)"
echo wasm_libraries := "$folder"/libraries/*/*.c
