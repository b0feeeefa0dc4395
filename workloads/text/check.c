/*
 * Checks a text that several nodes edit. Every answer shows the whole document as its node has it. No two answers may
 * have two characters in different orders, and an edit must be at the index that it names. That is the weak list
 * specification of Attiya et al. (PODC 2016). Characters must also stay until they are deleted, and then stay away, and
 * in the end all nodes must agree. An example that is wrong:
 *
 *	insert {:index 0, :text "a"}	ok "a", by n0
 *	insert {:index 0, :text "b"}	ok "b", by n1
 *	read				ok "ab", by n0
 *	read				ok "ba", by n1
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "array.h"
#include "documents.h"
#include "harness/check/always_refused.h"
#include "harness/check/fault_free.h"
#include "harness/check/final_reads.h"
#include "harness/value/sentence.h"
#include "harness/value/value_table.h"

#define CHARACTERS 128

enum { INVENTED, REPEATED, MISPLACED, REORDERED, LOST, REVIVED, DIVERGED, ALWAYS_REFUSED, ERRORS };

const struct meaning text_meanings[] = {
    [INVENTED] = {"invented-character", "A document has a character that was never inserted."},
    [REPEATED] = {"repeated-character", "A character was typed once, but appears twice."},
    [MISPLACED] = {"misplaced-edit", "An edit was applied at the wrong index."},
    [REORDERED] = {"reordered", "Two characters changed their order."},
    [LOST] = {"lost-character", "A character is missing, although nobody deleted it."},
    [REVIVED] = {"revived-character", "A deleted character came back, or never disappeared."},
    [DIVERGED] = {"diverged", "The nodes have different texts in the end."},

    /* Other keys of the result. */
    {"document-count", "How many documents were edited or read."},
    {0},
};

const struct meaning text_promises[] = {
    {"invented-character", "A document has only characters that were inserted into it."},
    {"repeated-character", "Each insert takes effect once."},
    {"misplaced-edit", "An edit is applied at its index, or at the end if the text is too short."},
    {"reordered", "Two characters have the same order at all nodes, and at all times."},
    {"lost-character", "A character stays until it is deleted, and reaches every node."},
    {"revived-character", "A deleted character never comes back, and in the end it is gone at every node."},
    {"diverged", "After the faults, all nodes converge to the same text."},
    {0},
};

/* An operation that has ended, or never will. */
struct edit {
	struct edit *next; /* of the same document, in the order of their ends */
	const struct op *asked, *done;
	struct fault_free fault_free; /* at its end */
};

struct document {
	struct edit *first, *last;
};

struct character {
	int typed;                /* how often; one that was typed twice cannot be followed */
	const struct op *typing;  /* the invocation of its first insert */
	const struct op *refused; /* the failure of its first insert that failed */
	const struct op *known;   /* the first answer with it */
	const struct op *gone;    /* the first answer in which any client saw it vanish */
	const struct op *deleted; /* the answer of the delete of it that began first */
	bool is_excused;          /* a delete without an answer has probably hit it */
};

struct client {
	struct client *next;
	int64_t process;
	const struct op *last;             /* answer */
	const struct op *gone[CHARACTERS]; /* the answer in which it saw a character vanish */
};

/* What is known of the document that is being judged. */
struct judge {
	struct arena *arena, scratch;
	const struct history *history;
	struct named_error errors[ERRORS];

	const struct edit *edits;
	struct character characters[CHARACTERS];
	const struct op *before[CHARACTERS][CHARACTERS]; /* the first answer with one character before another */
	struct client *clients;
	const struct op *final; /* the first final read */
	int excused;
};

/* ---- values ------------------------------------------------------------------------ */

static bool
is(const struct op *op, const char *f)
{
	return strcmp(op->f, f) == 0;
}

static const struct value *
string_of(const struct op *op, const char *name)
{
	const struct value *text = value_get(op->value, name);

	return text != NULL && text->type == VALUE_STRING ? text : NULL;
}

bool
documents_is_ascii(const struct value *text)
{
	for (size_t i = 0; i < text->length; i++)
		if (text->text[i] < ' ' || text->text[i] > '~')
			return false;
	return true;
}

bool
documents_has_arguments(const struct op *op)
{
	const struct value *index = value_get(op->value, "index"), *text = string_of(op, "text");

	if (string_of(op, "doc") == NULL || is(op, "read"))
		return string_of(op, "doc") != NULL;
	if (index == NULL || index->type != VALUE_INT || index->integer < 0)
		return false;
	return is(op, "delete") || (is(op, "insert") && text != NULL && text->length > 0 && documents_is_ascii(text));
}

/* Returns where an edit belongs in a text of this length. */
static size_t
place_of(const struct op *op, size_t length)
{
	uint64_t index = (uint64_t)value_get(op->value, "index")->integer;

	return index < length ? (size_t)index : length;
}

