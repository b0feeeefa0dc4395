/* Draws with time going to the right. */
#include "timeline.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "bands.h"
#include "encode.h"
#include "harness/network/loop.h"
#include "harness/run/workload/workload.h"
#include "markup.h"
#include "memory.h"

#define LEFT       70
#define MARGIN     46 /* above and below */
#define OP_WIDTH   14 /* the room that an operation gets in its row */
#define OPERATIONS 10000
#define OP_ROW     18
#define BODY_MAX   300

static const char style[] =
    "<style>svg{font:12px system-ui,sans-serif;color:#222;background:#fff}text{fill:currentColor}"
    ".told{stroke-width:3}.fault{fill:#c60;opacity:.14}.ok{fill:#2878b8}.info{fill:#d89000}.fail{fill:#c03040}"
    ".bar{opacity:.8}.told.bar{stroke:currentColor;opacity:1}"
    "@media(prefers-color-scheme:dark){svg,body{color:#ddd;background:#181a1c}}</style>\n";

static void
draw_band(FILE *out, const struct band *band, double from, double to, int height)
{
	fprintf(out, "<rect class=\"fault\" x=\"%.1f\" y=\"0\" width=\"%.1f\" height=\"%d\"><title>%s</title></rect>\n",
	    from, to - from, height, band->name);
}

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

/*
 * Gives each operation a row, so that those of one client are in one row, and a client that replaces a crashed one goes
 * on in its row. rows[i] is for the operation at index i in the history, and -1 for the nemesis. Returns the number of
 * rows. `rows` has room for all operations.
 */
static int
assign_rows(const struct history *history, int *rows)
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

/* Appends the text, and then the number as "%.*f" would. That is slow, so it only gets the doubtful roundings. */
static void
add_fixed(struct buffer *to, const char *before, double number, int digits)
{
	int64_t unit = 1, whole;
	double scaled;

	for (int i = 0; i < digits; i++)
		unit *= 10;
	scaled = number * (double)unit;
	buffer_append_string(to, before);
	if (signbit(scaled) || !(scaled < 1e12) || fabs(scaled - floor(scaled) - 0.5) < 1e-3) {
		buffer_printf(to, "%.*f", digits, number);
		return;
	}
	whole = (int64_t)(scaled + 0.5);
	encode_integer(to, whole / unit);
	buffer_append_string(to, digits > 0 ? "." : "");
	while ((unit /= 10) > 0)
		buffer_append_char(to, (char)('0' + whole / unit % 10));
}

static void
draw_op(FILE *out, const struct recording *r, const struct op *op, const struct scale *scale, int row)
{
	const struct op *invocation = &r->history->ops[op->pair];
	double x = x_of(scale, invocation->time), width = x_of(scale, op->time) - x;
	struct buffer text = {};
	bool told = false;

	for (size_t i = 0; r->explanation != NULL && i < r->explanation->finding.op_count; i++)
		told = told || r->explanation->finding.ops[i] == op;
	buffer_append_string(&text, "<rect class=\"bar ");
	buffer_append_string(&text, op_type_name(op->type));
	add_fixed(&text, told ? " told\" x=\"" : "\" x=\"", x, 1);
	add_fixed(&text, "\" y=\"", MARGIN + OP_ROW * row, 0);
	add_fixed(&text, "\" width=\"", width < 2 ? 2 : width, 1);
	add_fixed(&text, "\" height=\"", OP_ROW - 3, 0);
	add_fixed(&text, "\"><title>", (double)invocation->time / S_NS, 3);
	add_fixed(&text, " s, ", (double)(op->time - invocation->time) / MS_NS, 1);
	buffer_append_string(&text, " ms, process ");
	encode_integer(&text, op->process);
	fwrite(text.bytes, 1, text.length, out);
	buffer_free(&text);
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
timeline_write(const struct recording *r, FILE *out)
{
	const struct history *history = r->history;
	int *rows = memory_alloc((history->count + 1) * sizeof(*rows)), count = assign_rows(history, rows);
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
	scale.width = LEFT + 200 + (int)drawn * OP_WIDTH / (count > 0 ? count : 1);
	fputs("<!DOCTYPE html>\n<html lang=\"en\"><meta charset=\"utf-8\"><title>", out);
	markup_text(out, r->workload->name);
	fprintf(out, ": operations</title>\n%s<h1>Operations by client</h1>\n<p>%zu of %zu operations, up to %.1f s. ",
	    style, drawn, ops, (double)scale.to / S_NS);
	fprintf(out,
	    "Blue: succeeded; red: failed; yellow: unknown. Hover over one to read it.</p>\n"
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\">\n",
	    scale.width, MARGIN * 2 + OP_ROW * count);
	for (size_t i = 0; i < band_count; i++)
		if (bands[i].from < scale.to)
			draw_band(out, &bands[i], x_of(&scale, bands[i].from), x_of(&scale, bands[i].to),
			    MARGIN * 2 + OP_ROW * count);
	for (size_t i = 0; i < history->count && drawn > 0; i++) {
		if (rows[i] < 0 || history->ops[i].type == OP_INVOKE || history->ops[i].pair < 0)
			continue;
		draw_op(out, r, &history->ops[i], &scale, rows[i]);
		drawn--;
	}
	fputs("</svg>\n</html>\n", out);
	free(rows);
}
