/*
 * Reads messages. The envelope never becomes a JSON object. The members of the body are listed first, and become an
 * object when somebody asks for it.
 */
#include <string.h>

#include "decode_internal.h"

/* ---- the body ---------------------------------------------------------------- */

static void
clear_list(struct decoded *decoded)
{
	for (size_t i = 0; i < decoded->count; i++)
		if (decoded->members[i].value != decoded->members[i].integer)
			json_decref(decoded->members[i].value);
	memset(decoded->chains, 0, sizeof(decoded->chains));
	decoded->count = 0;
	decoded->is_listed = false;
}

json_t *
decoded_body(struct decoded *decoded)
{
	if (!decoded->is_listed)
		return decoded->body;
	decoded->body = json_object();
	for (size_t i = 0; i < decoded->count; i++)
		json_object_set_nocheck(decoded->body, decoded->members[i].key, decoded->members[i].value);
	clear_list(decoded);
	return decoded->body;
}

static size_t
chain_of(const char *key)
{
	return (unsigned char)key[0] % DECODED_CHAINS;
}

/* Chains lead backwards, because the last of two equal keys counts. */
json_t *
decoded_get(const struct decoded *decoded, const char *key)
{
	if (!decoded->is_listed)
		return json_object_get(decoded->body, key);
	for (size_t i = decoded->chains[chain_of(key)]; i > 0; i = decoded->members[i - 1].previous)
		if (strcmp(decoded->members[i - 1].key, key) == 0)
			return decoded->members[i - 1].value;
	return NULL;
}

/* Returns the member's own integer (borrowed) with a new value. */
static json_t *
reuse_integer(struct decoded_member *member, int64_t value)
{
	if (member->integer != NULL && member->integer->refcount == 1) {
		json_integer_set(member->integer, value);
	} else {
		json_decref(member->integer);
		member->integer = json_integer(value);
	}
	return member->integer;
}

/* Reads a member's value into the list. Returns the value (borrowed), or NULL. */
static inline json_t *
list_member(struct decode *d, const struct quoted *key, struct decoded *decoded)
{
	struct decoded_member *member = &decoded->members[decoded->count];
	int64_t integer;
	const char *behind = plain_integer(d->at, d->end, &integer);

	if (behind != NULL) {
		d->at = behind;
		member->value = reuse_integer(member, integer);
	} else if ((member->value = decode_value(d)) == NULL) {
		return NULL;
	}
	if ((size_t)(d->end - key->start) >= sizeof(member->key))
		memcpy(member->key, key->start, sizeof(member->key)); /* with a fixed size this is no call */
	else
		memcpy(member->key, key->start, key->length);
	member->key[key->length] = '\0';
	member->previous = decoded->chains[chain_of(member->key)];
	decoded->chains[chain_of(member->key)] = (uint8_t)++decoded->count;
	return member->value;
}

/* Returns a key without escapes. One that had some must be in d->text. */
static struct quoted
plain_key(const struct decode *d, const struct quoted *key)
{
	return key->escaped ? (struct quoted){.start = d->text.bytes, .length = d->text.length} : *key;
}

static inline bool
is_key(struct quoted plain, const char *name)
{
	return plain.length == strlen(name) && memcmp(plain.start, name, strlen(name)) == 0;
}

static inline bool
member_of_body(struct decode *d, const struct quoted *key, void *arg)
{
	struct decoded *decoded = arg;
	bool fits = decoded->is_listed && decoded->count < DECODED_MEMBERS_MAX && !key->escaped &&
		    key->length <= DECODED_KEY_MAX;
	const json_t *put = fits ? list_member(d, key, decoded) : decode_put_member(d, key, decoded_body(decoded));
	const struct quoted plain = plain_key(d, key);

	if (put == NULL)
		return false;
	if (is_key(plain, "type"))
		decoded->type = put;
	else if (is_key(plain, "msg_id"))
		decoded->msg_id = put;
	else if (is_key(plain, "in_reply_to"))
		decoded->in_reply_to = put;
	return true;
}

/* ---- the line ---------------------------------------------------------------- */

static bool
skip_value(struct decode *d)
{
	json_t *skipped = decode_value(d);

	json_decref(skipped);
	return skipped != NULL;
}

