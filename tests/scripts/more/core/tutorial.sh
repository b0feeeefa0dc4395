#!/bin/sh
#
# Follows chapters 1 to 8 of the tutorial, or those whose numbers are given. tests/scripts/more/labs/tutorial-later.sh
# runs it for the others. tests/scripts/more/core/tutorial.py says how a chapter is written.
#
#	REWRITE=1	writes the code, the outputs and the pictures of the pages anew, and the scenarios of their failures
#	CHALLENGES=1	also runs their commands `eddy glomers`, which take minutes. tests/scripts/more/nodes/plain.sh always gives
#			these challenges to the plain nodes, with which the chapters end

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='tutorial: '
has python3 || skip_rest "${about}all"

# The reader's PATH. A test under Maelstrom is simulated, with Maelstrom's verdict, and stored in its formats.
mkdir "$scratch/bin" && ln -s "$(cd "$build/bin" && pwd)/eddy" "$scratch/bin" || exit 1
cat >"$scratch/bin/maelstrom" <<'END'
#!/bin/sh
[ "$1" = test ] && shift || exit 254
[ -e node.h ] || cooperative=--cooperative # the reader's own runtime must be traced
eddy sim --as-maelstrom ${cooperative:-} --minimise=false --store simulated "$@" >/dev/null
status=$? run=$(readlink simulated/latest)
"$DISGUISE" simulated/latest "store/$run" "$@" && ln -sfn "$run" store/latest && exit $status
exit 255
END
chmod +x "$scratch/bin/maelstrom"
export PATH="$scratch/bin:$PATH" CFLAGS=-Werror NO_COLOR=1 NODES="$PWD/nodes" DISGUISE="$PWD/tests/maelstrom/disguise.py"

# shellcheck disable=SC2046 # a list of flags
check 'the program for charts builds' "${CC:-cc}" -I. -o "$scratch/bin/tutorial_chart" \
	tests/scripts/more/core/tutorial_chart.c "$build/libharness.a" "$build/libcommon.a" \
	$(sed -n 's/^pkg_libs := //p' "$build/config.mk")

no_challenges=yes no_debugger=''
[ -z "${CHALLENGES:-}" ] || no_challenges=''
{ has gdb && has "$build/eddy-symbols"; } || no_debugger=yes

[ $# -gt 0 ] || set -- 1 2 3 4 5 6 7 8
for chapter; do
	if [ "$chapter" = 8 ] && ! can_trace; then
		continue
	fi
	mkdir "$scratch/$chapter"
	check "chapter $chapter" python3 -B tests/scripts/more/core/tutorial.py docs/tutorial/"$chapter"-*.md "$scratch/$chapter" \
		${REWRITE:+--rewrite} ${no_challenges:+--skip 'eddy glomers'} ${no_debugger:+--skip 'eddy debug'}
done
finish