/* Returns "n1 answered an insert with "abc" at 1.204 s". */
static const char *
answer_text(const struct judge *judge, const struct op *op)
{
	const struct value *deleted = string_of(op, "deleted");
	const char *what = is(op, "insert") ? "an insert" : op->final ? "a final read" : "a read";

	if (is(op, "delete"))
		what = arena_printf(judge->arena, "a delete of %s", check_text(judge->arena, deleted));
	return arena_printf(judge->arena, "%s answered %s with %s at %.3f s", op->node != NULL ? op->node : "a node",
	    what, check_text(judge->arena, string_of(op, "result")), named_error_seconds(op));
}

#define REPORT(judge, error, ...) named_error_tell((judge)->arena, &(judge)->errors[error], __VA_ARGS__)

/* ---- one answer by itself ------------------------------------------------------------- */

static void
report_invented(struct judge *judge, const struct op *op, char c)
{
	const struct op *refused = judge->characters[(int)c].refused;

	if (refused != NULL && op_partner(judge->history, refused) < op)
		REPORT(judge, INVENTED, refused, op,
		    SENTENCE("text-refused-insert before text time",
			"%s. But the insert of \"%c\" got a definite error at %.3f s, so it must have no effect."),
		    answer_text(judge, op), c, named_error_seconds(refused));
	else
		REPORT(judge, INVENTED, NULL, op,
		    SENTENCE("text-untyped before text", "%s. But nobody had typed \"%c\" into that document."),
		    answer_text(judge, op), c);
}

/* Returns whether all characters of a text were typed by then, and as often as they are there. */
static bool
check_characters(struct judge *judge, const struct op *op, const struct value *text)
{
	int counts[CHARACTERS] = {0};

	if (!documents_is_ascii(text)) {
		REPORT(judge, INVENTED, NULL, op, "%s. But clients type only printable ASCII.", answer_text(judge, op));
		return false;
	}
	for (const char *c = text->text; *c != '\0'; c++) {
		const struct character *character = &judge->characters[(int)*c];

		if (character->typed == 0 || character->typing > op) {
			report_invented(judge, op, *c);
			return false;
		}
		if (++counts[(int)*c] > character->typed) {
			REPORT(judge, REPEATED, character->known, op,
			    "%s. That contains \"%c\" more often than it was typed.", answer_text(judge, op), *c);
			return false;
		}
	}
	return true;
}

static void
check_insert(struct judge *judge, const struct op *op)
{
	const struct value *result = string_of(op, "result"), *text = string_of(op, "text");
	size_t place = result->length >= text->length ? place_of(op, result->length - text->length) : 0;

	if (strncmp(result->text + place, text->text, text->length) != 0)
		REPORT(judge, MISPLACED, NULL, op, "%s. But %s should be at index %zu of that text.",
		    answer_text(judge, op), check_text(judge->arena, text), place);
}

/* Returns the text as it was before a delete, or NULL if the answer cannot be right. */
static const struct value *
undo_delete(struct judge *judge, const struct op *op)
{
	const struct value *result = string_of(op, "result"), *deleted = string_of(op, "deleted");
	size_t place = place_of(op, result->length);

	if (!documents_is_ascii(result) || (deleted->length == 0 && result->length == 0))
		return result;
	if (deleted->length != 1 || !documents_is_ascii(deleted)) {
		REPORT(judge, MISPLACED, NULL, op, "%s. But a delete removes one character, unless the text is empty.",
		    answer_text(judge, op));
		return NULL;
	}
	if (judge->characters[(int)deleted->text[0]].typed == 1 && strchr(result->text, deleted->text[0]) != NULL) {
		REPORT(judge, MISPLACED, NULL, op, "%s. So that character is still there.", answer_text(judge, op));
		return NULL;
	}
	return value_printf(&judge->scratch, "%.*s%s%s", (int)place, result->text, deleted->text, result->text + place);
}

/* ---- one answer against the others ------------------------------------------------------ */

static bool
deletes_either(const struct op *op, char a, char b)
{
	const char *deleted = is(op, "delete") ? string_of(op, "deleted")->text : "";

	return deleted[0] == a || deleted[0] == b;
}

/* Returns words for an answer that has one character before another. A delete tells that by its index. */
static const char *
order_text(const struct judge *judge, const struct op *op, char first, char second)
{
	return arena_printf(judge->arena, "%s%s, so \"%c\" was before \"%c\"", answer_text(judge, op),
	    deletes_either(op, first, second)
		? arena_printf(judge->arena, " for index %" PRId64, value_get(op->value, "index")->integer)
		: "",
	    first, second);
}

