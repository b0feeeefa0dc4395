/*
 * objects TYPE OPERATIONS PROCESSES CRASHES VALUES SEED [LATE [LIES]]: prints a history of one object that all
 * processes use without a pause, for `eddy check`. struct true_shape says what the numbers mean. The type `log` is a
 * register in Porcupine's form, where a compare-and-set that failed has found another value.
 */
#include <err.h>
#include <inttypes.h>
#include <stdio.h>

#include "tests/unit/true_object.h"

#define NUMBER_MAX 100000000

static const struct {
	const char *name;
	enum true_type type;
	bool is_log;
} types[] = {
    {"register", TRUE_REGISTER, false},
    {"log", TRUE_REGISTER, true},
    {"mutex", TRUE_MUTEX, false},
    {"fifo-queue", TRUE_QUEUE, false},
    {"multi-register", TRUE_REGISTERS, false},
};

static int
number(const char *text, int least, int most)
{
	const char *error;
	int result = (int)strtonum(text, least, most, &error);

	if (error != NULL)
		errx(2, "%s is %s", text, error);
	return result;
}

static void
print_log(const struct history *history)
{
	struct buffer value = {0};

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		value.length = 0;
		edn_write(&value, op->value);
		printf("INFO  jepsen.util - %" PRId64 "\t:%s\t:%s\t%s\n", op->process, op_type_name(op->type), op->f,
		    buffer_string(&value));
	}
	buffer_free(&value);
}

int
main(int argc, char **argv)
{
	for (size_t i = 0; argc >= 7 && argc <= 9 && i < sizeof(types) / sizeof(types[0]); i++) {
		struct true_shape shape = {.type = types[i].type};
		struct history history;

		if (strcmp(types[i].name, argv[1]) != 0)
			continue;
		shape.operations = number(argv[2], 1, NUMBER_MAX);
		shape.processes = number(argv[3], 1, TRUE_PROCESSES);
		shape.crashes = number(argv[4], 0, 1000);
		shape.values = number(argv[5], 0, NUMBER_MAX);
		shape.late = argc > 7 ? number(argv[7], 0, 1000) : 0;
		shape.lies = argc > 8 ? number(argv[8], 0, 1000) : 0;
		true_history(&history, &shape, (uint64_t)number(argv[6], 0, NUMBER_MAX));
		if (types[i].is_log)
			print_log(&history);
		else
			history_write(&history, stdout);
		history_free(&history);
		return fclose(stdout) == 0 ? 0 : 1;
	}
	errx(2, "usage: objects TYPE OPERATIONS PROCESSES CRASHES VALUES SEED [LATE [LIES]]");
}
