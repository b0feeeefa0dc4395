#!/bin/sh
#
# What the image runs: eddy with these arguments, as the owner of the current folder, so that the results are the
# user's own files.

set -eu

owner=$(stat -c %u .)
if [ "$(id -u)" = 0 ] && [ "$owner" != 0 ]; then
	HOME=${TMPDIR:-/tmp} exec setpriv --reuid "$owner" --regid "$(stat -c %g .)" --clear-groups sh "$0" "$@"
fi

case ${1:-} in
eddy | */eddy) shift ;; # a command as eddy prints it
esac
export XDG_CACHE_HOME="${XDG_CACHE_HOME:-${TMPDIR:-/tmp}}" # eddy builds there, and the user may have no home
exec eddy "$@"