/* Reads src or dest. Sets *id to NULL if it is no string, or has a NUL inside. */
static bool
read_id(struct decode *d, struct buffer *text, const char **id)
{
	struct quoted quoted;

	*id = NULL;
	if (decode_next(d) != '"')
		return skip_value(d);
	if (!decode_quoted(d, &quoted))
		return false;
	decode_unquote(text, &quoted);
	if (!quoted.escaped || strlen(text->bytes) == text->length)
		*id = text->bytes;
	return true;
}

/* Sets *number to -1 if the value is no integer. */
static bool
read_number(struct decode *d, int64_t *number)
{
	const char *behind = plain_integer(d->at, d->end, number);
	json_t *value;

	if (behind != NULL) {
		d->at = behind;
		return true;
	}
	value = decode_value(d);
	*number = json_is_integer(value) ? json_integer_value(value) : -1;
	json_decref(value);
	return value != NULL;
}

/* Sets *session to -1 unless the value is an integer above 0. */
static bool
read_session(struct decode *d, int64_t *session)
{
	const bool good = read_number(d, session);

	if (*session <= 0)
		*session = -1;
	return good;
}

static bool
read_body(struct decode *d, struct decoded *decoded)
{
	bool good;

	decoded_clear(decoded);
	if (decode_next(d) != '{')
		return skip_value(d);
	decoded->is_listed = true;
	d->depth++;
	good = decode_members(d, member_of_body, decoded);
	d->depth--;
	return good;
}

static inline bool
member_of_line(struct decode *d, const struct quoted *key, void *arg)
{
	struct decoded *decoded = arg;
	struct quoted plain;

	if (key->escaped && !decode_unquote_key(d, key))
		return d->partly && skip_value(d);
	plain = plain_key(d, key);
	if (is_key(plain, "src"))
		return read_id(d, &decoded->src_text, &decoded->src);
	if (is_key(plain, "dest"))
		return read_id(d, &decoded->dest_text, &decoded->dest);
	if (is_key(plain, "body"))
		return read_body(d, decoded);
	if (is_key(plain, "id"))
		return read_number(d, &decoded->id);
	if (is_key(plain, "session") && decode_next(d) != 'n')
		return read_session(d, &decoded->session);
	return skip_value(d);
}

/* Returns whether the text was good to its end. Otherwise there is no body. */
static bool
finish(struct decode *d, struct decoded *decoded, bool good)
{
	decoded->key_text = d->text;
	decoded->depth = d->deepest;
	if (good && decode_is_done(d))
		return true;
	decoded_clear(decoded);
	return false;
}

static bool
read_line(struct decoded *decoded, const char *line, size_t length, bool partly)
{
	struct decode d = {.at = line, .end = line + length, .depth = 1, .partly = partly, .text = decoded->key_text};

	decoded_clear(decoded);
	decoded->src = decoded->dest = NULL;
	decoded->id = -1;
	decoded->session = 0;
	return finish(&d, decoded, decode_next(&d) == '{' && decode_members(&d, member_of_line, decoded));
}

static bool
read_with_object(struct decoded *decoded, const char *line, size_t length, bool partly)
{
	bool good = read_line(decoded, line, length, partly);

	decoded_body(decoded);
	return good;
}

bool
decode_line(struct decoded *decoded, const char *line, size_t length)
{
	return read_with_object(decoded, line, length, false);
}

bool
decode_line_lazily(struct decoded *decoded, const char *line, size_t length)
{
	return read_line(decoded, line, length, false);
}

bool
decode_body_lazily(struct decoded *decoded, const char *text, size_t length)
{
	struct decode d = {.at = text, .end = text + length, .text = decoded->key_text};
	bool good;

	decoded_clear(decoded);
	good = decode_next(&d) == '{' ? read_body(&d, decoded) : (decoded->body = decode_value(&d)) != NULL;
	return finish(&d, decoded, good);
}

bool
decode_line_partly(struct decoded *decoded, const char *line, size_t length)
{
	return read_with_object(decoded, line, length, true);
}

void
decoded_clear(struct decoded *decoded)
{
	if (decoded->is_listed)
		clear_list(decoded);
	json_decref(decoded->body);
	decoded->body = NULL;
	decoded->type = decoded->msg_id = decoded->in_reply_to = NULL;
}

void
decoded_free(struct decoded *decoded)
{
	decoded_clear(decoded);
	for (size_t i = 0; i < DECODED_MEMBERS_MAX; i++) {
		json_decref(decoded->members[i].integer);
		decoded->members[i].integer = NULL;
	}
	buffer_free(&decoded->src_text);
	buffer_free(&decoded->dest_text);
	buffer_free(&decoded->key_text);
}
