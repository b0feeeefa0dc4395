/* Builds a program in C as `eddy build` does. That also watches its files. */
#include "node_source.h"
#include "recipe.h"

static int
build(struct recipe_job *job)
{
	enum node_product product = job->tool.quiet ? NODE_PROGRAM : NODE_TESTED; /* a quiet build is only a trial */

	if (job->detects_races)
		product = NODE_RACE_DETECTOR;
	if (job->is_checked)
		product = NODE_CHECKED;
	return node_source_build(job->tool.source, product, job->output, job->tool.quiet);
}

const struct recipe recipe_c = {.missing = TOOL_CC_MISSING, .build = build};
