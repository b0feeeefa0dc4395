/*
 * Each node is a vertical line, and time goes down. It is not to scale: whatever needs words gets a row of its own, so
 * that no two texts overlap. Arrows are straight, and labels get out of their way.
 */
#include "figure.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "caption.h"
#include "harness/cluster/claims.h"
#include "harness/explain/abridge.h"
#include "harness/network/loop.h"
#include "harness/run/store/remarks.h"
#include "harness/value/excerpt.h"
#include "label.h"
#include "markup.h"
#include "selection.h"

#define ROWS_END     38 /* the numbers of rows end here */
#define TIMES_END    100
#define LEFT         136 /* the line of the clients; times stand left of it */
#define CLIENTS_GAP  250 /* from there to the first node */
#define GAP_MAX      170 /* between nodes */
#define GAP_MIN      60
#define NODES_WIDTH  520 /* that all nodes share, if their gaps allow it */
#define RIGHT        130
#define TOP          44
#define TEXT_ROW     19
#define ARRIVAL_ROW  9
#define CAPTION_LIFT 4  /* a caption stands so far above its row, and other words do not */
#define SHORT_OF     16 /* a lost message ends so far before its receiver */
#define QUIET_MAX    5  /* of so many nodes, also those are drawn that have no arrow */
#define SPELLS_SHOWN 10
#define CLAIM_MAX    60 /* bytes */
#define ROOMY_LINES  3  /* with no more lines, captions may have ROOMY_BYTES */
#define ROOMY_BYTES  50
#define ROWS_TOLD    12 /* rows of the explanation that have neither an arrow nor a spell */
#define VALUE_MAX    16 /* bytes of a value that a write has replaced */
#define LABELS_START (TIMES_END + 12)
#define BESIDE       8  /* from a line to its label */
#define CROSS        5  /* from the middle of a cross to its sides */
#define LOOP         25 /* the width of an arrow from a node to itself */
#define STEP         4  /* by which a label moves */
#define PUSH_MAX     48 /* a row moves down at most so far to free its label */
#define PUSH_FIRST   24 /* and so far before the label tries the other side of its line */
#define LINES_MAX    (2 * SELECTION_MAX + QUIET_MAX + FINDING_MOMENTS + 2)
#define POINTS_MAX   (2 * SELECTION_MAX + 2 * SPELLS_SHOWN + ROWS_TOLD + FINDING_OPS + FINDING_MOMENTS + 2)

static const char style[] =
    "<style>svg{font:12px system-ui,sans-serif;--ink:#222;--paper:#fff;--sent:#2468a0;--lost:#c03040;--fault:#a85400}"
    "@media(prefers-color-scheme:dark){svg{--ink:#ddd;--paper:#181a1c;--sent:#6ab0e8;--lost:#f47080;--fault:#f0a850}}\n"
    "text{fill:var(--ink);stroke:var(--paper);stroke-width:5;stroke-linejoin:round;paint-order:stroke}"
    ".paper{fill:var(--paper)}.name{font-weight:600;font-size:14px}.time{opacity:.65;font-size:11px}"
    ".life,.tie{stroke:var(--ink);opacity:.45}.tie{stroke-dasharray:1 3;opacity:.8}.dot{fill:var(--sent)}\n"
    "path{fill:none}path.sent{stroke:var(--sent)}path.lost,.cross{stroke:var(--lost)}path.lost{stroke-dasharray:5 3}"
    ".cross{stroke-width:2}.head{fill:var(--sent)}path.told{stroke-width:2.4}text.told{font-weight:600}\n"
    "text.lost{fill:var(--lost)}text.fault{fill:var(--fault)}rect.fault{fill:var(--fault);opacity:.13}"
    "rect.stopped{fill:var(--fault);opacity:.55}.interval{fill:var(--lost)}</style>\n"
    "<defs><marker id=\"arrow\" markerWidth=\"9\" markerHeight=\"8\" refX=\"9\" refY=\"4\" orient=\"auto\" "
    "markerUnits=\"userSpaceOnUse\"><path class=\"head\" d=\"M0 0L9 4L0 8z\"/></marker></defs>\n";

/* Among points at the same place this is the order. */
enum point_kind { POINT_FAULT, POINT_HEALED, POINT_ROW, POINT_STATEMENT, POINT_TIMEOUT, POINT_SEND, POINT_END };

