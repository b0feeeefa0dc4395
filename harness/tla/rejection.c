/*
 * Explains a rejected trace. All that it says of the program comes from the stored run, and all that it says of the
 * specification from TLC.
 */
#include "rejection.h"

#include <ctype.h>

#include "harness/lab/folder.h"
#include "harness/os/status_line.h"
#include "harness/screen/screen.h"
#include "harness/value/excerpt.h"
#include "tlc_output.h"

#define MARGIN          11
#define WIDTH           110
#define ITEMS_SHOWN     4 /* of sent messages, and of differences */
#define CHANGES_SHOWN   6
#define JSON_SHOWN      200 /* bytes of a message's body or a state */
#define DIFFERENCES_MAX 64  /* further ones are only counted */

struct teller {
	struct arena *arena;
	const struct tlc_search *search;
	const struct steps *steps;
	const struct step *step;
	const char *node;
	FILE *out;
};

/* ---- lines ------------------------------------------------------------------ */

/* Only the first line of a part has its label. */
static void
say(const struct teller *t, const char *label, size_t index, const char *text)
{
	fprintf(t->out, "  %-*s", MARGIN - 2, index == 0 ? label : "");
	screen_print_wrapped(t->out, text, MARGIN, MARGIN + 2, WIDTH);
	fputc('\n', t->out);
}

/* A map is shown without the quotes of its keys, and a message without its envelope. */
static const char *
members(const struct teller *t, const struct value *map, bool is_body)
{
	struct buffer all = {0}, cut = {0};
	const char *text;

	if (map->type != VALUE_MAP)
		return words_value(t->arena, map);
	for (size_t i = 0; i < map->count; i += 2)
		if (!is_body || !trace_is_envelope(map->items[i]->text))
			buffer_printf(&all, "%s%s: %s", all.length > 0 ? ", " : "", map->items[i]->text,
			    words_value(t->arena, map->items[i + 1]));
	excerpt_text(&cut, buffer_string(&all), all.length, JSON_SHOWN);
	text = arena_printf(t->arena, "{%s}", buffer_string(&cut));
	buffer_free(&all);
	buffer_free(&cut);
	return text;
}

static const char *
message_text(const struct teller *t, const struct trace_message *m, const char *direction, int other)
{
	const char *fields = members(t, m->body, true);

	return arena_printf(t->arena, "%s %s %s%s%s", *m->type != '\0' ? m->type : "a message", direction,
	    trace_name(&t->steps->trace, other), strcmp(fields, "{}") != 0 ? " " : "",
	    strcmp(fields, "{}") != 0 ? fields : "");
}

/* ---- differences ------------------------------------------------------------- */

struct differences {
	struct difference {
		const char *path;
		const struct value *a, *b; /* NULL: this side lacks the member */
	} items[DIFFERENCES_MAX];
	size_t count;
};

/* TLC writes an empty function as an array. */
static bool
is_map(const struct value *value)
{
	return value != NULL && (value->type == VALUE_MAP || (value->type == VALUE_VECTOR && value->count == 0));
}

static const char *
path_to(struct arena *arena, const char *path, const struct value *key)
{
	bool is_word = isalpha((unsigned char)*key->text) && strcspn(key->text, " .") == key->length;

	if (*path == '\0')
		return key->text;
	return is_word ? arena_printf(arena, "%s.%s", path, key->text)
		       : arena_printf(arena, "%s[%s]", path, words_value(arena, key));
}

/* Adds the innermost members in which two values differ. */
static void
compare(struct arena *arena, const char *path, const struct value *a, const struct value *b, struct differences *found)
{
	if (a == NULL || b == NULL || !is_map(a) || !is_map(b)) {
		if (a != NULL && b != NULL && value_equal(a, b))
			return;
		if (found->count < DIFFERENCES_MAX)
			found->items[found->count] = (struct difference){.path = path, .a = a, .b = b};
		found->count++;
		return;
	}
	for (size_t i = 0; i < a->count; i += 2)
		compare(arena, path_to(arena, path, a->items[i]), a->items[i + 1], value_find(b, a->items[i]), found);
	for (size_t i = 0; i < b->count; i += 2)
		if (value_find(a, b->items[i]) == NULL)
			compare(arena, path_to(arena, path, b->items[i]), NULL, b->items[i + 1], found);
}

static const char *
value_text(const struct teller *t, const struct value *value)
{
	return value == NULL ? "absent" : members(t, value, false);
}

static void
say_more(const struct teller *t, size_t count, size_t shown)
{
	if (count > shown)
		say(t, "", 0, arena_printf(t->arena, "and %zu more", count - shown));
}

/* ---- what the program did ----------------------------------------------------- */

