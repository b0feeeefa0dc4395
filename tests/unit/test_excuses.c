/* What each fault excuses, and for how long. */
#include "check_help.h"
#include "harness/check/fault_free.h"

#define LINE(time, f, more)   "{:time " #time "000000, :process :nemesis, :type :info, :f :" f more "}\n"
#define FAULT(time, f)        LINE(time, f, "")
#define ACTED(time, f, acted) LINE(time, f, ", :eddy/acted " #acted)

enum {
	SILENCE = 1 << EXCUSE_SILENCE,
	ERROR = 1 << EXCUSE_ERROR,
	LATE = 1 << EXCUSE_LATE_REPLY,
	ALL = 1 << EXCUSE_ANYTHING
};

/* The request follows the faults in the history. The settling time is 10 s. */
static const struct {
	const char *faults;
	int64_t began_ms, ended_ms;
	int excuses;
} cases[] = {
    {"", 0, 1000, 0},
    {FAULT(1000, "start-partition"), 2000, 3000, SILENCE | ERROR},
    {FAULT(1000, "start-partition"), 0, 3000, SILENCE | ERROR},
    {FAULT(1000, "start-partition"), 90000, 91000, SILENCE | ERROR},
    {FAULT(1000, "start-partition") FAULT(2000, "stop-partition"), 11999, 13000, SILENCE | ERROR},
    {FAULT(1000, "start-partition") FAULT(2000, "stop-partition"), 12000, 13000, ERROR},
    {FAULT(1000, "stop-partition"), 2000, 3000, 0},
    {FAULT(1000, "start-duplicate"), 2000, 3000, ERROR},
    {FAULT(1000, "pause"), 2000, 3000, SILENCE | ERROR | LATE},
    {FAULT(1000, "kill") FAULT(2000, "start"), 20000, 21000, ERROR | LATE},
    {FAULT(1000, "start-lie") FAULT(2000, "stop-lie"), 90000, 91000, SILENCE | ERROR | ALL},
    {FAULT(1000, "start-earthquake"), 90000, 91000, SILENCE | ERROR},
    {FAULT(1000, "no-effect") FAULT(1000, "stored"), 2000, 3000, 0},

    {ACTED(1000, "start-loss", 5000000000), 2000, 4999, 0},
    {ACTED(1000, "start-loss", 5000000000), 2000, 5000, SILENCE | ERROR},
    {ACTED(1000, "start-duplicate", false), 2000, 3000, 0},
    {ACTED(1000, "start-disk", false) ACTED(2000, "stop-disk", false), 2000, 3000, 0},
    {ACTED(1000, "start-lie", false), 2000, 3000, 0},
    {FAULT(0, "start-loss") FAULT(1000, "stop-loss") ACTED(15000, "start-loss", false), 16000, 17000, ERROR},
    {FAULT(0, "start-loss") FAULT(1000, "stop-loss") ACTED(15000, "stop-loss", false), 16000, 17000, ERROR},
};

static int
excuses_of(const struct fault_free *faults, int64_t began_ms, int64_t ended_ms)
{
	int excuses = 0;

	for (enum excuse excuse = 0; excuse < EXCUSES; excuse++)
		excuses |= fault_excuses(faults, excuse, began_ms * MS_NS, ended_ms * MS_NS) << excuse;
	return excuses;
}

static void
follows_the_table(void **)
{
	for (size_t i = 0; i < sizeof(cases) / sizeof(*cases); i++) {
		struct history history;
		struct fault_free faults;

		history_from(&history, cases[i].faults);
		faults = fault_free_after(&history, &(struct check_options){});
		if (excuses_of(&faults, cases[i].began_ms, cases[i].ended_ms) != cases[i].excuses)
			fail_msg("case %zu: %s", i, cases[i].faults);
		history_free(&history);
	}
}

static void
a_scheduler_is_a_fault_that_lasts(void **)
{
	const struct fault_free faults = fault_free_begin(&(struct check_options){.is_never_fault_free = true});

	assert_int_equal(excuses_of(&faults, 90000, 91000), SILENCE | ERROR);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(follows_the_table),
	    cmocka_unit_test(a_scheduler_is_a_fault_that_lasts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
