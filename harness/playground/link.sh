#!/bin/sh
#
# link.sh FOLDER OBJECT... links the objects with the folder's libharness.a and libnodes.a. It writes eddy.wasm, and
# linked.js, which is emscripten's runtime for it.

set -eu
folder=$1
shift
wasm_opt=$(em-config BINARYEN_ROOT)/bin/wasm-opt
export LC_ALL=C

# functions_of ARCHIVE: prints their names, sorted.
functions_of() {
	"$(em-config EMSCRIPTEN_ROOT)/emnm" --defined-only "$1" 2>/dev/null | sed -n 's/^[^ ]* [Tt] //p' | sort -u
}

# The imports of context.c will be gone in the end, but emcc must find something for them.
echo 'mergeInto(LibraryManager.library, {start_unwind: 0, stop_unwind: 0, start_rewind: 0, stop_rewind: 0});' \
	>"$folder/imports.js"

# Above -O1, emcc would minify its JavaScript, with a module that only Debian's own Node.js finds.
emcc -O1 --profiling-funcs --js-library "$folder/imports.js" -Wl,--fatal-warnings \
	-sMODULARIZE -sEXPORT_NAME=startEddy -sENVIRONMENT=worker -sEXPORTED_RUNTIME_METHODS=FS,callMain \
	-sINVOKE_RUN=0 -sEXIT_RUNTIME -sDYNAMIC_EXECUTION=0 -sWASM_BIGINT -sASSERTIONS=0 \
	-sTOTAL_STACK=16MB -sINITIAL_MEMORY=64MB -sALLOW_MEMORY_GROWTH -sMAXIMUM_MEMORY=2GB \
	-o "$folder/linked.js" "$@" "$folder/libharness.a" "$folder/libnodes.a"

# Asyncify makes functions larger and slower (context.c). A task waits only in libnodes.a, so the other library is left
# out. Static functions that share a name have a number after it, and are left out only if no node has that name.
functions_of "$folder/libnodes.a" >"$folder/of-nodes"
functions_of "$folder/libharness.a" | comm -23 - "$folder/of-nodes" >"$folder/of-eddy"
"$wasm_opt" -q --print-function-map "$folder/linked.wasm" | cut -d : -f 2 |
	sort -t . -k 1,1 | join -t . - "$folder/of-eddy" | paste -s -d , - | tr -d '\n' >"$folder/never-waiting"
"$wasm_opt" --strip-dwarf --asyncify --pass-arg=asyncify-ignore-imports \
	--pass-arg="asyncify-removelist@@$folder/never-waiting" -O1 -o "$folder/eddy.wasm" "$folder/linked.wasm"
