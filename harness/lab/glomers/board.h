/* The scoreboard of a repository: glomers_board.c tests its programs, and board_text.c sums them up. */
#ifndef BOARD_H
#define BOARD_H

#include "glomers.h"

struct board_program {
	struct entrant entrant; /* as the user would name it */
	const char *name;
	struct glomers_scores scores;
};

struct board {
	struct arena *arena;
	const struct repository *repository;
	const struct glomers *glomers;
	const char *stage;                                          /* NULL: the user has named none */
	const struct challenge *chosen[GLOMERS_CHALLENGES_MAX + 1]; /* the list ends with NULL */
	struct board_program *programs;
	size_t finished; /* programs whose tests are over; they are the first ones */
};

/*
 * Appends the scoreboard in Markdown, as far as it is known, and adds its cases to the report. Returns whether the
 * command has passed.
 */
bool board_write(const struct board *, struct buffer *, struct junit *);
/* Returns what to do about a project that is not built or is stale, or else NULL. The text is in the arena. */
const char *board_project_advice(const struct board *, const struct project *);

#endif
