/* Build and repair: a node must pass a simulation for each seed of the stage. */
#include <inttypes.h>
#include <stdio.h>

#include "attempt.h"
#include "harness/value/random.h"

#define SECRET_SEEDS UINT64_C(1000000000000) /* secret seeds are below this */

static uint64_t
seed_of(const struct submission *s, const struct stage *stage, int index)
{
	struct random random;

	if (s->secret == NULL)
		return (uint64_t)index + 1;
	random_seed(&random, (uint64_t)stage->number, s->secret, (uint64_t)index);
	return random_below(&random, SECRET_SEEDS);
}

static const char *
run_seed(const struct submission *s, const struct stage *stage, const struct shell_words *program, uint64_t seed)
{
	struct shell_words words = {.arena = s->arena};
	struct buffer again = {0};
	struct options options;
	enum verdict verdict;
	const char *why;

	shell_words_add(&words, "--strict");
	attempt_add(&words, stage->run->flags);
	shell_words_add_flag(&words, "--seed", arena_printf(s->arena, "%" PRIu64, seed));
	attempt_add(&words, program->items);
	attempt_add(&words, stage->run->node_args);
	shell_words_add_flag(&words, "--data-dir", "disk");
	attempt_options(&options, COMMAND_SIM, &words);
	if ((why = attempt_run(s, stage, &options, &verdict)) != NULL) {
		options_command(&options, seed, &again);
		printf("The run was: %s\n", buffer_string(&again));
	}
	options_free(&options);
	return why;
}

const char *
attempt_build(const struct submission *s, const struct stage *stage)
{
	struct shell_words program = {.arena = s->arena};
	const char *why = NULL;

	if (s->node == NULL) {
		why = attempt_program(s, stage, &program);
	} else {
		shell_words_add_flag(&program, "--node", s->node);
		shell_words_add(&program, "--");
		if (s->bug != NULL)
			shell_words_add_flag(&program, "--bug", s->bug);
	}
	for (int i = 0; why == NULL && i < stage->seeds; i++)
		why = run_seed(s, stage, &program, seed_of(s, stage, i));
	return why;
}

/* The changes are counted last, so that a student can add lines that print while searching. */
const char *
attempt_repair(const struct submission *s, const struct stage *stage)
{
	const char *why = attempt_build(s, stage);

	return why != NULL ? arena_printf(s->arena, "in the program repair: %s", why) : attempt_changes(s, stage);
}
