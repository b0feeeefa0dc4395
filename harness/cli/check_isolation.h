/* Which of the usual consistency models a history of transactions keeps. */
#ifndef CHECK_ISOLATION_H
#define CHECK_ISOLATION_H

#include "check_judge.h"

#define ISOLATION_MODELS 6

struct isolation {
	const char *judged; /* the models of the verdict, with commas between them; NULL: its checker knows none */
	struct {
		const char *name;
		enum verdict verdict;
	} usual[ISOLATION_MODELS]; /* from the strongest on */
	const char *words;         /* all of that in sentences */
};

/* It may judge the history again for each model. The texts are in the arena. */
struct isolation check_isolation(struct arena *, const struct judgement *, const struct options *);

#endif
