/* Looks up programs and workloads in the generated tables. */
#include <assert.h>
#include <string.h>

#include "harness/cluster/compile/node_source.h"
#include "registry.h"
#include "workload.h"

const struct program *
registry_find(const char *name)
{
	if (node_source_path != NULL && strcmp(node_source_path, name) == 0)
		return node_source_program;
	for (const struct registered *r = registry; r->name != NULL; r++)
		if (strcmp(r->name, name) == 0)
			return r->program;
	for (const struct registered *r = registry_of_labs; r->name != NULL; r++)
		if (strcmp(r->name, name) == 0)
			return r->program;
	return NULL;
}

const char *
registry_broken_name(const char *name)
{
	return strncmp(name, REGISTRY_BROKEN, strlen(REGISTRY_BROKEN)) == 0 ? name + strlen(REGISTRY_BROKEN) : NULL;
}

const struct workload *
workload_find(const char *name)
{
	for (const struct workload *const *w = workloads; *w != NULL; w++)
		if (strcmp((*w)->name, name) == 0)
			return *w;
	return NULL;
}

const struct workload *
workload_default(void)
{
	const struct workload *const *w = workloads;

	while (*w != NULL && !(*w)->is_default)
		w++;
	assert(*w != NULL);
	return *w;
}

bool
workload_allows(const struct workload *workload, enum error code, const char *f, bool overlaps)
{
	for (const struct allowed_error *allowed = workload->checker.allowed_errors;
	     allowed != NULL && allowed->code != 0; allowed++)
		if (allowed->code == code && (allowed->f == NULL || strcmp(allowed->f, f) == 0) &&
		    (overlaps || !allowed->if_busy))
			return true;
	return false;
}

const char *
workload_refusal(struct arena *arena, const struct test_options *options)
{
	const struct workload *workload = options->workload;

	return workload->refuse != NULL ? workload->refuse(arena, options) : NULL;
}

const char *
workload_failure(const struct workload *workload)
{
	return workload->failure != NULL ? workload->failure(workload) : NULL;
}