struct point {
	enum point_kind kind;
	size_t place;
	int64_t time_ns;
	const struct trace_message *message;
	const struct spell *spell;
	const struct point *end; /* of a send or a fault; NULL: the picture ends first */
	const char *node;        /* of a side of a broken claim, or of a moment of the finding */
	struct label label;      /* a send has no text if the one before it has the same, in the same direction */
	size_t row;              /* of the explanation, if that begins here; or else 0 */
	size_t number;           /* it was added as the first, the second, ... */
	int x, y;                /* its label belongs to this spot */
};

struct figure {
	const struct scene *scene;
	const struct trace *trace;
	const struct explanation *explanation; /* NULL: there is none with rows of this trace */
	struct focus focus;                    /* the scene's, and the operations that the failure needs */
	FILE *out;
	struct arena arena;
	const struct trace_endpoint *lines[LINES_MAX]; /* from left to right, without the clients */
	size_t line_count;
	struct point points[POINTS_MAX];
	size_t point_count;
	int gap, width, bottom;
};

/* ---- lines --------------------------------------------------------------- */

static int
by_name(const void *a, const void *b)
{
	return scene_compare_servers(
	    *(const struct trace_endpoint *const *)a, *(const struct trace_endpoint *const *)b);
}

/* Returns LEFT for a client, and for any other name that has no line. */
static int
x_of(const struct figure *f, const char *name)
{
	for (size_t i = 0; i < f->line_count; i++)
		if (strcmp(f->lines[i]->name, name) == 0)
			return LEFT + CLIENTS_GAP + f->gap * (int)i;
	return LEFT;
}

static void
add_line(struct figure *f, int endpoint)
{
	if (endpoint >= 0 && f->trace->endpoints[endpoint].kind != ENDPOINT_CLIENT &&
	    x_of(f, trace_name(f->trace, endpoint)) == LEFT)
		f->lines[f->line_count++] = &f->trace->endpoints[endpoint];
}

static void
find_lines(struct figure *f)
{
	size_t nodes = 0;

	for (size_t e = 0; e < f->trace->endpoint_count; e++)
		nodes += f->trace->endpoints[e].kind == ENDPOINT_NODE;
	for (size_t e = 0; e < f->trace->endpoint_count && nodes <= QUIET_MAX; e++)
		if (f->trace->endpoints[e].kind == ENDPOINT_NODE)
			add_line(f, (int)e);
	for (const struct point *p = f->points; p < f->points + f->point_count; p++) {
		if (p->kind == POINT_STATEMENT)
			add_line(f, trace_endpoint(f->trace, p->node));
		if (p->kind == POINT_SEND) {
			add_line(f, p->message->src);
			add_line(f, p->message->dest);
		}
	}
	qsort(f->lines, f->line_count, sizeof(struct trace_endpoint *), by_name);
	f->gap = f->line_count > 1 ? NODES_WIDTH / (int)(f->line_count - 1) : 0;
	f->gap = f->gap > GAP_MAX ? GAP_MAX : f->gap < GAP_MIN ? GAP_MIN : f->gap;
	f->width = LEFT + CLIENTS_GAP + f->gap * (f->line_count > 0 ? (int)f->line_count - 1 : 0) + RIGHT;
}

/* ---- points -------------------------------------------------------------- */

static void
add_point(struct figure *f, struct point point)
{
	point.number = f->point_count;
	f->points[f->point_count++] = point;
}

/* The detail may be NULL. */
static struct label
statement_label(struct figure *f, const char *statement, const char *detail)
{
	struct buffer text = {0};

	excerpt_text(&text, statement, strlen(statement), CLAIM_MAX);
	return label_make(&f->arena, "lost told", words_join(&f->arena, words_take(&f->arena, &text), "\n", detail));
}

static void
add_messages_and_claims(struct figure *f, const struct selection *selection)
{
	const struct remarks *remarks = f->scene->recording->remarks;

	for (size_t i = 0; i < selection->count; i++) {
		const struct trace_message *m = &f->trace->messages[selection->messages[i]];

		add_point(f, (struct point){POINT_SEND, m->sent, m->sent_ns, .message = m});
		if (m->ended != TRACE_NEVER)
			add_point(f, (struct point){POINT_END, m->ended, m->ended_ns, .message = m});
	}
	for (int side = 0; side < 2; side++) {
		const struct remark *claim = f->focus.claims[side];

		if (claim != NULL)
			add_point(f, (struct point){POINT_STATEMENT, claim->at.place, claim->at.time - remarks->origin,
					 .node = claim->at.node, .label = statement_label(f, claim->text, NULL)});
	}
}

