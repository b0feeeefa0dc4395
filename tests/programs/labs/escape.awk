# Reads lines "RUN SEEDS FAILED TRIED": of TRIED runs of a stage's line RUN, which has SEEDS seeds, FAILED caught a
# mistake. The chance that the mistake escapes a marking is the product of (1 - rate) ^ SEEDS over the lines. What is
# printed depends on the variable `asked`:
#
#	(empty)   the rates and that chance; it fails if the chance is above 1 in 20
#	certain   the same, but only if the chance is so low even at the lower bounds of the rates; otherwise it just fails
#	focus     a line that seems to be enough by itself, if there is one

# The lower end of Wilson's interval, one-sided at 95 %.
function at_least(caught, runs,    z) {
	z = 1.645
	return (caught + z * z / 2 - z * sqrt(caught * (runs - caught) / runs + z * z / 4)) / (runs + z * z)
}

{
	seeds[$1] = $2
	failed[$1] += $3
	tried[$1] += $4
	last = $1 > last ? $1 : last
}

END {
	escape = worst = 1
	for (run = 1; run <= last; run++) {
		if (!(run in tried))
			continue
		alone = (1 - failed[run] / tried[run]) ^ seeds[run]
		if (alone <= 0.01 && (!focus || seeds[run] > seeds[focus]))
			focus = run
		escape *= alone
		worst *= (1 - at_least(failed[run], tried[run])) ^ seeds[run]
		rates = rates sprintf("%d/%d x %d, ", failed[run], tried[run], seeds[run])
	}
	if (asked == "focus")
		print focus
	else if (asked == "certain" && worst > 0.05)
		exit 1
	else
		printf "caught in %sescapes %.1f %% (at most %.1f %%)\n", rates, 100 * escape, 100 * worst
	exit asked != "focus" && escape > 0.05
}
