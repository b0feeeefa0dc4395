/* Writes and reads a message by hand, because json_pack() would take a twentieth of a flooding node's time. */
#include "log_message_internal.h"

#include <sys/param.h>

constexpr int NUMBERS = 7;

json_t *
log_message_body(void)
{
	json_t *body = json_object();

	json_object_set_new_nocheck(body, "type", json_string_nocheck("log"));
	return body;
}

void
log_message_pack(const struct log_message *m)
{
	const int64_t numbers[NUMBERS] = {m->incarnation, m->from, m->to, m->acked, m->safe, m->receiver, m->received};
	json_t *log = json_array();

	for (int i = 0; i < NUMBERS; i++)
		json_array_append_new(log, json_integer(numbers[i]));
	json_object_set_new_nocheck(m->body, "log", log);
	if (m->to < m->end)
		json_object_set_new_nocheck(m->body, "end", json_integer(m->end));
	if (m->asks)
		json_object_set_nocheck(m->body, "ask", json_true());
	if (m->is_probe)
		json_object_set_nocheck(m->body, "probe", json_true());
	if (m->is_heartbeat)
		json_object_set_nocheck(m->body, "heartbeat", json_true());
}

static void
unpack_rare_members(struct log_message *m)
{
	int64_t end = json_integer_value(json_object_get(m->body, "end"));

	m->end = MAX(m->to, end);
	m->asks = json_object_get(m->body, "ask") == json_true();
	m->is_probe = json_object_get(m->body, "probe") == json_true();
	m->is_heartbeat = json_object_get(m->body, "heartbeat") == json_true();
	m->has = json_object_get(m->body, "has");
}

bool
log_message_unpack(json_t *body, struct log_message *m)
{
	int64_t *const numbers[NUMBERS] = {
	    &m->incarnation, &m->from, &m->to, &m->acked, &m->safe, &m->receiver, &m->received};
	const json_t *log = json_object_get(body, "log"), *entries = json_object_get(body, "entries");

	*m = (struct log_message){.body = body, .has_entries = entries != NULL};
	for (size_t i = 0; i < NUMBERS; i++) {
		const json_t *number = json_array_get(log, i);

		if (!json_is_integer(number))
			return false;
		*numbers[i] = json_integer_value(number);
	}
	m->end = m->to;
	if (json_object_size(body) > (m->has_entries ? 4 : 2)) /* "type" and "log", "entries" and "places" */
		unpack_rare_members(m);
	if (entries != NULL && !json_is_array(entries))
		return false;
	return m->incarnation > 0 && m->acked >= 0 && m->acked <= m->from && m->from <= m->to && m->received >= 0 &&
	       json_array_size(entries) == json_array_size(json_object_get(body, "places"));
}
