/* Draws the options of a seed, and runs and records it. */
#include "shown_run.h"

#include "scenario_record.h"

bool
shown_run_init(struct shown_run *shown, const struct options *given, enum shown_origin origin)
{
	*shown = (struct shown_run){.origin = origin, .given = given, .options = given};
	if (!given->swarm || origin == SHOWN_REPLAY)
		return true;
	shown->options = &shown->swarm.options;
	if (swarm_draw(&shown->swarm, given, given->test.seed))
		return true;
	swarm_free(&shown->swarm);
	return false;
}

void
shown_run_do(struct shown_run *shown)
{
	const char *path = shown->given->record;
	FILE *lines = path != NULL ? scenario_record_open(path, shown->options) : shown->recording;
	const struct recorder recorder = scenario_recorder(lines);
	struct test_options test = shown->options->test;

	test.schedule.recorder = lines != NULL ? &recorder : NULL;
	run_test(&shown->run, &test);
	shown->has_run = true;
	if (path != NULL)
		scenario_record_close(path, lines);
}

/* For a swarm, the user's own options give the shorter command. */
static void
add_seed_command(const struct options *given, struct screen *screen)
{
	struct test_options whole = given->test;
	struct buffer command = {0};

	whole.transcript = true;
	test_repeat(&whole, REPEAT_SHOWN, &command);
	screen_add(screen, given->command == COMMAND_SIM ? SCREEN_REPLAY : SCREEN_AGAIN, buffer_string(&command));
	buffer_free(&command);
}

void
shown_run_add_command(const struct shown_run *shown, struct screen *screen)
{
	if (shown->origin == SHOWN_REPLAY)
		screen_add(screen, SCREEN_REPLAY, shown->replay);
	else if (!shown->has_run || run_exit_status(&shown->run) != 0)
		add_seed_command(shown->given, screen);
}

void
shown_run_free(struct shown_run *shown)
{
	run_free(&shown->run);
	swarm_free(&shown->swarm);
}
