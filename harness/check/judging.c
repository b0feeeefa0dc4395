/* Decides whether one finding fails its run. */
#include "judging.h"

#include <string.h>

#include "check.h"

bool
judging_is_strict(const struct check_options *options)
{
	return options->strict || options->choice.fail_on != NULL;
}

bool
judging_choose(struct rank_choice choice, const char *kind, bool usually)
{
	if (!ranks_can_choose(kind) || (usually && ranks_severity(kind) <= SEVERITY_FAILURE))
		return usually;
	if (choice.fail_on != NULL)
		return strcmp(choice.fail_on, kind) == 0;
	return usually && (choice.graver_than == NULL || ranks_severity(kind) < ranks_severity(choice.graver_than));
}

bool
judging_fails(const struct check_options *options, const char *kind)
{
	return judging_choose(
	    options->choice, kind, judging_is_strict(options) && ranks_severity(kind) != SEVERITY_NOTE);
}
