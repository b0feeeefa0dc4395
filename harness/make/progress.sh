#!/bin/sh
#
# progress.sh FILES reads what make prints while it compiles so many files, and shows on stderr how far it is. A terminal
# gets one line that changes, and a log gets a line for each tenth. It succeeds if the last line that it reads is "done".

set -u
files=$1
few=20 # a build of fewer files is over before anybody wonders

if [ "$files" -lt $few ] || [ "${EDDY_PROGRESS:-}" = off ]; then
	style=none
elif [ -t 2 ] && [ "${TERM:-dumb}" != dumb ]; then
	style=terminal
else
	style=log
fi

begun=0 tenths=0 last=''
while read -r line; do
	last=$line
	case $line in
	'CC '*) begun=$((begun + 1)) ;;
	*) continue ;;
	esac
	text="run.sh: compiling file $begun of $files"
	if [ $style = terminal ]; then
		# The cursor goes back, so that a message of the compiler replaces the line.
		printf '%s\r' "$text" >&2
	elif [ $style = log ] && [ $((begun * 10 / files)) -gt $tenths ]; then
		tenths=$((begun * 10 / files))
		echo "$text" >&2
	fi
done
[ $style != terminal ] || printf '\033[K' >&2
[ "$last" = 'done' ]
