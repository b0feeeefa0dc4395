/* Reads the challenges from workloads/lab-kit/glomers. */
#include "glomers.h"

#include <err.h>
#include <string.h>

#include "harness/exit.h"
#include "harness/lab/folder.h"
#include "harness/lab/student/kit.h"

struct reader {
	struct arena *arena;
	struct glomers *glomers;
	const struct test_case *probe; /* of the last line `workload` */
	const char *topology;
	struct buffer error;
};

static bool
mistake(struct reader *r, const char *what)
{
	buffer_append_string(&r->error, what);
	return false;
}

static bool
read_trial(struct reader *r, char **words, struct challenge_test *trials, int *count)
{
	struct shell_words *flags = shell_words_new(r->arena);
	struct challenge_test *trial;

	if (*count == GLOMERS_TESTS_MAX)
		return mistake(r, "the challenge has too many such lines");
	trial = &trials[(*count)++];
	trial->title = words[1];
	trial->is_beyond = strcmp(words[0], "beyond") == 0;
	if (r->topology != NULL && r->glomers->challenges[r->glomers->count - 1].takes_topology)
		shell_words_add_flag(flags, "--topology", r->topology);
	shell_words_add_list(flags, words + 2);
	trial->run = case_parse_flags(r->arena, r->probe->workload, flags->items, &r->error);
	return trial->run != NULL;
}

/* The last of several equal flags counts. */
static bool
read_entry(struct reader *r, char **words, struct challenge *challenge)
{
	struct shell_words *flags = shell_words_new(r->arena);

	if (challenge->mark_count == 0)
		return mistake(r, "a line entry needs a line mark before it");
	shell_words_add_list(flags, challenge->marks[0].run->flags);
	shell_words_add_list(flags, words + 1);
	challenge->entry = case_parse_flags(r->arena, r->probe->workload, flags->items, &r->error);
	return challenge->entry != NULL;
}

static bool
read_challenge(struct reader *r, char **words, int count)
{
	if (r->probe == NULL || count < 4 || r->glomers->count == GLOMERS_CHALLENGES_MAX)
		return mistake(
		    r, "a challenge needs a workload before it, a name, a title and a node; or there are too many");
	r->glomers->challenges[r->glomers->count++] =
	    (struct challenge){.name = words[1], .title = words[2], .node = words + 3, .probe = r->probe};
	return true;
}

static bool
read_probe(struct reader *r, char **words, const struct test_case **probe)
{
	if ((*probe = case_parse_flags(r->arena, words[1], words + 2, &r->error)) == NULL)
		return false;
	return (*probe)->figure_count == 1 || mistake(r, "this line needs exactly one bound");
}

static bool
read_line(struct reader *r, const char *line)
{
	char **words = arena_zero(r->arena, (LAB_WORDS_MAX + 1) * sizeof(*words));
	int count = shell_words_split(r->arena, line, strlen(line), words, LAB_WORDS_MAX);
	struct challenge *last;

	if (count < 2)
		return mistake(r, "an unclosed quote, or too few or too many words");
	if (strcmp(words[0], "control") == 0)
		return read_probe(r, words, &r->glomers->control);
	if (strcmp(words[0], "workload") == 0)
		return read_probe(r, words, &r->probe);
	if (strcmp(words[0], "challenge") == 0)
		return read_challenge(r, words, count);
	if (r->probe == NULL || r->glomers->count == 0)
		return mistake(r, "expected workload or challenge");
	last = &r->glomers->challenges[r->glomers->count - 1];
	if (strcmp(words[0], "mark") == 0)
		return read_trial(r, words, last->marks, &last->mark_count);
	if (strcmp(words[0], "search") == 0 || strcmp(words[0], "beyond") == 0)
		return read_trial(r, words, last->searches, &last->search_count);
	if (strcmp(words[0], "entry") == 0)
		return read_entry(r, words, last);
	if (strcmp(words[0], "glance") == 0)
		last->glance_s = words[1];
	else if (strcmp(words[0], "costs") == 0 && strcmp(words[1], "largest") == 0)
		last->shows_costs = true;
	else if (strcmp(words[0], "takes") == 0 && strcmp(words[1], "--topology") == 0)
		last->takes_topology = true;
	else if (strcmp(words[0], "note") == 0)
		last->note = words[1];
	else
		return mistake(r,
		    "expected workload, challenge, takes, mark, glance, entry, search, beyond, costs largest or note");
	return true;
}

const struct glomers *
glomers_load(struct arena *arena, const char *topology)
{
	struct reader r = {.arena = arena, .glomers = arena_zero(arena, sizeof(*r.glomers)), .topology = topology};
	const char *path = kit_path(arena, GLOMERS_NAME), *why, *line;
	char *text = folder_text(arena, ".", path, &why);

	if (text == NULL)
		errx(EXIT_CRASH, "%s", why);
	for (int number = 1; (line = strsep(&text, "\n")) != NULL; number++) {
		line += strspn(line, " \t");
		if (*line != '\0' && *line != '#' && !read_line(&r, line))
			errx(EXIT_CRASH, "%s:%d: %s", path, number, buffer_string(&r.error));
	}
	if (r.glomers->control == NULL)
		errx(EXIT_CRASH, "%s has no line control", path);
	for (struct challenge *c = r.glomers->challenges; c < r.glomers->challenges + r.glomers->count; c++) {
		if (c->mark_count == 0)
			errx(EXIT_CRASH, "%s: the challenge %s has no line mark", path, c->name);
		if (c->takes_topology && topology != NULL)
			c->title = arena_printf(arena, "%s, topology %s", c->title, topology);
	}
	return r.glomers;
}
