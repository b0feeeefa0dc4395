/* What a replay has seen, as the values of source.json. They are in the execution's arena. */
#ifndef SOURCE_DATA_H
#define SOURCE_DATA_H

#include "deciding.h"

#define SOURCE_DATA_VISITS_MAX 200000 /* later steps are left out */

/* Adds "senders", "files", "steps", "watched" and "changes" to a map. */
void source_data_put(struct value *map, const struct episodes *);
/* The same for only the "senders", from senders_find(). */
void source_data_put_senders(struct value *map, struct execution *, const struct sender *);
/* Write and read "deciding". Reading returns false if the value names nothing in this trace. */
const struct value *source_data_of_point(struct execution *, const struct deciding_point *);
bool source_data_point(struct deciding_point *, const struct trace *, const struct value *);

#endif
