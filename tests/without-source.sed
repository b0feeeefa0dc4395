# For sed -E: takes all that is about the source off a screen: the places of rows, the listing, and the line Debug.
/^ {20,}(after )?[^ ]*:[0-9]+( -> (after )?([^ ]+:)?[0-9]+)?$/d
/^[> ] /s/  +(after )?[^ |]*:[0-9]+( -> (after )?([^ ]+:)?[0-9]+)?$//
/^[^ ]+ ran the lines? with \* /,/^$/d
/^Debug  /d