/* Adds what happened to nodes, such as a crash. A broken claim has its sides instead, whose places are exact. */
static void
add_moments(struct figure *f)
{
	const struct explanation *e = f->scene->recording->explanation;

	if (e == NULL || f->scene->recording->claims->broken != NULL)
		return;
	for (size_t i = 0; i < e->finding.moment_count; i++) {
		const struct finding_moment *moment = &e->finding.moments[i];

		add_point(
		    f, (struct point){POINT_STATEMENT, focus_place_at(f->trace, moment->time_ns + 1), moment->time_ns,
			   .node = moment->node, .label = statement_label(f, moment->text, moment->detail)});
	}
}

/* Adds the moments at which clients of the focus gave up. */
static void
add_timeouts(struct figure *f)
{
	const struct focus *focus = &f->focus;

	for (size_t i = 0; i < focus->op_count; i++) {
		const struct op *op = focus->ops[i];

		if (op->timed_out)
			add_point(f, (struct point){POINT_TIMEOUT, focus_place_at(f->trace, op->time), op->time,
					 .label = label_make(&f->arena, "lost told",
					     arena_printf(&f->arena, "c%d gives up", op->client))});
	}
}

/* A fault matters if it is there at one of the points, or if it stops a node between them. */
static bool
matters(const struct figure *f, const struct spell *spell, size_t point_count)
{
	bool before = false, after = false;

	if (spell->node != NULL && x_of(f, spell->node) == LEFT)
		return false;
	for (const struct point *p = f->points; p < f->points + point_count; p++) {
		if (p->place >= spell->from && p->place < spell->to)
			return true;
		before = before || p->place < spell->from;
		after = after || p->place >= spell->to;
	}
	return before && after && (spell->kind == FAULT_KILL || spell->kind == FAULT_PAUSE);
}

static size_t
last_place(const struct figure *f)
{
	size_t last = 0;

	for (size_t i = 0; i < f->point_count; i++)
		last = MAX(last, f->points[i].place);
	return last;
}

/* Adds the last ones that matter. Returns how many more there are. */
static size_t
add_spells(struct figure *f)
{
	size_t others = f->point_count, last = last_place(f), count = 0;

	for (size_t i = f->scene->spell_count; i-- > 0;) {
		const struct spell *spell = &f->scene->spells[i];

		if (!matters(f, spell, others) || ++count > SPELLS_SHOWN)
			continue;
		add_point(f, (struct point){POINT_FAULT, spell->from, spell->from_ns, .spell = spell,
				 .label = label_make(&f->arena, "fault", spell->begins)});
		if (spell->to <= last)
			add_point(f, (struct point){POINT_HEALED, spell->to, spell->to_ns, .spell = spell,
					 .label = label_make(&f->arena, "fault", spell->ends)});
	}
	return count > SPELLS_SHOWN ? count - SPELLS_SHOWN : 0;
}

/* A reply belongs to the row of its request, and begins none. */
static bool
shows_row(const struct figure *f, const struct point *p, const struct transcript_row *row)
{
	const struct trace_message *m = row->message;

	if (p->kind == POINT_SEND)
		return m != NULL && p->message >= m && p->message < m + row->message_count;
	return p->spell != NULL && spell_has_row(p->spell, p->kind == POINT_HEALED, &f->explanation->transcript, row);
}

static bool
has_row(const struct figure *f, const struct transcript_row *row)
{
	for (const struct point *p = f->points; p < f->points + f->point_count; p++)
		if (shows_row(f, p, row))
			return true;
	return false;
}

/*
 * Adds in words the last faults on the screen that have no spell in the picture, such as the drop of one message.
 * Returns how many more there are.
 */
