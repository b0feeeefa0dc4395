/* Chooses the rows that are nearest to the witnesses, and gives each bar the room that its words need. */
#include "history_figure.h"

#include <inttypes.h>
#include <stdlib.h>
#include <sys/param.h>

#include "cycle_figure.h"
#include "harness/explain/fault_words.h"
#include "harness/value/excerpt.h"
#include "markup.h"
#include "utf8.h"

#define OPERATIONS 24 /* beside the witnesses, and half as many faults */
#define BARS_MAX   (FINDING_OPS + OPERATIONS + OPERATIONS / 2)
#define WIDTH      1200 /* a wider picture gets fewer of them, down to 2 */

#define LEFT   90
#define TRACK  26
#define STEP   10 /* at least, from one event to the next */
#define LETTER 7  /* few letters are wider */

#define VALUE_BYTES   22
#define WITNESS_BYTES 56
#define TOOLTIP_BYTES 400

struct bar {
	size_t row;
	const struct op *begin, *end; /* the same for a fault, and for an operation without a completion */
	bool is_witness;
	int64_t distance; /* from the nearest witness, in lines of the history */
	const char *label;
	int track, left, right;
};

struct drawing {
	struct arena arena;
	const struct explanation *e;
	const struct history *history;
	struct bar bars[BARS_MAX];
	size_t count;
	int64_t tracks[BARS_MAX]; /* their processes, ascending */
	int track_count, width;
};

/* ---- which rows ---------------------------------------------------------- */

static struct bar
bar_of(const struct drawing *d, size_t row)
{
	const struct op *op = d->e->transcript.rows[row].op;
	const struct op *end = op_is_client(op) ? op_partner(d->history, op) : NULL;

	return (struct bar){.row = row, .begin = op, .end = end != NULL && end > op ? end : op, .distance = INT64_MAX};
}

/* Returns the key of the first witness if all values are [key value], or else NULL. */
static const struct value *
find_key(const struct drawing *d)
{
	for (const struct op *op = d->history->ops; op < d->history->ops + d->history->count; op++)
		if (op_is_client(op) && op->type == OP_INVOKE &&
		    (!value_is_pair(op->value) || value_is_sequence(value_at(op->value, 0))))
			return NULL;
	return d->count > 0 ? evidence_item(d->bars[0].begin->value, 0) : NULL;
}

static bool
has_row(const struct drawing *d, size_t row)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->bars[i].row == row)
			return true;
	return false;
}

/* What follows a witness counts as further away than what leads up to it. */
static void
measure(const struct drawing *d, struct bar *bar, size_t witnesses)
{
	if (witnesses == 0)
		bar->distance = d->history->ops + d->history->count - bar->end;
	for (const struct bar *w = d->bars; w < d->bars + witnesses; w++)
		bar->distance = MIN(bar->distance, MAX(MAX(w->begin - bar->end, 4 * (bar->begin - w->end)), 0));
}

/* Adds the `most` nearest rows: of clients with this key (NULL: any), or else of faults that are not after `last`. */
static void
add_nearest(struct drawing *d, size_t witnesses, size_t most, const struct value *key, const struct op *last)
{
	const struct transcript *t = &d->e->transcript;
	struct bar *nearest = d->bars + d->count;
	size_t count = 0;

	for (size_t row = 1; row <= t->count; row++) {
		const struct op *op = t->rows[row].op;
		struct bar bar;
		size_t at;

		if (op == NULL || op_is_client(op) != (last == NULL) || (last != NULL && op > last) ||
		    t->rows[row].kind == TRANSCRIPT_AFTERMATH ||
		    (key != NULL && !value_equal(evidence_item(op->value, 0), key)) || has_row(d, row))
			continue;
		bar = bar_of(d, row);
		if (bar.end->type == OP_FAIL && op_is_client(op)) /* it has had no effect */
			continue;
		measure(d, &bar, witnesses);
		for (at = count; at > 0 && nearest[at - 1].distance > bar.distance; at--)
			if (at < most)
				nearest[at] = nearest[at - 1];
		if (at < most)
			nearest[at] = bar;
		count = MIN(count + 1, most);
	}
	d->count += count;
}

/* Chooses `most` operations beside the witnesses. Returns the key to which they are confined, or NULL. */
static const struct value *
choose(struct drawing *d, size_t most)
{
	const struct finding *finding = &d->e->finding;
	const struct op *last = d->history->ops;
	const struct value *key;
	size_t witnesses;

	for (size_t i = 0; i < finding->op_count; i++) {
		const size_t row = finding_row(finding, &d->e->transcript, finding->ops[i]);

		if (row > 0 && !has_row(d, row)) {
			d->bars[d->count] = bar_of(d, row);
			d->bars[d->count++].is_witness = true;
		}
	}
	witnesses = d->count;
	add_nearest(d, witnesses, most, key = find_key(d), NULL);
	for (size_t i = 0; i < d->count; i++)
		last = MAX(last, d->bars[i].end);
	add_nearest(d, witnesses, MAX(most / 2, 2), NULL, last);
	return key;
}

/* ---- where they go ------------------------------------------------------- */

static const char *
words_of(struct drawing *d, const struct bar *bar, size_t bytes)
{
	const struct op *op = bar->end->type == OP_OK ? bar->end : bar->begin;
	const size_t number = cycle_figure_number(d->e, bar->row);
	struct buffer text = {0};

	buffer_printf(&text, "%zu: ", transcript_number(&d->e->transcript, bar->row));
	if (number > 0)
		buffer_printf(&text, "T%zu, ", number);
	if (!op_is_client(op)) {
		const char *words = fault_words(&d->arena, d->history, op);

		excerpt_text(&text, words, strlen(words), 2 * bytes);
		return words_take(&d->arena, &text);
	}
	buffer_printf(&text, "%s ", op->f);
	excerpt_edn(&text, op->value, bytes);
	if (bar->end->type != OP_OK)
		buffer_append_string(&text, bar->end->type == OP_FAIL ? " (failed)" : " (unknown)");
	return words_take(&d->arena, &text);
}

