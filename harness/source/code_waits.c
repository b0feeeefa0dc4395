/* Counts the strands by the places at which they wait. */
#include "code_waits.h"

#include <sys/param.h>

#include "harness/explain/words.h"

#define WAITS_MAX 3

/* Returns "node.go:32 in learn, from node.go:61 in handle". */
static const char *
wait_words(struct execution *x, const struct strand *strand)
{
	const struct code_stack *stack = &strand->wait;
	const struct code_file *file = stack->frames[0]->function->file;
	const char *words = NULL;
	size_t i = 0;

	while (stack->frames[i] != execution_wait(strand))
		i++;
	for (size_t j = 0; j < MIN(stack->count, MAX(i, 1) + 1); j++)
		if (j == 0 || j >= i)
			words = words_join(&x->arena, words, ", from ",
			    arena_printf(&x->arena, "%s in %s",
				execution_place(x, stack->frames[j]) +
				    (j > 0 && stack->frames[j]->function->file == file ? strlen(file->name) : 0),
				stack->frames[j]->function->name));
	return words;
}

static void
count_wait(struct execution *x, const struct strand *strand, struct value_table *places, struct number_map *counts)
{
	++*number_map_add(counts, value_table_add(places, value_string(&x->arena, wait_words(x, strand))), 0);
}

static void
write_ended_reader(struct buffer *to, const struct episodes *all)
{
	const struct execution *x = all->execution;
	const size_t step = execution_ended_reader(x);
	const struct trace_message *last = step != 0 ? x->steps[step].turn.after : NULL;

	if (last != NULL && transcript_entry(all->transcript, last)->row != 0)
		buffer_printf(to, "No %s of %s reads stdin since row %zu.\n", x->strand_word,
		    trace_name(x->trace, last->dest), transcript_entry(all->transcript, last)->row);
}

/* All that wait for a lock come first, in the order in which they began to wait. Then come the oldest of the others. */
void
code_waits_write(struct buffer *to, const struct episodes *all)
{
	struct execution *x = all->execution;
	struct value_table places = {0}; /* in the reverse order */
	struct number_map counts = {0};
	size_t others, shown;
	int node = -1;

	write_ended_reader(to, all);
	for (const struct strand *s = x->strands; s != NULL; s = s->next) {
		if (execution_wait(s) == NULL)
			continue;
		node = s->node;
		if (!execution_waits_for_lock(s))
			count_wait(x, s, &places, &counts);
	}
	others = places.count;
	for (size_t i = x->step_count; i > 0; i--)
		if (x->steps[i].strand->last_step == i && execution_waits_for_lock(x->steps[i].strand))
			count_wait(x, x->steps[i].strand, &places, &counts);
	shown = MAX(WAITS_MAX, places.count - others);
	for (size_t i = 0; i < MIN(places.count, shown); i++) {
		const size_t place = places.count - 1 - i, count = (size_t)*number_map_add(&counts, place, 0);

		buffer_printf(to, "At %s, %s of %s wait%s at %s.", words_time(&x->arena, x->waits_ns),
		    words_count(&x->arena, count, x->strand_word), trace_name(x->trace, node), count == 1 ? "s" : "",
		    places.values[place]->text);
		if (i + 1 == shown && place > 0)
			buffer_printf(to, " Others wait at %s.", words_count(&x->arena, place, "more place"));
		buffer_append_char(to, '\n');
	}
}