static size_t
add_other_faults(struct figure *f)
{
	const struct explanation *e = f->explanation;
	size_t last = last_place(f), count = 0;

	for (size_t i = e != NULL ? e->row_count : 0; i-- > 0;) {
		const size_t number = e->rows[i].shown != NULL ? e->rows[i].shown->number : 0;
		const struct transcript_row *row = &e->transcript.rows[number];

		if (number == 0 || row->kind == TRANSCRIPT_MESSAGE || row->kind == TRANSCRIPT_OPERATION ||
		    row->place > last || has_row(f, row) || ++count > ROWS_TOLD)
			continue;
		add_point(f, (struct point){POINT_ROW, spell_place_of_row(&e->transcript, row), row->time_ns,
				 .row = number, .label = label_make(&f->arena, "fault", e->rows[i].what)});
	}
	return count > ROWS_TOLD ? count - ROWS_TOLD : 0;
}

/* Returns the row that a point shows, or 0. */
static size_t
row_of(const struct figure *f, const struct point *p)
{
	const struct transcript *t = &f->explanation->transcript;
	size_t row = p->message != NULL ? transcript_entry(t, p->message)->row : p->spell != NULL ? t->count : 0;

	while (row > 0 && !shows_row(f, p, &t->rows[row]))
		row = p->spell != NULL ? row - 1 : 0;
	return row;
}

/* Gives the number of each row to the first point that shows it. The points must be in order. */
static void
number_points(struct figure *f)
{
	for (struct point *p = f->points; p < f->points + f->point_count && f->explanation != NULL; p++) {
		if (p->kind != POINT_ROW)
			p->row = row_of(f, p);
		for (const struct point *earlier = f->points; earlier < p; earlier++)
			p->row = earlier->row == p->row ? 0 : p->row;
	}
}

static int
by_place(const void *a, const void *b)
{
	const struct point *one = a, *other = b;

	if (one->place != other->place)
		return one->place < other->place ? -1 : 1;
	if (one->time_ns != other->time_ns)
		return one->time_ns < other->time_ns ? -1 : 1;
	if (one->spell != NULL && other->spell != NULL && one->spell != other->spell)
		return one->spell < other->spell ? -1 : 1;
	if (one->kind != other->kind)
		return one->kind < other->kind ? -1 : 1;
	if (one->row != other->row)
		return one->row < other->row ? -1 : 1;
	return one->number < other->number ? -1 : 1;
}

static bool
goes_right(const struct figure *f, const struct trace_message *m)
{
	return x_of(f, trace_name(f->trace, m->dest)) >= x_of(f, trace_name(f->trace, m->src));
}

/* The reply of a service also says what its body does not: which value it has replaced, or that it is old. */
static const char *
caption_of(struct figure *f, const struct trace_message *m)
{
	const struct explanation *e = f->explanation;
	const struct trace_message *request = e != NULL ? transcript_entry(&e->transcript, m)->request : NULL;
	const struct trace_message *replaced =
	    request != NULL ? transcript_entry(&e->transcript, request)->replaced : NULL;
	struct buffer text = {0};

	caption_write(&text, f->trace, m, f->line_count <= ROOMY_LINES ? ROOMY_BYTES : CAPTION_BYTES);
	if (replaced != NULL)
		buffer_printf(
		    &text, " (replaces %s)", abridge_value(&e->finding, transcript_written(replaced), VALUE_MAX));
	if (m->old)
		buffer_append_string(&text, " (from an old state)");
	return words_take(&f->arena, &text);
}

/*
 * Messages that a node sends at once and with the same caption fan out from one spot, unless they begin rows of their
 * own. Returns whether this one joins.
 */
static bool
caption_send(struct figure *f, struct point *p, const char **last_caption)
{
	const char *caption = caption_of(f, p->message);
	const bool joins = p > f->points && p[-1].kind == POINT_SEND && p[-1].message->src == p->message->src &&
			   p[-1].time_ns == p->time_ns && p->row == 0 && strcmp(*last_caption, caption) == 0;

	*last_caption = caption;
	if (!joins || goes_right(f, p[-1].message) != goes_right(f, p->message))
		p->label = label_make(&f->arena, focus_has(&f->focus, p->message) ? "told" : "sent", caption);
	return joins;
}

/* A message that has not arrived ends short of its receiver. */
static int
x_of_end(const struct figure *f, const struct trace_message *m)
{
	const int from = x_of(f, trace_name(f->trace, m->src)), to = x_of(f, trace_name(f->trace, m->dest));

	return m->copies > 0 ? to : to > from ? to - SHORT_OF : to + SHORT_OF;
}

