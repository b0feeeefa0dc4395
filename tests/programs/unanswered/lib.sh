# shellcheck shell=sh disable=SC2154 # variables of tests/scripts/lib.sh and tests/programs/source/lib.sh
#
# What the tests of requests without a reply share. They work in $scratch, on copies of these programs.

. tests/programs/source/lib.sh
cp "$root"/tests/programs/unanswered/*.* .
mkdir bin && ln -s "$eddy" bin/eddy # the length of its path must not break the lines
export NO_COLOR=1 TERM=xterm PATH="$scratch/bin:$PATH"

in_window() { python3 "$root/tests/tools/terminal.py" 120x50 eddy "$@"; }

# shows STATUS WORDS...: runs eddy on a terminal, and keeps what it shows.
shows() {
	shows_status=$1
	shift
	rm -rf store
	says "$shows_status" '^Next: ' in_window "$@" && cp "$said" shown
}

# explained CLAIM...: checks the explanation of the failure that was shown last.
explained() {
	folder=$(eddy why | sed -n 's,^Diagram  *\(.*\)/report.html$,\1,p')
	python3 "$root/tests/scripts/more/verdicts/explained.py" "$folder/explanation.json" shown "$@" || { cat shown && return 1; }
}

# has_signature SIGNATURE: that of the scenario which the last simulation has saved.
has_signature() { head -n 1 store/scenario-* | grep -x "# $1" || { cat store/scenario-* && return 1; }; }
