/* Counts the rows of each workload. They stand next to each other in the table. */
#include "case_overview.h"

#include <stdio.h>
#include <string.h>

#include "harness/run/faults/fault.h"
#include "harness/shell/shell_words.h"

#define COLUMNS "%-16s %-12s "

/* What a range of rows has shown. */
struct tally {
	int workloads;
	int nodes, nodes_passed; /* the cases without a planted bug */
	int bugs, bugs_caught;
	unsigned faults; /* the set of faults in the cases without a planted bug */
};

static unsigned
faults_of(const struct test_case *c)
{
	const char *names = case_flag(c, "--nemesis");
	unsigned set = 0;

	for (int i = 0; i < FAULT_KINDS && names != NULL; i++)
		if (strstr(names, faults[i].name) != NULL)
			set |= FAULT_BIT(i);
	return set;
}

/* Returns the first row of the next workload, or `end`. */
static const struct row *
next_workload(const struct row *first, const struct row *end)
{
	const struct row *row = first;

	while (row < end && strcmp(row->test->workload, first->test->workload) == 0)
		row++;
	return row;
}

static struct tally
count_rows(const struct row *first, const struct row *end)
{
	struct tally tally = {0};

	for (const struct row *row = first; row < end; row = next_workload(row, end))
		tally.workloads++;
	for (const struct row *row = first; row < end; row++) {
		if (case_is_broken(row->test)) {
			tally.bugs++;
			tally.bugs_caught += case_row_passed(row);
		} else {
			tally.nodes++;
			tally.nodes_passed += case_row_passed(row);
			tally.faults |= faults_of(row->test);
		}
	}
	return tally;
}

static void
print_nodes(const char *workload, const struct tally *tally)
{
	const char *separator = "";
	char count[32];

	snprintf(count, sizeof(count), "%d program%s", tally->nodes, tally->nodes == 1 ? "" : "s");
	printf(COLUMNS, workload, count);
	if (tally->nodes_passed == tally->nodes)
		printf("passed    ");
	else
		printf("%d FAILED  ", tally->nodes - tally->nodes_passed);
	for (int i = 0; i < FAULT_KINDS; i++) {
		if ((tally->faults & FAULT_BIT(i)) != 0) {
			printf("%s%s", separator, faults[i].name);
			separator = ", ";
		}
	}
	puts(tally->faults == 0 ? "no faults" : "");
}

static void
print_workload(const struct row *first, const struct row *end)
{
	const struct tally tally = count_rows(first, end);

	print_nodes(first->test->workload, &tally);
	for (const struct row *row = first; row < end; row++)
		if (case_is_broken(row->test))
			printf(COLUMNS "%s    %s\n", "", "planted bug", case_row_passed(row) ? "caught" : "MISSED",
			    row->test->node);
}

int
case_overview_height(const struct case_table *view)
{
	const struct tally first = count_rows(view->rows, view->rows + view->first_group);

	return 1 + first.workloads + first.bugs;
}

void
case_overview_print_header(void)
{
	printf(COLUMNS "result    faults in these tests, or the bug\n", "workload", "tested");
}

void
case_overview_add(const struct case_table *view, size_t row)
{
	const struct row *end = view->rows + view->first_group, *next = view->rows + row + 1;

	for (const struct row *first = view->rows; first < end; first = next_workload(first, end))
		if (next_workload(first, end) == next)
			print_workload(first, next);
}

void
case_overview_print_others(const struct case_table *view)
{
	const struct tally others = count_rows(view->rows + view->first_group, view->rows + view->count);

	if (others.workloads > 0)
		printf("%d other workload%s: %d of %d programs passed, %d of %d planted bugs caught\n",
		    others.workloads, others.workloads == 1 ? "" : "s", others.nodes_passed, others.nodes,
		    others.bugs_caught, others.bugs);
	putchar('\n');
}

static void
print_command(const char *purpose, const char *const words[])
{
	struct buffer line = {0};

	shell_words_quote_all(&line, words);
	printf("%-22s%s\n", purpose, buffer_string(&line));
	buffer_free(&line);
}

void
case_overview_print_next(const struct case_table *view)
{
	const struct row *end = view->rows + view->first_group, *largest = view->rows;
	const char *eddy = largest->runs[0]->options->eddy, *workload;

	for (const struct row *row = view->rows; row < end; row = next_workload(row, end))
		if (next_workload(row, end) - row > next_workload(largest, end) - largest)
			largest = row;
	workload = largest->test->workload;
	putchar('\n');
	print_command("To play in a browser:", (const char *const[]){eddy, "play", largest->test->node, NULL});
	for (const struct row *row = largest; row < next_workload(largest, end); row++)
		if (case_is_broken(row->test))
			print_command("To see a bug caught:",
			    (const char *const[]){eddy, "sim", workload, row->test->node, NULL});
	print_command("To see each test:", (const char *const[]){eddy, "cases", "--workload", workload, NULL});
	print_command("To test your program:", (const char *const[]){eddy, "sim", workload, "./my-node", NULL});
}
