/* What the page and the figure both need to know of a run, worked out once. */
#ifndef SCENE_H
#define SCENE_H

#include "flow.h"
#include "focus.h"
#include "harness/explain/picture.h"
#include "spells.h"

#define SCENE_MESSAGES 20000 /* the most messages that a page holds, and the most operations */

struct scene {
	const struct recording *recording;
	struct arena arena;
	struct focus focus;
	/* The page holds the events from the place `first` to before `end`: it opens among them. */
	size_t first, end;
	struct flow flow; /* it knows the repetitions only among those */
	struct spell *spells;
	size_t spell_count;
	struct gallery gallery; /* the workload's own pictures */
	const char *drawn_in;   /* a folder that has these and the charts as SVG already; NULL: there is none */
};

/* The scene borrows the recording. */
void scene_make(struct scene *, const struct recording *);
void scene_free(struct scene *);

/* Compares as strcmp(3) does, in the order of a picture: nodes come before services, and n2 before n10. */
int scene_compare_servers(const struct trace_endpoint *, const struct trace_endpoint *);

#endif