static void
check_order(struct judge *judge, const struct op *op, const struct value *text)
{
	char order[CHARACTERS];
	size_t count = 0;

	for (const char *c = text->text; *c != '\0'; c++)
		if (judge->characters[(int)*c].typed == 1)
			order[count++] = *c;
	for (size_t i = 0; i < count; i++)
		for (size_t k = i + 1; k < count; k++) {
			const struct op *other = judge->before[(int)order[k]][(int)order[i]];

			if (other != NULL) {
				bool is_by_index =
				    deletes_either(other, order[i], order[k]) || deletes_either(op, order[i], order[k]);

				REPORT(judge, REORDERED, other, op, "%s. But %s.%s",
				    order_text(judge, other, order[k], order[i]),
				    order_text(judge, op, order[i], order[k]),
				    is_by_index ? SENTENCE("text-wrong-delete",
						      " Or else the delete removed the wrong character.")
						: "");
				return;
			}
			if (judge->before[(int)order[i]][(int)order[k]] == NULL)
				judge->before[(int)order[i]][(int)order[k]] = op;
		}
}

/* Returns why an operation must know of an earlier answer, or NULL if it need not. */
static const char *
why_known(const struct edit *edit, const struct op *earlier)
{
	if (earlier == NULL || earlier > edit->asked)
		return NULL;
	if (earlier->process == edit->done->process)
		return "Then, to the same client,";
	if (edit->done->final && !earlier->final)
		return "In the end,";
	return fault_free_has_spread(&edit->fault_free, earlier, edit->asked) ? "After a long time to catch up," : NULL;
}

/* Each delete without an answer explains one missing character. */
static bool
may_be_deleted(struct judge *judge, struct character *character, const struct op *op)
{
	int unanswered = 0;

	if (character->is_excused ||
	    (character->deleted != NULL && op_partner(judge->history, character->deleted) < op))
		return true;
	for (const struct edit *edit = judge->edits; edit != NULL; edit = edit->next)
		unanswered += is(edit->asked, "delete") && edit->done->type != OP_OK && edit->done->type != OP_FAIL &&
			      edit->asked < op;
	character->is_excused = unanswered > judge->excused;
	judge->excused += character->is_excused;
	return character->is_excused;
}

static void
check_presence(struct judge *judge, const struct edit *edit, struct client *client, const struct value *text, char c)
{
	struct character *character = &judge->characters[(int)c];
	const struct op *op = edit->done, *earlier;
	bool was_seen = client->last != NULL && strchr(string_of(client->last, "result")->text, c) != NULL;

	if (strchr(text->text, c) != NULL) {
		earlier = client->gone[(int)c] != NULL ? client->gone[(int)c] : character->gone;
		if (why_known(edit, earlier) != NULL)
			REPORT(judge, REVIVED, earlier, op, "\"%c\" was gone when %s. %s %s.", c,
			    answer_text(judge, earlier), why_known(edit, earlier), answer_text(judge, op));
		character->known = character->known != NULL ? character->known : op;
	} else {
		earlier = was_seen ? client->last : character->known;
		if (why_known(edit, earlier) != NULL && !may_be_deleted(judge, character, op))
			REPORT(judge, LOST, earlier, op, "\"%c\" was there when %s. %s %s.", c,
			    answer_text(judge, earlier), why_known(edit, earlier), answer_text(judge, op));
	}
	if (strchr(string_of(op, "result")->text, c) == NULL && (was_seen || strchr(text->text, c) != NULL)) {
		client->gone[(int)c] = op;
		character->gone = character->gone != NULL ? character->gone : op;
	}
}

static struct client *
client_of(struct judge *judge, const struct op *op)
{
	struct client *client = judge->clients;

	while (client != NULL && client->process != op->process)
		client = client->next;
	if (client == NULL) {
		client = arena_zero(&judge->scratch, sizeof(*client));
		client->next = judge->clients;
		client->process = op->process;
		judge->clients = client;
	}
	return client;
}

static void
judge_answer(struct judge *judge, const struct edit *edit)
{
	const struct op *op = edit->done;
	const struct value *result = string_of(op, "result"),
			   *text = is(op, "delete") ? undo_delete(judge, op) : result;
	struct client *client = client_of(judge, op);

	if (text == NULL || !check_characters(judge, op, text))
		return;
	if (is(op, "insert"))
		check_insert(judge, op);
	check_order(judge, op, text);
	for (int c = ' '; c <= '~'; c++)
		if (judge->characters[c].typed == 1)
			check_presence(judge, edit, client, text, (char)c);
	client->last = op;
	if (op->final && judge->final == NULL)
		judge->final = op;
	else if (op->final && !value_equal(result, string_of(judge->final, "result")))
		REPORT(judge, DIVERGED, judge->final, op, "%s. But %s.", answer_text(judge, judge->final),
		    answer_text(judge, op));
}