/* What happens to no single node is written beside the first one. */
static int
x_of_point(const struct figure *f, const struct point *p)
{
	const char *node = p->spell != NULL ? p->spell->node : p->node;

	if (p->message != NULL)
		return x_of(f, trace_name(f->trace, p->kind == POINT_SEND ? p->message->src : p->message->dest));
	return node != NULL ? x_of(f, node) : p->kind == POINT_TIMEOUT ? LEFT : LEFT + CLIENTS_GAP;
}

/* Returns the point that ends what this one begins, or NULL. */
static const struct point *
find_end(const struct figure *f, const struct point *begin)
{
	for (const struct point *p = begin + 1; p < f->points + f->point_count; p++)
		if (p->message == begin->message && p->spell == begin->spell)
			return p;
	return NULL;
}

static int
y_of_end(const struct figure *f, const struct point *begin)
{
	return begin->end != NULL ? begin->end->y : f->bottom;
}

static void
lay_out(struct figure *f)
{
	const char *caption = "";
	int y = TOP;

	qsort(f->points, f->point_count, sizeof(*f->points), by_place);
	number_points(f);
	for (struct point *p = f->points; p < f->points + f->point_count; p++) {
		if (p->kind == POINT_END && p->message->dropped != NULL)
			p->label = label_make(&f->arena, "lost", "lost");
		if (p->kind == POINT_END)
			y += p->message->dropped != NULL ? TEXT_ROW - 4 : ARRIVAL_ROW;
		else if (p->kind != POINT_SEND || !caption_send(f, p, &caption))
			y += TEXT_ROW;
		p->x = x_of_point(f, p);
		p->y = y;
		if (p->kind == POINT_SEND || p->kind == POINT_FAULT)
			p->end = find_end(f, p);
		if (p->message == NULL)
			y += CAPTION_LIFT + MAX(p->label.line_count - 1, 0) * LABEL_LINE;
	}
	f->bottom = y + TEXT_ROW;
}

/* ---- labels -------------------------------------------------------------- */

/* Returns the baseline of a label's first line. A caption stands above its arrow. */
static int
y_of_label(const struct point *p)
{
	return p->kind == POINT_SEND ? p->y - CAPTION_LIFT : p->y + 4;
}

static bool
arrow_hits(const struct figure *f, const struct point *send, struct box box)
{
	const struct trace_message *m = send->message;
	const int x = x_of_end(f, m), y = y_of_end(f, send);

	if (m->dropped != NULL && box_overlaps(box, (struct box){x - CROSS, y - CROSS, x + CROSS, y + CROSS}))
		return true;
	if (m->src == m->dest)
		return box_overlaps(box, (struct box){send->x, send->y, x + LOOP, y});
	return box_is_crossed(box, send->x, send->y, x, y);
}

/* Returns whether a label is clear of the times, of all arrows, and of the labels before it. */
static bool
is_clear(const struct figure *f, const struct point *p)
{
	const struct box box = label_box(&p->label, y_of_label(p));

	if (p->label.line_count == 0)
		return true;
	for (const struct point *other = f->points; other < f->points + f->point_count; other++) {
		if (other->kind == POINT_SEND && other->y <= box.bottom && arrow_hits(f, other, box))
			return false;
		if (other < p && other->label.line_count > 0 &&
		    box_overlaps(box, label_box(&other->label, y_of_label(other))))
			return false;
	}
	return box.left >= LABELS_START;
}

static void
push_down(struct figure *f, struct point *from, int distance)
{
	for (struct point *p = from; p < f->points + f->point_count; p++)
		p->y += distance;
	f->bottom += distance;
}

/*
 * Puts a label on one side of its spot, `away` further out than usual, and moves its row and all later ones down. That
 * tilts arrows, so the earlier labels must be clear again, too. If one is not, it moves the rows back and returns
 * false.
 */
static bool
try_label(struct figure *f, struct point *p, bool right, int away, int push)
{
	bool fits;

	p->label.x = right ? p->x + BESIDE + away : p->x - BESIDE - away;
	p->label.ends_at_x = !right;
	push_down(f, p, push);
	fits = is_clear(f, p);
	for (const struct point *earlier = f->points; fits && push > 0 && earlier < p; earlier++)
		fits = is_clear(f, earlier);
	if (!fits)
		push_down(f, p, -push);
	return fits;
}