static void
say_beginning(const struct teller *t)
{
	const struct step *step = t->step;
	const struct trace_message *m = step->received;
	const char *when = step->began.time < 0
			       ? "During the set-up"
			       : arena_printf(t->arena, "At %s", words_time(t->arena, step->began.time));
	const char *what;

	if (m == NULL)
		what = step->restarted ? "started again after a kill." : "woke up, without a message.";
	else if (step->restarted && strcmp(m->type, "init") == 0)
		what = "started again after a kill.";
	else
		what = arena_printf(t->arena, "received %s", message_text(t, m, "from", m->src));
	say(t, "step", 0, arena_printf(t->arena, "%s %s %s", when, t->node, what));
}

/* Shreds of a large state would only hide the changes. The page has all of it. */
static bool
is_short(const struct value *state)
{
	struct buffer json = {0};
	bool fits;

	json_write(&json, state);
	fits = json.length <= JSON_SHOWN;
	buffer_free(&json);
	return fits;
}

/* Returns a map with those members of a state that are no collections. */
static const struct value *
scalars_of(struct arena *arena, const struct value *state)
{
	struct value *scalars = value_collection(arena, VALUE_MAP);

	for (size_t i = 0; state->type == VALUE_MAP && i < state->count; i += 2)
		if (state->items[i + 1]->type != VALUE_MAP && state->items[i + 1]->type != VALUE_VECTOR)
			value_put(arena, scalars, state->items[i], state->items[i + 1]);
	return scalars;
}

static void
say_before(const struct teller *t, const struct value *state)
{
	const struct value *scalars = scalars_of(t->arena, state);

	if (is_short(state))
		say(t, "before", 0, members(t, state, false));
	else if (scalars->count > 0 && is_short(scalars))
		say(t, "before", 0, arena_printf(t->arena, "%s and more", members(t, scalars, false)));
}

static void
say_changes(const struct teller *t)
{
	const struct step *step = t->step;
	struct differences changes = {0};

	if (step->before != NULL)
		say_before(t, step->before);
	if (step->state == NULL) {
		say(t, "changed", 0, "unknown: the node had not reported a state since it started");
		return;
	}
	if (step->before == NULL) {
		say(t, "state", 0, members(t, step->state, false));
		return;
	}
	compare(t->arena, "", step->before, step->state, &changes);
	for (size_t i = 0; i < changes.count && i < CHANGES_SHOWN; i++)
		say(t, "changed", i,
		    arena_printf(t->arena, "%s%s%s -> %s", changes.items[i].path,
			*changes.items[i].path != '\0' ? ": " : "", value_text(t, changes.items[i].a),
			value_text(t, changes.items[i].b)));
	say_more(t, changes.count, CHANGES_SHOWN);
	if (changes.count == 0)
		say(t, "changed", 0, step->has_reported ? "nothing" : "nothing that the node has reported");
}

/* Shows the message at `wanted` among its neighbours, or the first ones if there is no such message. */
static void
say_sent(const struct teller *t, size_t wanted)
{
	const struct step *step = t->step;
	size_t first = wanted < step->sent_count && wanted >= ITEMS_SHOWN ? wanted + 1 - ITEMS_SHOWN : 0;

	for (size_t i = first; i < step->sent_count && i < first + ITEMS_SHOWN; i++)
		say(t, "sent", i - first, message_text(t, step->sent[i], "to", step->sent[i]->dest));
	say_more(t, step->sent_count, ITEMS_SHOWN);
}

static void
say_step(const struct teller *t, size_t wanted_message)
{
	say_beginning(t);
	say_changes(t);
	say_sent(t, wanted_message);
}

/* ---- what the specification allows --------------------------------------------- */

/* Returns the message that no action has sent, or NULL if it is the state that none has reached. */
static const struct trace_message *
refused_message(const struct teller *t)
{
	return t->search->sent < t->step->sent_count ? t->step->sent[t->search->sent] : NULL;
}

static void
say_nearest(const struct teller *t)
{
	const struct trace_message *m = refused_message(t);
	struct differences misses = {0};
	const char *what = m == NULL ? "end the step in this state"
				     : arena_printf(t->arena, "send this %s%smessage to %s", m->type,
					   *m->type != '\0' ? " " : "", trace_name(&t->steps->trace, m->dest));

	if (t->search->of_program != NULL && t->search->of_specification != NULL)
		compare(t->arena, "", t->search->of_program, t->search->of_specification, &misses);
	say(t, "refused", 0, arena_printf(t->arena, "The specification does not let %s %s.", t->node, what));
	for (size_t i = 0; i < misses.count && i < ITEMS_SHOWN; i++)
		say(t, "nearest", i,
		    arena_printf(t->arena, "%s is %s in the program, but %s in the specification", misses.items[i].path,
			value_text(t, misses.items[i].a), value_text(t, misses.items[i].b)));
	say_more(t, misses.count, ITEMS_SHOWN);
}

static void
say_notes(const struct teller *t)
{
	const struct value *notes = t->search->notes;

	for (size_t i = 0; value_is_sequence(notes) && i < notes->count && i < ITEMS_SHOWN; i++)
		if (notes->items[i]->type == VALUE_STRING)
			say(t, "known", i, notes->items[i]->text);
}

