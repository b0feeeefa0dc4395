# shellcheck shell=sh disable=SC2154 # the variables are those of tests/scripts/lib.sh
#
# For the scripts that need the playground. They may run at the same time, so they take turns to build it.

in_turn() { flock "$build/playground.lock" "$@"; }

# Skips the rest of the script if this machine cannot build the playground.
need_emscripten() {
	in_turn ./run.sh --deps playground >/dev/null 2>&1 || skip_rest 'the playground: no emscripten'
	in_turn harness/make/library_sources.sh "$build/wasm/libraries" jansson zlib 2>/dev/null ||
		skip_rest "the playground: apt cannot fetch Debian's sources of jansson and zlib"
}

# Succeeds if the playground builds without a warning. Other tests use the native eddy meanwhile, so it stays as it is.
builds_playground() {
	in_turn env MAKEFLAGS='' "${MAKE:-make}" -s -j "$(getconf _NPROCESSORS_ONLN)" BUILD="$build" playground \
		-o "$build/bin/eddy" >"$said" 2>&1 || { cat "$said" && return 1; }
	lacks 'warning:'
}

# tests_playground SCRIPT [PATTERN]: builds the playground, and runs tests that use it in browsers.
tests_playground() {
	need_emscripten
	./run.sh --deps pages >/dev/null 2>&1 || skip_rest 'the page of the playground: no Chromium with its driver'
	./run.sh --deps firefox >/dev/null 2>&1 # without it, one test is skipped
	if builds_playground; then
		"$1" "$build" "$scratch" "${2:-}"
	else
		fail 'the playground builds without a warning'
		finish
	fi
}
