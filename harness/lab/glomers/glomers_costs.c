/* Tells what a run that has passed spends: its largest items, or only that it never stops repeating itself. */
#include <stdio.h>

#include "glomers.h"
#include "harness/lab/folder.h"
#include "harness/report/stored_run.h"
#include "harness/screen/screen.h"

void
glomers_costs(struct arena *arena, const struct challenge *challenge, const struct glomers_run *run)
{
	struct stored_run stored = {0};
	struct screen screen = {0};
	struct buffer error = {0};
	double messages;

	if (!challenge->shows_costs &&
	    (!results_number(run->record.results, GLOMERS_MESSAGES, &messages) || messages <= 0))
		return;
	if (stored_run_read(&stored, folder_path(arena, run->folder, "latest"), NULL, &error)) {
		const struct evidence evidence = stored_run_evidence(&stored);
		struct arena *own = &stored.history.arena;
		const struct transcript transcript = transcript_make(own, evidence.history, &stored.trace);
		const struct costs *costs = costs_make(own, &transcript, &evidence);
		const char *repeats = screen_endless_repeats(own, costs);

		if (challenge->shows_costs)
			screen_add_costs(&screen, costs, COSTS_LARGEST);
		else if (repeats != NULL)
			screen_add(&screen, SCREEN_COST, arena_printf(own, "Note: %s.", repeats));
	}
	if (screen.lines.length > 0) {
		putchar('\n');
		screen_print(&screen, stdout);
	}
	screen_free(&screen);
	stored_run_free(&stored);
	buffer_free(&error);
}
