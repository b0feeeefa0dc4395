/*
 * The two further parts of a table of client sessions. Each function does for its own tags what its namesake in
 * client_sessions.h does. A part adds its members to the table's snapshot, unless it is empty.
 */
#ifndef CLIENT_SESSIONS_INTERNAL_H
#define CLIENT_SESSIONS_INTERNAL_H

#include "client_sessions.h"

/* ---- relay_sessions.c: the sessions of nodes ----------------------------- */

struct relay_sessions;

struct relay_sessions *relay_sessions_new(const struct node *);
void relay_sessions_free(struct relay_sessions *);
json_t *relay_sessions_recall(struct relay_sessions *, const json_t *tag);
void relay_sessions_record(struct relay_sessions *, const json_t *tag, json_t *result);
void relay_sessions_snapshot(struct relay_sessions *, json_t *snapshot);
bool relay_sessions_restore(struct relay_sessions *, const json_t *snapshot);

/* ---- named_sessions.c: the sessions in logs of an earlier format --------- */

struct named_sessions;

/* The table holds at most `count_max` names. */
struct named_sessions *named_sessions_new(size_t count_max);
void named_sessions_free(struct named_sessions *);
json_t *named_sessions_recall(struct named_sessions *, const json_t *tag);
void named_sessions_record(struct named_sessions *, const json_t *tag);
void named_sessions_snapshot(struct named_sessions *, json_t *snapshot);
bool named_sessions_restore(struct named_sessions *, const json_t *snapshot);

#endif
