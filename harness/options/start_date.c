/* Reads and writes dates with the C library. A text is valid if writing its date gives it back. */
#include "start_date.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#define DAY_S 86400

/* A run may last for decades, and its clock counts nanoseconds in 63 bits. */
#define FIRST_YEAR 1971
#define LAST_YEAR  2099

static struct start_date_text
write_date(time_t seconds, bool with_time)
{
	struct start_date_text date = {""};
	struct tm tm;

	if (gmtime_r(&seconds, &tm) != NULL)
		strftime(date.text, sizeof(date.text), with_time ? "%Y-%m-%dT%H:%M" : "%Y-%m-%d", &tm);
	return date;
}

struct start_date_text
start_date_text(int64_t seconds)
{
	return write_date((time_t)seconds, seconds % DAY_S != 0);
}

bool
start_date_parse(const char *text, int64_t *seconds)
{
	const bool with_time = strchr(text, 'T') != NULL;
	struct tm tm = {0};

	if (strptime(text, with_time ? "%Y-%m-%dT%H:%M" : "%Y-%m-%d", &tm) == NULL || 1900 + tm.tm_year < FIRST_YEAR ||
	    1900 + tm.tm_year > LAST_YEAR)
		return false;
	*seconds = timegm(&tm);
	return strcmp(write_date((time_t)*seconds, with_time).text, text) == 0;
}

const char *
start_date_default(void)
{
	static struct start_date_text midnight;
	const char *given = getenv(START_DATE_VARIABLE);

	if (given != NULL && given[0] != '\0')
		return given;
	if (midnight.text[0] == '\0')
		midnight = start_date_text((time(NULL) / DAY_S + 1) * DAY_S);
	return midnight.text;
}
