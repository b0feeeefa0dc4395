#!/bin/sh
#
# What the image runs: eddy with these arguments, as the owner of the current folder, so that the results are the
# user's own files.
#
# The program may be given as Go source: a folder or a .go file. It is then built for Linux outside the user's folder,
# as $programs/SOURCE/node. That path names its source, so a later container builds it again when a command or a
# scenario has it.

set -eu
programs=${TMPDIR:-/tmp}/go

say() { echo "eddy: $*" >&2; }

is_go() {
	[ ! -d "$1" ] || set -- "$1"/*.go
	case $1 in
	*.go) [ -f "$1" ] ;;
	*) false ;;
	esac
}

# build SOURCE: sets $program. A program that does not compile has eddy's exit status for that.
build() {
	source=$(realpath "$1")
	program=$programs$source/node
	if [ -d "$source" ]; then folder=$source package=.; else folder=${source%/*} package=${source##*/}; fi
	(
		cd "$folder"
		# Outside a module Go builds files, but no folder.
		if [ "$package" = . ] && [ "$(go env GOMOD)" = /dev/null ]; then set -- ./*.go; else set -- "$package"; fi
		go build -buildvcs=false -o "$program" "$@"
	) >&2 || { say "$1 does not compile" && exit 255; }
}

# build_again PROGRAM
build_again() {
	source=${1#"$programs"}
	build "${source%/node}"
}

# Sets $role to what eddy takes $word for, and $awaited to the role of the next word that belongs to no flag. As in
# eddy, a challenge begins with a digit and is no path. It does not matter whether a folder has the same name.
find_role() {
	case $previous in
	--bin) role=program awaited=argument && return ;;
	--verbose | --real | *=*) ;;
	--*) role=value && return ;;
	esac
	case $awaited:$word in
	command:glomers) role=command awaited=challenge ;;
	challenge:--stage*) role=flag awaited=program ;;
	*:-*) role=flag ;;
	challenge:*[./]* | challenge:[!0-9]* | program:*) role=program awaited=argument ;;
	challenge:*) role=challenge awaited=program ;;
	*) role=argument awaited=argument ;;
	esac
}

owner=$(stat -c %u .)
if [ "$(id -u)" = 0 ] && [ "$owner" != 0 ]; then
	HOME=${TMPDIR:-/tmp} exec setpriv --reuid "$owner" --regid "$(stat -c %g .)" --clear-groups sh "$0" "$@"
fi

case ${1:-} in
eddy | */eddy) shift ;; # a command as eddy prints it
esac
awaited=command previous=''
for word; do
	shift
	find_role
	if [ "$previous" = -- ]; then # the rest is the program's
		set -- "$@" "$word"
		continue
	elif [ "${word#"$programs"/}" != "$word" ]; then
		build_again "$word"
	elif [ "$previous" = --replay ] && [ -f "$word" ]; then
		named=$(sed -n "s,^run .*--bin \\($programs/[^ ]*/node\\).*,\\1,p" "$word")
		[ -z "$named" ] || build_again "$named"
	elif [ $role = program ] && is_go "$word"; then
		build "$word"
		word=$program
	fi
	previous=$word
	set -- "$@" "$word"
done
exec eddy "$@"
