#!/bin/sh
#
# Builds the playground, and compares its WebAssembly with the native eddy (wasm.py). SEEDS=n for so many runs of each
# node. BUILT: another build directory, whose playground is compared as it is.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/emscripten.sh
about='wasm: '

built=${BUILT:-$build}

compare() { tests/scripts/more/pages/wasm.py "$built" "$scratch" "$1"; }

# on_system RELEASE [TOOL]: asks for the playground's packages where there are none, and os-release(5) has these lines.
# The system may have a further tool, which fails.
on_system() {
	mocks=$(mktemp -d "$scratch/bin.XXXXXX")
	for tool in dirname env grep readlink uname; do ln -s "$(command -v $tool)" "$mocks"; done
	printf '#!/bin/sh\necho %s\n' "'$1'" >"$mocks/cat"
	printf '#!/bin/sh\necho 0\n' >"$mocks/id"
	printf '#!/bin/sh\necho "mock: $*" >&2\n' >"$mocks/apt-get"
	chmod +x "$mocks/cat" "$mocks/id" "$mocks/apt-get"
	[ -z "${2:-}" ] || { printf '#!/bin/sh\necho "%s: $*" >&2; exit 1\n' "$2" >"$mocks/$2" && chmod +x "$mocks/$2"; }
	XDG_CACHE_HOME=$mocks PATH=$mocks /bin/sh run.sh --deps playground
}

installs_nothing() { says 1 'needs an emscripten that knows C23' on_system "$@" && lacks mock:; }

# The native eddy of this check prints another hash.
refuses_other_hash() {
	mkdir "$scratch/wasm" && cp "$built/wasm/eddy.wasm" "$built/wasm/worker.js" "$scratch/wasm"
	printf '#!/bin/sh\n"%s" "$@" | sed "s/^hash /&0/"\n' "$built/bin/eddy" >"$scratch/eddy" && chmod +x "$scratch/eddy"
	says 1 'has the hash [0-9a-f]{16} in WebAssembly, but' harness/playground/same_hash.sh "$scratch/wasm" "$scratch/eddy"
}

check 'Ubuntu gets no emscripten' installs_nothing 'ID=ubuntu
ID_LIKE=debian'
check 'nor does Debian 12, whose own is too old' installs_nothing 'ID=debian
VERSION_ID="12"' emcc
check 'micromamba fetches one' says 1 '^micromamba: create .* emscripten=' on_system ID=ubuntu micromamba
check 'Debian 13 gets its own' says 1 '^mock: install .* emscripten' on_system 'ID=debian
VERSION_ID="13"'
if [ -z "${BUILT:-}" ]; then
	need_emscripten
	check 'the playground builds without a warning' builds_playground
fi
check 'the build refuses a hash that is not the native one' refuses_other_hash
check 'each node has the native hash and verdict under its faults' compare right_nodes
check 'so has each broken node' compare broken_nodes
check 'so has the reference of each lab' compare labs
check 'histories get the native results' compare histories
check 'other programs are refused' compare refusals
check 'a crash names the node, and a lack of memory does not' compare endings
for browser in pages firefox; do
	./run.sh --deps $browser >/dev/null 2>&1 || skip_rest 'the playground in browsers: no Chromium or no Firefox'
done
check 'the engine runs in Chromium and Firefox' compare browsers
finish