/* A caption stands on the side of its arrow. Other words stand on the side that has more room. */
static bool
prefers_right(const struct figure *f, const struct point *p)
{
	if (p->message != NULL)
		return goes_right(f, p->message);
	return p->x + p->label.width < f->width || p->x - p->label.width < LEFT;
}

/* At last a label moves along its row. That always ends, since no arrow goes beyond the last line. */
static void
place_label(struct figure *f, struct point *p)
{
	const bool right = prefers_right(f, p), shares_row = p > f->points && p[-1].y == p->y;

	for (int push = 0; push <= PUSH_MAX && !shares_row; push += STEP)
		if (try_label(f, p, right, 0, push) ||
		    (push >= PUSH_FIRST && try_label(f, p, !right, 0, push - PUSH_FIRST)))
			return;
	for (int away = 0; !try_label(f, p, right, away, 0) && !try_label(f, p, !right, away, 0);)
		away += STEP;
}

static void
place_labels(struct figure *f)
{
	for (struct point *p = f->points; p < f->points + f->point_count; p++) {
		if (p->label.line_count == 0)
			continue;
		place_label(f, p);
		f->width = MAX(f->width, label_box(&p->label, 0).right + BESIDE);
	}
}

/* ---- drawing ------------------------------------------------------------- */

static void
draw_text(const struct figure *f, const char *class, int x, int y, const char *anchor, const char *text)
{
	fprintf(f->out, "<text class=\"%s\" x=\"%d\" y=\"%d\" text-anchor=\"%s\">", class, x, y, anchor);
	markup_text(f->out, text);
	fputs("</text>\n", f->out);
}

static void
draw_line(const struct figure *f, int x, const char *name)
{
	fprintf(f->out, "<path class=\"life\" d=\"M%d %dV%d\"/>", x, TOP - 12, f->bottom);
	draw_text(f, "name", x, TOP - 20, "middle", name);
}

static void
draw_spell(const struct figure *f, const struct point *p)
{
	bool stopped = p->spell->kind == FAULT_KILL || p->spell->kind == FAULT_PAUSE;
	int x = p->spell->node != NULL ? x_of(f, p->spell->node) - 5 : LEFT + CLIENTS_GAP - 30;
	int width = p->spell->node != NULL ? 10 : f->width - x;

	fprintf(f->out, "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\"/>\n",
	    stopped ? "stopped" : "fault", x, p->y - 8, width, y_of_end(f, p) - p->y);
}

static void
draw_arrow(const struct figure *f, const struct point *p)
{
	const struct trace_message *m = p->message;
	const int x1 = p->x, x2 = x_of_end(f, m), y2 = y_of_end(f, p);
	struct buffer body = {0};

	fprintf(f->out, "<path class=\"%s%s\" %sd=\"M%d %d", m->dropped != NULL ? "lost" : "sent",
	    focus_has(&f->focus, m) ? " told" : "", m->copies > 0 ? "marker-end=\"url(#arrow)\" " : "", x1, p->y);
	if (m->src == m->dest)
		fprintf(f->out, "Q%d %d ", x1 + 2 * LOOP, p->y);
	else
		putc('L', f->out);
	fprintf(f->out, "%d %d\"><title>", x2, y2);
	buffer_printf(&body, "%s to %s: ", trace_name(f->trace, m->src), trace_name(f->trace, m->dest));
	trace_excerpt(&body, m, TRACE_EXCERPT_MAX);
	markup_text(f->out, buffer_string(&body));
	fputs("</title></path>\n", f->out);
	if (m->dropped != NULL)
		fprintf(f->out, "<path class=\"cross\" d=\"M%d %dl10 10m0 -10l-10 10\"/>\n", x2 - CROSS, y2 - CROSS);
	buffer_free(&body);
}

/* A caption that is not above its arrow gets a dot at the arrow's tail. Dots lead to a label that has moved away. */
static void
draw_label(const struct figure *f, const struct point *p)
{
	const struct label *label = &p->label;
	const bool has_moved = abs(label->x - p->x) > BESIDE;
	const bool has_spot = p->kind != POINT_ROW && (p->spell == NULL || p->spell->node != NULL);

	if (has_moved && has_spot)
		fprintf(f->out, "<path class=\"tie\" d=\"M%d %dH%d\"/>", p->x, p->y, label->x);
	if (p->kind == POINT_SEND && (has_moved || label->ends_at_x == goes_right(f, p->message)))
		fprintf(f->out, "<circle class=\"dot\" cx=\"%d\" cy=\"%d\" r=\"3\"/>", p->x, p->y);
	for (int i = 0; i < label->line_count; i++)
		draw_text(f, label->class, label->x, y_of_label(p) + i * LABEL_LINE, label->ends_at_x ? "end" : "start",
		    label->lines[i]);
}

