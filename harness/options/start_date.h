/*
 * The date at which the wall clocks of a simulation start. It is an input of a run, like the seed. Dates are seconds
 * since 1970, and are written in UTC: "2031-05-17", or "2031-05-17T09:30".
 */
#ifndef START_DATE_H
#define START_DATE_H

#include <stdint.h>

#define START_DATE_VARIABLE "EDDY_DATE"
#define START_DATE_FORM     "a date from 1971 to 2099 in UTC, such as 2031-05-17 or 2031-05-17T09:30"
#define START_DATE_FIXED    "2020-01-01" /* SERVER_EPOCH_MS, as text */

struct start_date_text {
	char text[sizeof("2031-05-17T09:30")];
};

/* Reads a date. Returns false if the text is not START_DATE_FORM. */
bool start_date_parse(const char *text, int64_t *seconds);
struct start_date_text start_date_text(int64_t seconds);

/*
 * Returns the date for a user's program if no flag gives one: START_DATE_VARIABLE, unchecked, or else the next
 * midnight. Nothing that was made until now lies in the future then, and a command gives the same run all day. The
 * result stays the same while this process lives.
 */
const char *start_date_default(void);

#endif
