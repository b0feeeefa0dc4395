# For sed -E: takes the changes of the nodes' variables off a screen. They follow their row, 18 columns from the margin.
/^ {18}[^ ]/,/^( {0,17}[^ ]|$)/{
/^ {18}/d
}
# The same under the needs.
/^It needs:$/,/^$/{
/^ +(when it arrives, )?n[0-9]+( \(for this or [^)]*\))?: /d
/^ {13}/d
}
