# For sed -E: takes the changes of the nodes' variables off a screen. They follow their row, 18 columns from the margin.
/^ {18}[^ ]/,/^( {0,17}[^ ]|$)/{
/^ {18}/d
}
# The note on those that change in most steps.
/^Only --transcript follows /d
/^Minor changes are left out /d
