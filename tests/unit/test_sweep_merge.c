/*
 * However a sweep is split, ordered and interrupted, its merged parts give the exit status, the summary and the report
 * of a single sweep. A part only grows, so cutting its file at any byte stands for an interruption at any moment.
 * SPLITS in the environment sets the number of ways that are drawn for each sweep.
 */
#include "runs.h"

#include <fcntl.h>

#include "harness/os/file_read.h"
#include "harness/run/child/in_child.h"
#include "harness/search/sweep/sweep.h"
#include "harness/shell/shell_words.h"
#include "harness/source/source.h"
#include "harness/value/random.h"

#define SEEDS  12
#define SPLITS 3

#define LOSSY "-w broadcast --node broken:broadcast-once --nemesis partition --nemesis-interval 1 "
#define RARE  LOSSY "--node-count 3 --rate 1 --time-limit 2 "

static const struct sample {
	const char *flags;
	const char *shows; /* in the outcome of the single sweep */
} samples[] = {
    /* Single seeds of this right node have no successful cas. */
    {"-w lin-kv --node lin-kv --node-count 1 --concurrency 2 --time-limit 4 -q", "status 0"},
    {RARE "-q", "\"failures\": 1,"},
    {RARE "--failures 2 --minimise=false", "\"failures\": 2,"},
    /* The search for a cause ends by the clock after as many seconds, so the budget is ample. */
    {"-w echo --node broken:echo-wrong --node-count 1 --time-limit 1 --rate 2 --failures 2 --minimise-work 3600",
	"The run was shrunk"},
    {LOSSY "--node-count 5 --rate 20 --time-limit 6 --message-limit 500 --failures 100 -q", "\"cut_short\""},
    {"-w echo --node echo --time-limit 12 --message-limit 125", "status 2"},
    {"-w lin-kv --node lin-kv --node-count 2 --concurrency 4 --time-limit 1 --rate 1 --latency 3000",
	"never_succeeded"},
    {"-w echo --node echo --swarm --time-limit 1 --rate 5 -q", "status 0"},
};

static struct arena arena;

/* Removes the summary and the report, and returns them with the status. */
static const char *
outcome_of(int status)
{
	struct buffer files = {0};
	const char *outcome;

	assert_true(file_read(&files, "summary", FILE_READ_ALL) && file_read(&files, "report", FILE_READ_ALL));
	outcome = arena_printf(&arena, "status %d\n%s", status, buffer_string(&files));
	unlink("summary");
	unlink("report");
	buffer_free(&files);
	return outcome;
}

static const char *
sweep_with(const char *flags, const char *more)
{
	static char output[1 << 16];
	const char *line = arena_printf(&arena, "%s %s --summary summary --junit report", flags, more);
	const int saved = dup(STDERR_FILENO), nowhere = open("/dev/null", O_WRONLY);
	int status;

	dup2(nowhere, STDERR_FILENO);
	status = sweep(line, NULL, output, sizeof(output));
	dup2(saved, STDERR_FILENO);
	close(saved);
	close(nowhere);
	return outcome_of(status);
}

static int
run_merge(void *arg)
{
	struct shell_words *words = arg;

	return merge_main(words->count, words->items);
}

static const char *
merge(int parts)
{
	struct shell_words words = {.arena = &arena};

	shell_words_add_all(&words, arena_printf(&arena, "merge --seeds %d --summary summary --junit report", SEEDS));
	for (int i = 0; i < parts; i++)
		shell_words_add(&words, arena_printf(&arena, "%d.part", i));
	return outcome_of(in_child_run(run_merge, &words, true));
}

/* A part that goes on must also end as it would have without the interruption. */
static void
make_part(struct random *random, const char *flags, const char *seeds, int number)
{
	const char *path = arena_printf(&arena, "%d.part", number), *whole;
	const char *more =
	    arena_printf(&arena, "--seeds %s --part %s --jobs %d", seeds, path, (int)ONE_OF(random, 1, 3));
	struct stat file;

	unlink(path);
	whole = sweep_with(flags, more);
	while (random_below(random, 2) == 0) {
		assert_int_equal(stat(path, &file), 0);
		assert_int_equal(truncate(path, (off_t)random_below(random, (uint64_t)file.st_size + 1)), 0);
		assert_string_equal(sweep_with(flags, more), whole);
	}
}

/* Returns the number of parts. Some overlap, and their names are in any order. */
static int
make_parts(struct random *random, const char *flags)
{
	const uint64_t size = (uint64_t)ONE_OF(random, 1, 4, 8, 2 * SEEDS);
	const char *ranges[SEEDS];
	int *order, count = 0;

	for (int first = 1, last; first <= SEEDS; first = last + 1) {
		last = first + (int)random_below(random, size);
		last = last < SEEDS ? last : SEEDS;
		ranges[count] =
		    arena_printf(&arena, "%d..%d", first - (first > 1 && random_below(random, 4) == 0), last);
		count++;
	}
	order = random_order(random, count);
	for (int i = 0; i < count; i++)
		make_part(random, flags, ranges[order[i]], i);
	free(order);
	return count;
}

static void
check_sample(const struct sample *sample, uint64_t splits)
{
	const char *single = sweep_with(sample->flags, arena_printf(&arena, "--seeds %d", SEEDS));

	assert_shows(single, sample->shows);
	for (uint64_t split = 1; split <= splits; split++) {
		struct random random;
		const char *merged;

		random_seed(&random, split, sample->flags, 0);
		merged = merge(make_parts(&random, sample->flags));
		if (strcmp(merged, single) != 0) {
			printf("merged:\n%s\nsingle:\n%s\n", merged, single); /* too long for fail_msg() */
			fail_msg("split %d of %s differs", (int)split, sample->flags);
		}
	}
	arena_free(&arena);
}

static void
test_parts_give_the_single_sweep(void **state)
{
	const char *splits = getenv("SPLITS");

	(void)state;
	setenv(SOURCE_VARIABLE, "off", 1);
	assert_int_equal(chdir(directory), 0);
	for (size_t i = 0; i < sizeof(samples) / sizeof(*samples); i++)
		check_sample(&samples[i], splits != NULL ? strtoull(splits, NULL, 10) : SPLITS);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(test_parts_give_the_single_sweep)};

	return cmocka_run_group_tests(tests, make_directory, remove_directory);
}
