#!/bin/sh
#
# What the image runs: eddy with these arguments, as the owner of the current folder, so that the results are the
# user's own files. The argument bash starts a shell in place of eddy.

set -eu

owner=$(stat -c %u .)
if [ "$(id -u)" = 0 ] && [ "$owner" != 0 ]; then
	HOME=${TMPDIR:-/tmp} exec setpriv --reuid "$owner" --regid "$(stat -c %g .)" --clear-groups sh "$0" "$@"
fi

case ${1:-} in
eddy | */eddy) shift ;; # a command as eddy prints it
esac

# Earlier images built Go source as $programs/SOURCE/node, and their commands and scenarios name that path.
programs=${TMPDIR:-/tmp}/go previous=''
for word; do
	shift
	case $word in
	"$programs"/*/node) word=${word#"$programs"} && word=${word%/node} ;;
	esac
	set -- "$@" "$word"
	if [ "$previous" = --replay ] && [ -f "$word" ]; then
		source=$(sed -n "s,^run .*--bin $programs\\(/[^ ]*\\)/node.*,\\1,p" "$word")
		[ -z "$source" ] || set -- "$@" --bin "$source"
	fi
	previous=$word
done

export XDG_CACHE_HOME="${XDG_CACHE_HOME:-${TMPDIR:-/tmp}}" # eddy builds there, and the user may have no home
export EDDY_LAST_FAILURE=.eddy-last-failure              # only the current folder outlasts the container
[ "${1:-}" != bash ] || exec "$@"
exec eddy "$@"
