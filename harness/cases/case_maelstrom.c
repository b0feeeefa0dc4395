/* What is left of a case under Maelstrom, whose releases have no faults but partitions. */
#include <string.h>

#include "casefile.h"

static const struct own_flag {
	const char *name;
	bool has_value;
	bool matters; /* to whether a bug shows */
} own_flags[] = {
    {"--nemesis", true, false}, /* partitions are put back */
    {"--partitions", true, true},
    {"--liveness", true, true},
    {"--core", true, true},
    {"--ordered-ids", true, true},
    {"--live-keys", true, true},
    {"--liars", true, true},
    {"--strict", false, true},
    {"--strict-start", false, true},
    {"--fresh-reads", false, true},
    {"--sequential-keys", false, true},
    {"--linearizable-keys", false, true},
    {"--recovery", true, false},
    {"--init-timeout", true, false},
    {"--seed", true, false},
    {"--seeds", true, false},
    {"--message-budget", true, false},
    {"--message-limit", true, false},
    {"--time-budget", true, false},
    {"--jobs", true, false},
    {"--failures", true, false},
    {"--minimise-budget", true, false},
    {"--minimise-work", true, false},
    {"--store", true, false},
    {0},
};

static const struct own_flag *
find_own(const char *word)
{
	size_t length = strcspn(word, "=");

	for (const struct own_flag *own = own_flags; own->name != NULL; own++)
		if (strlen(own->name) == length && strncmp(word, own->name, length) == 0)
			return own;
	return NULL;
}

const char *
case_fit_to_maelstrom(struct arena *arena, struct test_case *c)
{
	const char *faults = case_flag(c, "--nemesis"), *lacking = NULL;
	size_t count = 0, kept = 0;
	char **flags;

	while (c->flags[count] != NULL)
		count++;
	flags = arena_zero(arena, (count + 3) * sizeof(*flags));
	if (faults != NULL && strcmp(faults, "partition") != 0)
		lacking = arena_printf(arena, "--nemesis %s", faults);
	for (size_t i = 0; i < count; i++) {
		const struct own_flag *own = find_own(c->flags[i]);

		if (own == NULL) {
			flags[kept++] = c->flags[i];
			continue;
		}
		if (own->matters && lacking == NULL)
			lacking = own->name;
		i += own->has_value && strchr(c->flags[i], '=') == NULL;
	}
	if (faults != NULL && strstr(faults, "partition") != NULL) {
		flags[kept] = arena_printf(arena, "--nemesis");
		flags[kept + 1] = arena_printf(arena, "partition");
	}
	c->flags = flags;
	return lacking;
}
