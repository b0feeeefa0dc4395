# For sed -E: takes all that is about the source off a screen: the places of rows and changes, the listing, and the next steps.
# It also drops the sentence that repeats the verdict and the finding.
/^ {20,}(after )?[^ ]*:[0-9]+( -> (after )?([^ ]+:)?[0-9]+)?$/d
/^ {20,}([^ ]+, )?[^ ]*:[0-9]+(, [0-9]+)*$/d
/^ {18}/s/  +([^ ]+, )?[^ ]*:[0-9]+(, [0-9]+)*$//
/^It needs:$/,/^$/s/  +([^ ]+, )?[^ ]*:[0-9]+(, [0-9]+)*$//
/^[> ] /s/  +(after )?[^ |]*:[0-9]+( -> (after )?([^ ]+:)?[0-9]+)?$//
/^(The stack of|[^ ]+ ran the (lines with \*|marked line)|The functions that (ran|sent)),? /,/^$/d
/^Debug  /d
/^[^ >].*: (INVALID|CRASHED|UNKNOWN|FAILED)( \(.*\))?\.( |$)/,/^(Next:|Replay|Shrink|Again|Diagram|Invalid:|Crashed:|Unknown:|warning:) /{
/^(Next:|Replay|Shrink|Again|Diagram|Invalid:|Crashed:|Unknown:|warning:) /!d
}
/^Next: /,/^[^ ]/{
/^ /d
s/^Next: .*/Next: .../
}
