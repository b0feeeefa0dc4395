#!/bin/sh
#
# describe.sh EDDY prints the whole help of each command under a line "@command NAME", and lines "@values FLAG
# WORD...". Of these generate.awk makes the completion for a shell, and fills in the flags of a manual page. It asks the
# program, so nothing here lists a command or a flag: a bad value is answered with the good ones.

set -eu
eddy=$1

# Prints what `eddy list` has under a heading.
listed() { "$eddy" list | awk -v heading="$1" '/^[^ ]/ { inside = $1 == heading; next } inside { printf " %s", $1 }'; }

"$eddy" --help
for command in $("$eddy" --help | sed -n 's/^[a-z: ]* eddy \([a-z][a-z]*\) .*/\1/p' | uniq); do
	echo "@command $command"
	"$eddy" "$command" --help-all
	echo "@values --node$(listed programs:)"
	echo "@values --workload$(listed workloads:)"
	echo "@values -w$(listed workloads:)"
	case $command in test | sim | check) ;; *) continue ;; esac
	for flag in $("$eddy" "$command" --help-all | sed -n 's/^  ....\(--[a-z-]*\) [A-Z].*/\1/p'); do
		"$eddy" "$command" "$flag" '?' --no-such-flag 2>&1 | sed -n "s/,//g; s/.* is not one of/@values $flag/p"
	done
done
