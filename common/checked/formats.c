/* Compares the formats of json_pack() and json_unpack() with the types of their arguments, before jansson reads these.
 */
#include <string.h>

#include "checked.h"
#include "checked_internal.h"

#define SEPARATORS " \t\n,:"
constexpr int LEVELS_MAX = 64; /* of brackets; deeper ones end the check */

#define WRONG_FORMAT    "a format is wrong"
#define WRONG_ARGUMENTS "the arguments do not fit their format"

struct checked_failed_pack checked_failed_pack;

/* The argument that a letter takes. */
static const struct need {
	const char *letters;
	int to_pack, to_unpack; /* enum checked_type */
	const char *name;       /* of the former; the latter points to that */
} needs[] = {
    {"s+", CHECKED_TEXT, CHECKED_TO_TEXT, "a const char *"},
    {"ib#", CHECKED_INT, CHECKED_TO_INT, "an int"},
    {"I", CHECKED_LONG, CHECKED_TO_LONG, "a json_int_t"},
    {"%", CHECKED_WORD, CHECKED_TO_WORD, "a size_t"},
    {"fF", CHECKED_DOUBLE, CHECKED_TO_DOUBLE, "a double"},
    {"oO", CHECKED_JSON, CHECKED_TO_JSON, "a json_t *"},
    {},
};

static const char *const type_names[] = {
    [CHECKED_NO_MORE] = "missing",
    [CHECKED_INT] = "an int",
    [CHECKED_LONG] = "an integer of 64 bits",
    [CHECKED_DOUBLE] = "a double",
    [CHECKED_POINTER] = "a pointer",
    [CHECKED_TEXT] = "a char *",
    [CHECKED_JSON] = "a json_t *",
    [CHECKED_TO_CHARS] = "the address of an array",
    [CHECKED_TO_BOOL] = "the address of a bool",
    [CHECKED_TO_SHORT] = "the address of a short",
    [CHECKED_TO_INT] = "the address of an int",
    [CHECKED_TO_LONG] = "the address of an integer of 64 bits",
    [CHECKED_TO_FLOAT] = "the address of a float",
    [CHECKED_TO_DOUBLE] = "the address of a double",
    [CHECKED_TO_TEXT] = "the address of a char *",
    [CHECKED_TO_JSON] = "the address of a json_t *",
};

/* ---- reading a format ------------------------------------------------------------ */

struct reader {
	const char *at;
	bool unpacks;
	int level;
	enum { IN_ARRAY, BEFORE_KEY, BEFORE_VALUE } places[LEVELS_MAX + 1];

	/* The letter that was read last. */
	char letter;
	const struct need *need;
	bool is_target; /* jansson writes to its argument */
	int type;
};

/* Goes past a key or the beginning of a value. Returns whether it is a key. */
static bool
pass_item(struct reader *r)
{
	const bool is_key = r->places[r->level] == BEFORE_KEY;

	if (r->places[r->level] != IN_ARRAY)
		r->places[r->level] = is_key ? BEFORE_VALUE : BEFORE_KEY;
	return is_key;
}

/* Finds the next letter with an argument. It stops before a mistake, since jansson has the words for that. */
static bool
read_letter(struct reader *r)
{
	for (; *(r->at += strspn(r->at, SEPARATORS "?*!")) != '\0'; r->at++) {
		const char letter = *r->at;
		const bool is_key = strchr("}]+#%", letter) == NULL && pass_item(r);

		if (is_key && letter != 's')
			return false;
		for (r->need = needs; r->need->letters != NULL; r->need++) {
			if (strchr(r->need->letters, letter) == NULL)
				continue;
			r->letter = *r->at++;
			r->is_target = r->unpacks && !is_key;
			r->type = r->is_target ? r->need->to_unpack : r->need->to_pack;
			return true;
		}
		if ((letter == '{' || letter == '[') && r->level < LEVELS_MAX)
			r->places[++r->level] = letter == '{' ? BEFORE_KEY : IN_ARRAY;
		else if ((letter == '}' || letter == ']') && r->level > 0)
			r->level--;
		else if (letter != 'n')
			return false;
	}
	return false;
}

void
checked_format_values(const char *format, va_list arguments, void (*visit)(void *, json_t *, bool), void *arg)
{
	struct reader r = {.at = format};
	va_list rest;

	va_copy(rest, arguments);
	while (format != NULL && read_letter(&r)) {
		/* NOLINTBEGIN(bugprone-branch-clone): the types differ */
		if (r.type == CHECKED_JSON)
			visit(arg, va_arg(rest, json_t *), r.letter == 'o');
		else if (r.type == CHECKED_TEXT)
			(void)va_arg(rest, const char *);
		else if (r.type == CHECKED_INT)
			(void)va_arg(rest, int);
		else if (r.type == CHECKED_DOUBLE)
			(void)va_arg(rest, double);
		else if (r.letter == 'I')
			(void)va_arg(rest, json_int_t);
		else
			(void)va_arg(rest, size_t);
		/* NOLINTEND(bugprone-branch-clone) */
	}
	va_end(rest);
}

/* ---- types ------------------------------------------------------------------- */

static bool
fits(int given, int needed)
{
	return given == needed || given == CHECKED_UNKNOWN || (given == CHECKED_POINTER && needed > CHECKED_POINTER) ||
	       (given == CHECKED_TO_CHARS && needed == CHECKED_TEXT);
}