/* The name goes into a configuration and into the names of files. */
static bool
is_rule(const struct value *name, const struct value *sentence)
{
	size_t length = 0;

	while (isalnum((unsigned char)name->text[length]) || name->text[length] == '_')
		length++;
	return length > 0 && length == name->length && sentence->type == VALUE_STRING;
}

/* Returns a search without each rule, up to the rejected step. */
static struct tlc_search *
search_without_rules(struct tlc *tlc, const struct tlc_search *rejected, size_t *count)
{
	const struct value *rules =
	    is_map(rejected->rules) ? rejected->rules : value_collection(&tlc->arena, VALUE_MAP);
	struct tlc_search *searches = arena_alloc(&tlc->arena, rules->count / 2 * sizeof(*searches));

	*count = 0;
	for (size_t i = 0; i < rules->count; i += 2)
		if (is_rule(rules->items[i], rules->items[i + 1]))
			searches[(*count)++] = (struct tlc_search){.folder = rejected->folder,
			    .nodes = rejected->nodes,
			    .lines = rejected->line,
			    .without = rules->items[i]->text};
	status_set(STATUS_STEP, "TLC tries the step without each of %zu rules", *count);
	tlc_run(tlc, searches, *count);
	status_clear(STATUS_STEP);
	return searches;
}

/* Returns whether it has named any. */
static bool
say_rules(const struct teller *t, struct tlc *tlc)
{
	size_t count, lines = 0;
	const struct tlc_search *searches = search_without_rules(tlc, t->search, &count);

	for (size_t i = 0; i < count; i++) {
		const char *name = searches[i].without, *where;

		if (searches[i].outcome != TLC_ACCEPTED)
			continue;
		where = tlc_output_find_rule(t->arena, t->search, name);
		say(t, lines++ == 0 ? "rule" : "or", 0, value_get(t->search->rules, name)->text);
		say(t, "", 0,
		    arena_printf(t->arena, "Without this rule the step is allowed. It is %s%s%s.", name,
			where != NULL ? " in " : "", where != NULL ? where : ""));
	}
	return lines > 0;
}

/* ---- the screens ---------------------------------------------------------------- */

static struct teller
teller_of(struct tlc *tlc, const struct tlc_search *search, const struct steps *steps, FILE *out)
{
	const struct step *step = &steps->items[search->line - 1];

	return (struct teller){.arena = &tlc->arena,
	    .search = search,
	    .steps = steps,
	    .step = step,
	    .node = trace_name(&steps->trace, step->node),
	    .out = out};
}

static void
print_links(const struct teller *t, struct moment moment)
{
	struct buffer link = {0};

	steps_link(&link, t->steps, t->step->node, moment);
	fprintf(t->out, "\nPage   %s\n", folder_path(t->arena, t->search->folder, buffer_string(&link)));
	fprintf(t->out, "Trace  %s, line %zu\n", folder_path(t->arena, t->search->folder, TLC_FOLDER "/" TLC_TRACE),
	    t->search->line);
	buffer_free(&link);
}

/* A step that waits for the disk is several steps on the page. */
static struct moment
rejected_moment(const struct teller *t)
{
	const struct trace_message *m = refused_message(t);

	if (m != NULL)
		return (struct moment){.time = m->sent_ns, .place = m->sent};
	return t->step->has_reported ? t->step->reported : t->step->began;
}

void
rejection_print(struct tlc *tlc, const struct tlc_search *search, const struct steps *steps, FILE *out)
{
	const struct teller t = teller_of(tlc, search, steps, out);

	fprintf(out, "\n%s took a step that the specification does not allow\n", t.node);
	say_step(&t, search->sent);
	say_nearest(&t);
	say_notes(&t);
	fflush(out); /* the rules take a while */
	if (!say_rules(&t, tlc) && tlc->is_users)
		say(&t, "hint", 0,
		    arena_printf(t.arena,
			"No single rule forbids this step. If the program is correct, check how %s translates its "
			"state and these messages.",
			folder_base(tlc->module)));
	print_links(&t, rejected_moment(&t));
}

void
rejection_print_trouble(struct tlc *tlc, const struct tlc_search *search, const struct steps *steps, FILE *out)
{
	fputc('\n', out);
	for (const char *line = search->trouble; *line != '\0'; line += strcspn(line, "\n") + 1) {
		screen_print_plain(out, line, strcspn(line, "\n"));
		fputc('\n', out);
	}
	if (search->line > 0 && search->line <= steps->count) {
		const struct teller t = teller_of(tlc, search, steps, out);

		fprintf(out, "\nTLC was working on this step:\n");
		say_step(&t, 0);
		print_links(&t, t.step->began);
	} else {
		fputc('\n', out);
	}
	fprintf(out, "Log    %s\n", search->log);
}
