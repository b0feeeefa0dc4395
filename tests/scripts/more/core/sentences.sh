#!/bin/sh
#
# Pins the words of each finding, and sees to it that no other test quotes them. It also tests the references that those
# tests use instead, and how a rewording reaches the pages. `make renew` rewrites tests/tools/sentences/pinned.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='sentences: '

are_pinned() { tests/tools/sentences/sentences.sh list | diff tests/tools/sentences/pinned -; }

# shellcheck disable=SC2016 # no command
check 'they are as pinned; after a rewording: `make renew`' are_pinned
check 'no test quotes one' tests/tools/sentences/quoting.py

# The rest has a project of its own, with two sentences.
mkdir -p "$scratch/project/harness" "$scratch/project/workloads"
copy_paths "$scratch/project" tests/tools/sentences
project_root=$scratch/project
cd "$project_root" || exit 1
cat >harness/finding.c <<'END'
/* "A comment" */
title = SENTENCE("lost value node", "Item %" PRId64 " (%s%s) is lost"
    " at %s.");
END
check 'a sentence must name all its facts, or none' says 1 'does not name each fact' sh -c ': >tests/tools/sentences/not-quoted; tests/tools/sentences/quoting.py'
cat >harness/finding.c <<'END'
title = SENTENCE("lost value node", "Item %" PRId64 " is utterly and completely lost"
    " at %s%s.");
seen = "Nobody ever has %s.";
END
echo 'Item 8 is utterly and completely lost at n1.' >title
printf '%90s Item 8 is utterly\n  and completely lost at n1.\n' '' >wrapped
check 'a reference matches its sentence' has_line '^<<lost>>\.$' title
check 'with its facts' says_text 0 '<<lost node=n1 value=8>>.' cat title
check 'and with no others' lacks '<<lost value=7>>|<<lost node=n2>>' title
check 'a fact may be a pattern' has_line '<<lost value=[0-9] node=n...>>' title
check 'eddy may have wrapped the sentence' has_line '<<lost value=8 node=n1>>' wrapped
check 'an unknown name is an error' expect 2 grep_sentences -E '<<found>>' title
check 'so is an unknown fact' expect 2 grep_sentences -E '<<lost key=8>>' title

echo "says 1 'utterly and completely lost' eddy" >tests/quotes.sh
check 'a quotation is reported' says 1 '^tests/quotes.sh:1: .* quotes <.lost>' tests/tools/sentences/quoting.py

page() { printf '%s\n' 'Nobody ever has time.' '```' "$@" '```'; }
tests/tools/sentences/sentences.sh list >tests/tools/sentences/pinned
page 'Item 8 is utterly and completely lost at n1. Nobody ever has 8.' 'Nobody ever has 9. Item 9 is utterly ...' >README.md
cat >harness/finding.c <<'END'
title = SENTENCE("lost node value", "Node %s%s lacks item %" PRId64 ".");
seen = "No node has %s.";
END
page 'Node n1 lacks item 8. No node has 8.' 'No node has 9. Node ...' >expected
check 'a rewording is carried to the pages' tests/tools/sentences/reword.py
check 'and changes only quoted output' diff expected README.md
check 'references follow it' has_line '<<lost value=8 node=n1>>' README.md

# is_left_alone EDIT: after this edit of the source, the page must stay as it is.
is_left_alone() {
	sed "$1" harness/finding.c >edited && mv edited harness/finding.c && tests/tools/sentences/reword.py && diff expected README.md
}
check 'new names of facts change no page' is_left_alone 's/lost node value/lost place item/'
check 'nor does a new fact' is_left_alone 's/lost place item", "Node/lost time place item", "At %s, node/'

echo 'seen = "%s is %s at the far end.";' >harness/finding.c
tests/tools/sentences/sentences.sh list >tests/tools/sentences/pinned
page 'The key is 5 at ...' | tee expected >README.md
check 'a few short words in a cut line are not a quotation' is_left_alone 's/%s is/%s was/'
finish
