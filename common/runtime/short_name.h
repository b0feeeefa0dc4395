/* Compares names of a few bytes, such as the ids of nodes. For these, a call of strcmp(3) costs more than the work. */
#ifndef SHORT_NAME_H
#define SHORT_NAME_H

/* Returns a number with the sign of strcmp(a, b). */
static inline int
short_name_compare(const char *a, const char *b)
{
	while (*a != '\0' && *a == *b) {
		a++;
		b++;
	}
	return (unsigned char)*a - (unsigned char)*b;
}

/* Returns whether two names are the same. */
static inline bool
short_name_equal(const char *a, const char *b)
{
	return short_name_compare(a, b) == 0;
}

#endif