static int
by_number(const void *a, const void *b)
{
	return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

/* Returns the track of a process, or else the number of tracks. */
static int
track_of(const struct drawing *d, int64_t process)
{
	int track = 0;

	while (track < d->track_count && d->tracks[track] != MAX(process, PROCESS_NEMESIS))
		track++;
	return track;
}

static void
assign_tracks(struct drawing *d)
{
	for (size_t i = 0; i < d->count; i++)
		if (track_of(d, d->bars[i].begin->process) == d->track_count)
			d->tracks[d->track_count++] = MAX(d->bars[i].begin->process, PROCESS_NEMESIS);
	qsort(d->tracks, (size_t)d->track_count, sizeof(*d->tracks), by_number);
	for (size_t i = 0; i < d->count; i++)
		d->bars[i].track = track_of(d, d->bars[i].begin->process);
}

/* Returns the bar whose beginning or end comes next, or NULL. One that has not begun has no `left`. */
static struct bar *
next_event(struct drawing *d)
{
	struct bar *next = NULL;

	for (struct bar *bar = d->bars; bar < d->bars + d->count; bar++)
		if (bar->right == 0 && (next == NULL || (bar->left == 0 ? bar->begin : bar->end) <
							    (next->left == 0 ? next->begin : next->end)))
			next = bar;
	return next;
}

static void
lay_out(struct drawing *d)
{
	int x = LEFT;

	assign_tracks(d);
	for (struct bar *bar; (bar = next_event(d)) != NULL; x += STEP) {
		if (bar->left == 0) {
			bar->left = x;
			bar->label = words_of(d, bar, bar->is_witness ? WITNESS_BYTES : VALUE_BYTES);
		} else {
			bar->right = x =
			    MAX(x, bar->left + LETTER * (int)utf8_count(bar->label, strlen(bar->label)) + 8);
		}
	}
	d->width = x;
}

/* ---- drawing ------------------------------------------------------------- */

static void
draw_bar(struct drawing *d, const struct bar *bar, FILE *out)
{
	const bool is_listed = d->e->slice.shown_as != NULL && d->e->slice.shown_as[bar->row] != 0;
	const int y = bar->track * TRACK + 2;

	fprintf(out, "<a class=\"%s%s\"", op_is_client(bar->begin) ? op_type_name(bar->end->type) : "fault",
	    bar->is_witness ? " told" : "");
	if (is_listed)
		fprintf(out, " href=\"#row=%zu\"", transcript_number(&d->e->transcript, bar->row));
	fputs("><title>", out);
	markup_text(out, words_of(d, bar, TOOLTIP_BYTES));
	fprintf(out, ", indices %" PRId64 " to %" PRId64, bar->begin->index, bar->end->index);
	if (bar->begin->time >= 0)
		fprintf(
		    out, ", %s to %s", words_time(&d->arena, bar->begin->time), words_time(&d->arena, bar->end->time));
	fprintf(out, "</title><rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" rx=\"4\"/><text x=\"%d\" y=\"%d\">",
	    bar->left, y, bar->right - bar->left, TRACK - 5, bar->left + 4, y + 15);
	markup_text(out, bar->label);
	fputs("</text></a>\n", out);
}

void
history_figure_write(const struct explanation *e, FILE *out)
{
	struct drawing d = {.e = e, .history = e->transcript.history};
	const struct value *key = NULL;

	if (e->transcript.count == 0)
		return;
	for (size_t most = OPERATIONS; most >= 2 && (d.width == 0 || d.width > WIDTH); most = most * 3 / 4) {
		d.count = 0;
		d.track_count = 0;
		key = choose(&d, most);
		lay_out(&d);
	}
	fprintf(out, "<div class=\"figure tracks\"><svg class=\"names\" width=\"%d\" height=\"%d\">\n", LEFT,
	    d.track_count * TRACK);
	for (int i = 0; i < d.track_count; i++)
		fprintf(out, "<text y=\"%d\">%s</text>\n", i * TRACK + 17,
		    d.tracks[i] >= 0 ? arena_printf(&d.arena, "process %" PRId64, d.tracks[i]) : "faults");
	/* A narrow page squeezes the picture before it hides a part of it. */
	fprintf(out,
	    "</svg><svg width=\"%d\" height=\"%d\" viewBox=\"%d 0 %d %d\" preserveAspectRatio=\"none\" "
	    "style=\"min-width:%dpx\" aria-label=\"The operations around the failure\">\n",
	    d.width - LEFT + 2, d.track_count * TRACK, LEFT - 2, d.width - LEFT + 2, d.track_count * TRACK,
	    (d.width - LEFT) * 2 / 3);
	for (int i = 0; i < d.track_count; i++)
		fprintf(out, "<path d=\"M0 %dH%d\"/>", i * TRACK + TRACK / 2, d.width);
	for (size_t i = 0; i < d.count; i++)
		draw_bar(&d, &d.bars[i], out);
	fputs("</svg></div>\n<p>These are the nearest operations that did not fail", out);
	if (key != NULL) {
		fputs(", on the key ", out);
		markup_value(out, key, VALUE_BYTES);
	}
	fprintf(out, ", with %s. Time goes to the right, not to scale.</p>\n",
	    e->transcript.shows_indices ? "their indices in the history" : "the numbers of their rows");
	arena_free(&d.arena);
}
