#!/bin/bash
#
# The installed manual pages are well-formed, complete and true: their examples are typed
# as they are shown. The completion is tried in bash and zsh, on a terminal, with the Tab key.
# shellcheck disable=SC2016,SC2046 # programs of awk and zsh; pkg-config prints words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/scripts/quotes.sh
about='manual: '
tree=$(pwd)
export share=$scratch/share

check 'make install' "${MAKE:-make}" -s -o all install BUILD="$build" PREFIX="$scratch"
check 'it installs the guide with its folders' diff -r -x man -x __pycache__ docs "$share/eddy/docs"
mkdir "$scratch/work" && cd "$scratch/work" || exit 1
export PATH="$scratch/bin:$PATH" PKG_CONFIG_PATH="$scratch/lib/pkgconfig"

# ---- pages ------------------------------------------------------------------

shown() { mandoc -Tascii "$1" | sed $'s/.\b//g'; }

# mandoc looks for the pages that one refers to in the current directory, too. The machine's date must not decide.
well_formed() { cp "$share"/man/man*/* . && ! mandoc -Tlint eddy*.[1-9] 2>&1 | grep -v 'date in the future'; }

has_example() { grep -x -e "$(sed 's/ *\.\.\. */.*/g' "$1")" "$2"; }

# A command begins with "$ ". The line below it must be in its output, where "..." stands for any text. A command
# without such a line must succeed.
examples_hold() {
	local command wanted
	rm -f example-*
	awk '/^\.Sh / { section = $2 } /^\.Ed/ { inside = 0 }
		inside {
			sub(/^\\&/, ""); sub(/\\e$/, "\\")
			if (!here && sub(/^\$ /, "")) { file = sprintf("example-%02d", ++count); more = 1 }
			print >(file (more || here ? ".sh" : ".wanted"))
			more = /\\$/; here = /<<END$/ || (here && $0 != "END")
		}
		/^\.Bd/ && section == "EXAMPLES" { inside = 1 }' "$1"
	for command in example-*.sh; do
		wanted=${command%.sh}.wanted
		cat "$command" || return
		sh "$command" >output 2>&1 || [ -e "$wanted" ] || ! cat output || return
		[ ! -e "$wanted" ] || as_renewed has_example "$wanted" output || ! cat output || return
	done
}

# mentions PAGE WORD...
mentions() {
	local text word
	text=$(shown "$1") && shift && [ $# -gt 0 ] || return
	for word; do grep -qw -e "$word" <<<"$text" || ! echo "missing: $word" || return; done
}

describes_commands() {
	local command
	for command in $(eddy --help | grep -o ' eddy [a-z]\+' | cut -c 7-); do
		grep -qx ".Ss eddy $command" "$1" || ! echo "no section: $command" || return
		mentions "$1" "$command" $(eddy "$command" --help-all | grep '^ *-' | grep -o -e '--[a-z][a-z-]*') || return
	done
}

# The compiler refuses a second declaration that differs from the header's.
declares_truly() {
	shown "$1" | sed '1,/^SYNOPSIS/d; /^DESCRIPTION/,$d' >synopsis.c &&
		${CC:-cc} $(pkg-config --cflags eddy-node) -fsyntax-only synopsis.c &&
		! grep -o '[a-z_]*(' synopsis.c | grep -vxF "$(grep -h -o '[a-z_]*(' "$tree"/common/node*.h)"
}

# The page has an entry for each public header, and for no other.
lists_headers() {
	diff <(sed -n 's/^\.It Pa \(.*\.h\)$/\1/p' "$1" | sort) \
		<(printf '%s\n' "$tree"/common/*.h "$tree"/nodes/*/*/*.h | sed 's,.*/,,; /_internal\.h$/d; /^raft_state/d' | sort)
}

check 'eddy-node(3) lists the public headers' lists_headers "$share/man/man3/eddy-node.3"
for page in "$share"/man/man*/*; do
	check "the examples of ${page##*/}" examples_hold "$page"
done
if command -v mandoc >/dev/null; then
	check 'mandoc -Tlint' well_formed
	check 'eddy(1) has all commands and flags' describes_commands "$share/man/man1/eddy.1"
	check 'eddy-node(3) agrees with node.h' declares_truly "$share/man/man3/eddy-node.3"
	check 'eddy-scenario(5) has all faults' mentions "$share/man/man5/eddy-scenario.5" \
		$(eddy sim --nemesis '?' 2>&1 | sed 's/.* one of //; s/,//g')
else
	echo 'skipped the form of the manual pages: no mandoc'
fi

# ---- completion -------------------------------------------------------------

# Each line is typed up to the "|", and Tab must add the rest.
touch my-node.c
cat >lines <<'END'
eddy bui|ld
eddy sim --seed 1 --swa|rm
eddy sim -w g-se|t
eddy sim kafka-pl|ain
eddy sim ./my-no|de.c
eddy sim --keep-un|synced
eddy sim --workload=g-se|t
eddy sim --node lin-kv-casp|axos
eddy sim --node broken:broadcast-onc|e
eddy sim --node ./my-no|de.c
eddy test --nemesis kill,parti|tion
eddy test --swa|
eddy cases --harness mael|strom
eddy build my-no|de.c
END

# completes SHELL SETUP: `eddy` is a function there that writes down its line. Each line is typed at a prompt.
completes() {
	rm -f completed
	TERM=dumb HOME=$PWD timeout 600 zsh -fc 'zmodload zsh/zpty && zpty shell $1 || exit
		zpty -w shell "$2; PS1=RE\"\"ADY; eddy() { echo eddy \$* >>completed; }"
		while zpty -r shell seen "*READY" && read -r line; do zpty -w shell "${line%|*}	"; done <lines
		zpty -d shell' - "$@" && tr -d '|' <lines | diff - completed
}

if zsh -fc 'zmodload zsh/zpty && zpty probe true' 2>/dev/null; then
	check 'completion in bash' completes 'bash --norc -i' '. $share/bash-completion/completions/eddy'
	check 'completion in zsh' completes 'zsh -fi' 'fpath=($share/zsh/site-functions $fpath); autoload compinit; compinit -u -D'
else
	echo 'skipped the completion: no zsh, or no pseudo-terminals'
fi
finish
