/*
 * A run that fails for want of replies has no signature of its own, or only that of the consequence. Under
 * --fail-on no-reply it has one that a single request can keep, so the shrinker gets the run with that flag.
 */
#ifndef UNANSWERED_FOCUS_H
#define UNANSWERED_FOCUS_H

#include "harness/options/options.h"
#include "harness/run/run.h"

#define UNANSWERED_FOCUS_WORDS 160 /* bytes, with the NUL */

/* It has no pointers, so a child can hand it to its parent. */
struct unanswered_focus {
	enum {
		FOCUS_NONE,   /* the run has another finding */
		FOCUS_SET_UP, /* the request is one of the set-up. That ends the run, and is in its signature already */
		FOCUS_REQUEST, /* the first request without a reply explains the failure */
		/* Faults excuse all such requests, but the run has no other signature. It may fail without them, too.
		 */
		FOCUS_WITHOUT_FAULTS,
	} kind;
	char consequence[UNANSWERED_FOCUS_WORDS]; /* the clause of its finding (finding.h); may be empty */
};

/* Looks at a run of this test that has ended. If it has such requests, that may take its messages, or repeat it. */
struct unanswered_focus unanswered_focus_of(const struct run *, const struct test_options *);
/* Changes the options of that run for shrink(). Returns false, and leaves them alone, if they need no change. */
bool unanswered_focus_apply(const struct unanswered_focus *, struct options *);
/* Returns the sentence that tells why the original run failed, in the arena, or NULL. */
const char *unanswered_focus_words(struct arena *, const struct unanswered_focus *);

#endif
