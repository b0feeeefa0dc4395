/* Draws with time going to the right. */
#include "diagram.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "bands.h"
#include "harness/network/loop.h"
#include "harness/run/workload.h"
#include "markup.h"
#include "memory.h"

#define LEFT       70
#define ROW        46 /* between the lines of nodes */
#define MESSAGES   1000
#define EVENT      14 /* the width that an event gets */
#define OPERATIONS 10000
#define OP_ROW     18
#define BODY_MAX   300

static const char style[] =
    "<style>svg{font:12px system-ui,sans-serif;color:#222;background:#fff}text{fill:currentColor}"
    ".life{stroke:currentColor;opacity:.4}.sent{stroke:#2878b8}.lost{stroke:#c03040;stroke-dasharray:4 3}"
    ".told{stroke-width:3}.fault{fill:#c60;opacity:.14}.ok{fill:#2878b8}.info{fill:#d89000}.fail{fill:#c03040}"
    ".bar{opacity:.8}.told.bar{stroke:currentColor;opacity:1}"
    "@media(prefers-color-scheme:dark){svg,body{color:#ddd;background:#181a1c}.sent{stroke:#6ab0e8}"
    ".lost{stroke:#f06070}}</style>\n";

/* ---- messages --------------------------------------------------------------------------- */

struct excerpt
diagram_excerpt(const struct recording *r, size_t max)
{
	size_t count = r->trace->message_count, first = 0;

	if (count > max && r->story != NULL && r->story->message_count > 0) {
		size_t told = (size_t)(r->story->messages[0] - r->trace->messages);

		first = told > max / 2 ? told - max / 2 : 0;
		first = first + max > count ? count - max : first;
	}
	return (struct excerpt){first, first + (count - first < max ? count - first : max)};
}

static bool
is_told(const struct recording *r, const struct trace_message *message)
{
	for (size_t i = 0; r->story != NULL && i < r->story->message_count; i++)
		if (r->story->messages[i] == message)
			return true;
	return false;
}

/* n2 comes before n10. */
static int
by_name(const char *a, const char *b)
{
	size_t one = strlen(a), other = strlen(b);

	return one != other ? (one > other) - (one < other) : strcmp(a, b);
}

static int
line_count(const struct trace *trace)
{
	int count = 1;

	for (size_t e = 0; e < trace->endpoint_count; e++)
		count += trace->endpoints[e].kind != ENDPOINT_CLIENT;
	return count;
}

/* The line of each endpoint: all clients share the first; nodes and then services have one each, by name. */
static int *
lines_of(const struct trace *trace)
{
	int *lines = memory_zero((trace->endpoint_count + 1) * sizeof(*lines));

	for (size_t e = 0; e < trace->endpoint_count; e++) {
		const struct trace_endpoint *one = &trace->endpoints[e];

		lines[e] = one->kind != ENDPOINT_CLIENT;
		for (size_t k = 0; k < trace->endpoint_count && lines[e] > 0; k++) {
			const struct trace_endpoint *other = &trace->endpoints[k];

			lines[e] +=
			    other->kind != ENDPOINT_CLIENT &&
			    (other->kind != one->kind ? other->kind < one->kind : by_name(other->name, one->name) < 0);
		}
	}
	return lines;
}

static void
draw_band(FILE *out, const struct band *band, double from, double to, int height)
{
	fprintf(out, "<rect class=\"fault\" x=\"%.1f\" y=\"0\" width=\"%.1f\" height=\"%d\"><title>%s</title></rect>\n",
	    from, to - from, height, band->name);
}

/*
 * Each event gets the same room, since in a simulation many have the same time. `first` is the place of the first event
 * in the picture.
 */
static int
x_of_place(size_t first, size_t place)
{
	return LEFT + EVENT * (int)(place > first ? place - first : 0);
}