/* Returns whether it could read the whole format. */
static bool
check_types(const char *format, const unsigned char *types, bool unpacks)
{
	const char *site = checked_process.call;
	const bool is_constant = types[0];
	struct reader r = {.at = format, .unpacks = unpacks};
	int number = 1;

	while (read_letter(&r)) {
		if (types[number] == CHECKED_AND_MORE)
			continue;
		if (!fits(types[number], r.type)) {
			checked_error(WRONG_ARGUMENTS,
			    "In \"%s\", %c needs %s%s, but argument %d after the format is %s.", format, r.letter,
			    r.need->name, r.is_target ? " by its address" : "", number, type_names[types[number]]);
			checked_error_end();
		}
		number++;
	}
	if (*r.at == '\0' && is_constant && types[number] > CHECKED_AND_MORE)
		checked_warn("format", site, site, "%s() has more arguments than \"%s\" takes, and ignores the rest",
		    checked_site_function(site), format);
	return *r.at == '\0';
}

static void
check_syntax(const char *format, const json_error_t *error)
{
	if (json_error_code(error) != json_error_invalid_format)
		return;
	checked_error(WRONG_FORMAT, "jansson says of \"%s\": %s.", format, error->text);
	checked_error_end();
}

/* After a mistake jansson goes on, and takes arguments for what they are not. So it gets the wrong letter alone. */
static void
check_letters(const char *format)
{
	const char *wrong = format + strspn(format, SEPARATORS "{}[]?*+#%sbiIfoOn");
	json_error_t error;

	if (*wrong != '\0' && json_pack_ex(&error, 0, (const char[]){*wrong, '\0'}) == NULL)
		check_syntax(format, &error);
}

/* ---- packing ------------------------------------------------------------------ */

static void
note_packed(const char *format, va_list arguments)
{
	struct reader r = {.at = format};

	while (read_letter(&r)) {
		if (r.type == CHECKED_JSON) {
			checked_value_note(
			    va_arg(arguments, json_t *), r.letter == 'o' ? EVENT_HANDED_OVER : EVENT_STORED);
		} else if (r.type == CHECKED_TEXT) {
			const char *text = va_arg(arguments, const char *), next = r.at[strspn(r.at, SEPARATORS)];

			if (next != '#' && next != '%') /* their length may be 0 */
				checked_read(text);
		} else if (r.type == CHECKED_INT) { /* NOLINT(bugprone-branch-clone): the types differ */
			(void)va_arg(arguments, int);
		} else if (r.type == CHECKED_LONG) {
			(void)va_arg(arguments, json_int_t);
		} else {
			(void)va_arg(arguments, double);
		}
	}
}

/* A program may test the result for NULL, so a value that is NULL or no UTF-8 is no error yet. */
json_t *
checked_json_pack(const char *site, const unsigned char *types, const char *format, ...)
{
	json_error_t error;
	va_list arguments;
	json_t *value;

	checked_enter(site);
	if (!check_types(format, types, false))
		check_letters(format);
	va_start(arguments, format);
	note_packed(format, arguments);
	va_end(arguments);

	va_start(arguments, format);
	value = json_vpack_ex(&error, 0, format, arguments);
	va_end(arguments);
	if (value == NULL && error.text[0] != '\0') {
		check_syntax(format, &error);
		if (checked_failed_pack.site == NULL || json_error_code(&error) != json_error_null_value)
			checked_failed_pack = (struct checked_failed_pack){.site = site, .error = error};
	}
	if (format[0] != 'o' && format[0] != 'O')
		checked_value_note(value, EVENT_MADE);
	checked_leave();
	return value;
}

/* ---- unpacking ---------------------------------------------------------------- */

/* jansson is not instrumented, so the sanitizer would miss its writes. It leaves the target of an absent member alone.
 */
static void
note_unpacked(const char *format, va_list arguments)
{
	struct reader r = {.at = format, .unpacks = true};

	while (read_letter(&r) && memchr(format, '?', (size_t)(r.at - format)) == NULL) {
		void **target = va_arg(arguments, void **);

		checked_read(target);
		if (r.type == CHECKED_TO_JSON)
			checked_value_note(*target, r.letter == 'o' ? EVENT_BORROWED : EVENT_INCREF);
		else if (r.type == CHECKED_TO_TEXT)
			checked_history_add(checked_block(*target), EVENT_BORROWED, checked_process.call);
	}
}

static bool
unpack(json_t *value, json_error_t *error, const unsigned char *types, const char *format, va_list arguments)
{
	va_list again;
	bool is_read;

	checked_value_use(value);
	check_types(format, types, true);
	va_copy(again, arguments);
	if ((is_read = json_vunpack_ex(value, error, 0, format, arguments) == 0))
		note_unpacked(format, again);
	va_end(again);
	if (!is_read) {
		check_syntax(format, error);
		checked_value_use_all(value); /* a tombstone may be what does not fit */
	}
	return is_read;
}

int
checked_json_unpack(const char *site, const unsigned char *types, json_t *value, const char *format, ...)
{
	json_error_t error;
	va_list arguments;
	bool is_read;

	checked_enter(site);
	va_start(arguments, format);
	is_read = unpack(value, &error, types, format, arguments);
	va_end(arguments);
	checked_leave();
	return is_read ? 0 : -1;
}

bool
checked_node_unpack(
    const char *site, const unsigned char *types, struct node *n, const struct message *m, const char *format, ...)
{
	json_error_t error;
	va_list arguments;
	bool is_read;

	checked_enter(site);
	checked_read(m);
	va_start(arguments, format);
	is_read = unpack(m->body, &error, types, format, arguments);
	va_end(arguments);
	if (is_read)
		checked_withdraw("unpack", site);
	else if (m->msg_id != -1 || m->in_reply_to == -1) /* a program may try several formats on a reply */
		checked_warn(
		    "unpack", site, site, "no %s ever fitted the format \"%s\": %s", m->type, format, error.text);
	if (!is_read)
		send_refuse_malformed(n, m, error.text);
	checked_leave();
	return is_read;
}