/* ---- one document ------------------------------------------------------------------------ */

static void
note_edit(struct judge *judge, const struct edit *edit)
{
	const struct value *deleted = edit->done->type == OP_OK ? string_of(edit->done, "deleted") : NULL;
	struct character *character;

	for (const char *c = is(edit->asked, "insert") ? string_of(edit->asked, "text")->text : ""; *c != '\0'; c++) {
		character = &judge->characters[(int)*c];
		if (edit->done->type == OP_FAIL)
			character->refused = character->refused != NULL ? character->refused : edit->done;
		else if (character->typed++ == 0 || edit->asked < character->typing)
			character->typing = edit->asked;
	}
	if (!is(edit->asked, "delete") || deleted == NULL || deleted->length != 1 || !documents_is_ascii(deleted))
		return;
	character = &judge->characters[(int)deleted->text[0]];
	if (character->deleted == NULL || edit->done->pair < character->deleted->pair)
		character->deleted = edit->done;
}

static void
judge_document(struct judge *judge, const struct document *document)
{
	memset(judge->characters, 0, sizeof(judge->characters));
	memset(judge->before, 0, sizeof(judge->before));
	judge->edits = document->first;
	judge->clients = NULL;
	judge->final = NULL;
	judge->excused = 0;
	for (const struct edit *edit = document->first; edit != NULL; edit = edit->next)
		note_edit(judge, edit);
	for (const struct edit *edit = document->first; edit != NULL; edit = edit->next)
		if (edit->done->type == OP_OK)
			judge_answer(judge, edit);
	arena_free(&judge->scratch);
}

/* ---- the history -------------------------------------------------------------------------- */

struct library {
	struct value_table names;
	struct document *documents; /* by their number in `names` */
	size_t capacity;
};

static void
shelve(struct library *library, struct edit *edit)
{
	size_t count = library->names.count, i = value_table_add(&library->names, string_of(edit->asked, "doc"));

	if (i == count) {
		ARRAY_GROW(library->documents, count, library->capacity);
		library->documents[i].first = edit;
	} else {
		library->documents[i].last->next = edit;
	}
	library->documents[i].last = edit;
}

static bool
has_answer(const struct op *op)
{
	return documents_has_arguments(op) && string_of(op, "result") != NULL &&
	       (!is(op, "delete") || string_of(op, "deleted") != NULL);
}

/* Sorts the operations by their documents. Returns the first one that is not of this workload, or NULL. */
static const struct op *
sort_edits(
    struct library *library, struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct fault_free fault_free = fault_free_begin(options);

	for (const struct op *op = history->ops; op < history->ops + history->count; op++) {
		const struct op *asked = op->type == OP_INVOKE ? op : op_partner(history, op);
		struct edit *edit;

		fault_free_note(&fault_free, op);
		if (!op_is_client(op) || (op->type == OP_INVOKE && op->pair >= 0))
			continue;
		if (op->type == OP_FAIL && (asked == NULL || !documents_has_arguments(asked)))
			continue; /* the client has refused to send it */
		if (asked == NULL || !documents_has_arguments(asked) || (op->type == OP_OK && !has_answer(op)))
			return op;
		edit = arena_zero(arena, sizeof(*edit));
		*edit = (struct edit){.asked = asked, .done = op, .fault_free = fault_free};
		shelve(library, edit);
	}
	return NULL;
}

const struct value *
check_text_editing(struct arena *arena, const struct history *history, const struct check_options *options)
{
	struct judge *judge = arena_zero(arena, sizeof(*judge));
	struct value *result = value_collection(arena, VALUE_MAP);
	struct library library = {0};
	const struct op *odd;
	size_t count;

	if (history->fault != NULL)
		return check_failed(arena, "%s", history->fault);
	judge->arena = arena;
	judge->history = history;
	for (int i = 0; i < ALWAYS_REFUSED; i++)
		judge->errors[i].name = text_meanings[i].name;
	judge->errors[ALWAYS_REFUSED].name = ALWAYS_REFUSED_ERROR;
	odd = sort_edits(&library, arena, history, options);
	count = library.names.count;
	for (size_t i = 0; odd == NULL && i < count; i++)
		judge_document(judge, &library.documents[i]);
	value_table_free(&library.names);
	free(library.documents);
	if (odd != NULL)
		return check_failed(arena,
		    "operation %" PRId64 " is not an insert, delete or read of the workload text: %s", odd->index,
		    check_text(arena, odd->value));
	always_refused_judge(arena, history, options, NULL, &judge->errors[ALWAYS_REFUSED]);
	named_errors_put(arena, result, judge->errors, ERRORS,
	    final_reads_answered(arena, history) ? NULL : "a final read has failed");
	value_put_int(arena, result, "document-count", (int64_t)count);
	return result;
}