/* The place of the first event that is not earlier. */
static size_t
place_at(const struct trace *trace, int64_t time)
{
	size_t low = 0, high = trace->event_count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		const struct trace_message *m = &trace->messages[trace->events[middle].message];

		if ((trace->events[middle].what == TRACE_SEND ? m->sent_ns : m->ended_ns) < time)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static void
draw_message(FILE *out, const struct recording *r, const struct trace_message *m, size_t first, const int *lines)
{
	bool lost = m->dropped != NULL || m->ended == TRACE_NEVER;
	int x1 = x_of_place(first, m->sent), x2 = x_of_place(first, m->ended == TRACE_NEVER ? m->sent + 1 : m->ended);
	int y1 = ROW * lines[m->src] + ROW, y2 = ROW * lines[m->dest] + ROW;
	struct buffer body = {0};

	fprintf(out, "<path class=\"%s%s\" marker-end=\"url(#%s)\" d=\"M%d %dL%d %d\"><title>", lost ? "lost" : "sent",
	    is_told(r, m) ? " told" : "", lost ? "cross" : "arrow", x1, y1, x2, lost ? (y1 + y2) / 2 : y2);
	fprintf(out, "%.3f s ", (double)m->sent_ns / S_NS);
	markup_text(out, trace_name(r->trace, m->src));
	fputs(" to ", out);
	markup_text(out, trace_name(r->trace, m->dest));
	fputs(": ", out);
	trace_excerpt(&body, m, TRACE_EXCERPT_MAX);
	markup_text(out, buffer_string(&body));
	buffer_free(&body);
	fputs("</title></path>\n", out);
}

/* The places of the picture's first and last events. */
static void
find_events(const struct trace *trace, const struct excerpt *shown, size_t *first, size_t *last)
{
	*first = shown->end > shown->first ? trace->messages[shown->first].sent : 0;
	*last = *first;
	for (size_t i = shown->first; i < shown->end; i++) {
		const struct trace_message *m = &trace->messages[i];

		*last = m->sent > *last ? m->sent : *last;
		/* What arrived much later ends at the edge. */
		if (m->ended != TRACE_NEVER && m->ended > *last &&
		    m->ended - *first <= 2 * (shown->end - shown->first) + 100)
			*last = m->ended;
	}
}

static void
draw_frame(const struct recording *r, FILE *out, size_t first, size_t last, const int *lines)
{
	int width = x_of_place(first, last) + 20, height = ROW * (line_count(r->trace) + 1);
	struct band bands[BANDS_MAX];
	size_t count = bands_find(r->history, bands);

	fprintf(out,
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n%s"
	    "<defs><marker id=\"arrow\" markerWidth=\"8\" markerHeight=\"8\" refX=\"7\" refY=\"4\" orient=\"auto\" "
	    "markerUnits=\"userSpaceOnUse\"><path d=\"M0 0L8 4L0 8z\" fill=\"#888\"/></marker><marker id=\"cross\" "
	    "markerWidth=\"10\" markerHeight=\"10\" refX=\"5\" refY=\"5\" markerUnits=\"userSpaceOnUse\">"
	    "<path d=\"M1 1L9 9M9 1L1 9\" stroke=\"#c03040\"/></marker></defs>\n",
	    width, height, style);
	for (size_t i = 0; i < count; i++) {
		size_t from = place_at(r->trace, bands[i].from), to = place_at(r->trace, bands[i].to);

		if (from <= last && to > first)
			draw_band(
			    out, &bands[i], x_of_place(first, from), x_of_place(first, to > last ? last : to), height);
	}
	fprintf(out, "<text x=\"4\" y=\"%d\">clients</text><path class=\"life\" d=\"M%d %dH%d\"/>\n", ROW + 4, LEFT,
	    ROW, width);
	for (size_t e = 0; e < r->trace->endpoint_count; e++) {
		if (lines[e] == 0)
			continue;
		fprintf(out, "<text x=\"4\" y=\"%d\">", ROW * lines[e] + ROW + 4);
		markup_text(out, r->trace->endpoints[e].name);
		fprintf(out, "</text><path class=\"life\" d=\"M%d %dH%d\"/>\n", LEFT, ROW * lines[e] + ROW, width);
	}
}

void
diagram_messages(const struct recording *r, FILE *out)
{
	const struct excerpt shown = diagram_excerpt(r, MESSAGES);
	int *lines = lines_of(r->trace);
	size_t first, last;

	find_events(r->trace, &shown, &first, &last);
	draw_frame(r, out, first, last, lines);
	for (size_t i = shown.first; i < shown.end; i++)
		draw_message(out, r, &r->trace->messages[i], first, lines);
	fprintf(out, "<text x=\"%d\" y=\"16\">%zu of %" PRIu64 " messages</text>\n</svg>\n", LEFT,
	    shown.end - shown.first, r->sent);
	free(lines);
}

/* ---- operations ------------------------------------------------------------------------------ */

/* The row of the process, or of one that crashed and was not replaced yet, or a new one. */
static int
row_of(int64_t *owners, bool *crashed, int *count, int64_t process)
{
	int free_row = -1;

	for (int row = 0; row < *count; row++) {
		if (owners[row] == process)
			return row;
		if (crashed[row] && free_row == -1)
			free_row = row;
	}
	if (free_row == -1)
		free_row = (*count)++;
	owners[free_row] = process;
	crashed[free_row] = false;
	return free_row;
}

int
diagram_rows(const struct history *history, int *rows)
{
	int64_t *owners = memory_alloc((history->count + 1) * sizeof(*owners));
	bool *crashed = memory_zero((history->count + 1) * sizeof(*crashed));
	int count = 0;

	for (size_t i = 0; i < history->count; i++) {
		const struct op *op = &history->ops[i];

		rows[i] = -1;
		if (!op_is_client(op))
			continue;
		rows[i] = row_of(owners, crashed, &count, op->process);
		if (op->type == OP_INFO)
			crashed[rows[i]] = true;
	}
	free(owners);
	free(crashed);
	return count;
}

struct scale {
	int64_t from, to; /* nanoseconds */
	int width;
};

static double
x_of(const struct scale *scale, int64_t time)
{
	time = time < scale->from ? scale->from : time > scale->to ? scale->to : time;
	return LEFT +
	       (double)(scale->width - LEFT - 10) * (double)(time - scale->from) / (double)(scale->to - scale->from);
}

static void
draw_op(FILE *out, const struct recording *r, const struct op *op, const struct scale *scale, int row)
{
	const struct op *invocation = &r->history->ops[op->pair];
	double x = x_of(scale, invocation->time), width = x_of(scale, op->time) - x;
	bool told = false;

	for (size_t i = 0; r->story != NULL && i < r->story->op_count; i++)
		told = told || r->story->ops[i] == op;
	fprintf(out, "<rect class=\"bar %s%s\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"><title>",
	    op_type_name(op->type), told ? " told" : "", x, ROW + OP_ROW * row, width < 2 ? 2 : width, OP_ROW - 3);
	fprintf(out, "%.3f s, %.1f ms, process %lld", (double)invocation->time / S_NS,
	    (double)(op->time - invocation->time) / MS_NS, (long long)op->process);
	if (op->node != NULL) {
		fputs(" at ", out);
		markup_text(out, op->node);
	}
	fputs(": ", out);
	markup_text(out, op->f);
	putc(' ', out);
	markup_value(out, op->value, BODY_MAX);
	fprintf(out, " (%s)</title></rect>\n", op_type_name(op->type));
}

void
diagram_timeline(const struct recording *r, FILE *out)
{
	const struct history *history = r->history;
	int *rows = memory_alloc((history->count + 1) * sizeof(*rows)), count = diagram_rows(history, rows);
	struct band bands[BANDS_MAX];
	size_t band_count = bands_find(history, bands), drawn = 0, ops = 0;
	struct scale scale = {0, history_end(history), 0};

	for (size_t i = 0; i < history->count; i++)
		ops += rows[i] >= 0 && history->ops[i].type != OP_INVOKE && history->ops[i].pair >= 0;
	for (size_t i = 0; i < history->count && drawn < OPERATIONS; i++) {
		drawn += rows[i] >= 0 && history->ops[i].type != OP_INVOKE && history->ops[i].pair >= 0;
		if (drawn == OPERATIONS)
			scale.to = history->ops[i].time;
	}
	scale.width = LEFT + 200 + (int)drawn * EVENT / (count > 0 ? count : 1);
	fputs("<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>", out);
	markup_text(out, r->workload->name);
	fprintf(out, ": operations</title>\n%s<h1>Operations by client</h1>\n<p>%zu of %zu operations, up to %.1f s. ",
	    style, drawn, ops, (double)scale.to / S_NS);
	fprintf(out,
	    "Blue: they succeeded; red: failed; yellow: unknown. Point at one to read it.</p>\n"
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n",
	    scale.width, ROW * 2 + OP_ROW * count);
	for (size_t i = 0; i < band_count; i++)
		if (bands[i].from < scale.to)
			draw_band(out, &bands[i], x_of(&scale, bands[i].from), x_of(&scale, bands[i].to),
			    ROW * 2 + OP_ROW * count);
	for (size_t i = 0; i < history->count && drawn > 0; i++) {
		if (rows[i] < 0 || history->ops[i].type == OP_INVOKE || history->ops[i].pair < 0)
			continue;
		draw_op(out, r, &history->ops[i], &scale, rows[i]);
		drawn--;
	}
	fputs("</svg>\n</html>\n", out);
	free(rows);
}