/* A time is written where it changes, if there is room. The interval of the focus is a bar beside the times. */
static void
draw_times(struct figure *f)
{
	const struct focus *focus = &f->focus;
	const char *last = "";
	int last_y = 0, from = 0, to = 0;

	for (const struct point *p = f->points; p < f->points + f->point_count; p++) {
		const char *time = words_time(&f->arena, p->time_ns);

		if (focus->from_ns < focus->to_ns && p->time_ns >= focus->from_ns && p->time_ns <= focus->to_ns) {
			from = from > 0 ? from : p->y - 8;
			to = p->y + 4;
		}
		if (strcmp(time, last) == 0 || p->y < last_y + 12)
			continue;
		draw_text(f, "time", TIMES_END, p->y + 3, "end", time);
		last = time;
		last_y = p->y;
	}
	if (from > 0)
		fprintf(f->out, "<rect class=\"interval\" x=\"%d\" y=\"%d\" width=\"4\" height=\"%d\"/>\n", LEFT - 30,
		    from, to - from);
}

static void
draw_row_numbers(struct figure *f)
{
	draw_text(f, "time", ROWS_END, TOP - 20, "end", "row");
	for (const struct point *p = f->points; p < f->points + f->point_count; p++)
		if (p->row != 0)
			draw_text(f, "row", ROWS_END, p->y + 3, "end", arena_printf(&f->arena, "%zu", p->row));
}

static void
draw(struct figure *f, const char *footer)
{
	const struct explanation *e = f->scene->recording->explanation;
	const struct point *end = f->points + f->point_count;
	int height = f->bottom + 26;

	fprintf(f->out,
	    "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d %d\">\n<title>",
	    f->width, height, f->width, height);
	markup_text(f->out, e != NULL ? e->finding.title : "Messages");
	fprintf(f->out, "</title>\n%s<rect class=\"paper\" width=\"%d\" height=\"%d\"/>\n", style, f->width, height);
	draw_line(f, LEFT, "clients");
	for (size_t i = 0; i < f->line_count; i++)
		draw_line(f, x_of(f, f->lines[i]->name), f->lines[i]->name);
	for (const struct point *p = f->points; p < end; p++)
		if (p->kind == POINT_FAULT)
			draw_spell(f, p);
	for (const struct point *p = f->points; p < end; p++)
		if (p->kind == POINT_SEND)
			draw_arrow(f, p);
	for (const struct point *p = f->points; p < end; p++)
		if (p->label.line_count > 0)
			draw_label(f, p);
	draw_times(f);
	if (f->explanation != NULL)
		draw_row_numbers(f);
	draw_text(f, "time", 8, height - 8, "start", footer);
	fputs("</svg>\n", f->out);
}

void
figure_write(const struct scene *scene, FILE *out)
{
	const struct recording *r = scene->recording;
	struct figure f = {.scene = scene, .trace = r->trace, .focus = scene->focus, .out = out};
	struct selection selection;
	size_t faults_left_out;

	if (r->explanation != NULL && r->explanation->transcript.trace == r->trace)
		f.explanation = r->explanation;
	if (f.explanation != NULL && f.explanation->cause != NULL)
		focus_add_needed(&f.focus, f.explanation);
	selection = selection_make(r, &f.focus, &scene->flow);
	add_messages_and_claims(&f, &selection);
	add_moments(&f);
	add_timeouts(&f);
	find_lines(&f);
	faults_left_out = add_spells(&f);
	faults_left_out += add_other_faults(&f);
	lay_out(&f);
	place_labels(&f);
	draw(&f, arena_printf(&f.arena, "%zu of the run's %" PRIu64 " messages%s. Time goes down, not to scale.",
		     selection.count, r->sent, faults_left_out > 0 ? ", and only the last faults" : ""));
	arena_free(&f.arena);
}
