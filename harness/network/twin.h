/*
 * A liar's twin: a second self with the same key, who tells a part of the cluster another story (Bano et al., Twins:
 * BFT Systems Made Robust, 2021). In the paper it is a second process. Here it retells what the node says.
 *
 * A story changes the data in a message, and leaves the numbers at its top, such as a view or a slot. It changes equal
 * data in the same way in all messages, and where one has the fingerprint of changed data, it puts the new one. So a
 * proposal and the votes for it fit together. What the liar has signed is signed again. Two stories of three leave
 * things out, and all signatures in them are valid; the third changes numbers.
 */
#ifndef TWIN_H
#define TWIN_H

#include <jansson.h>
#include <stdint.h>

#define TWIN_DIGESTS 256 /* fingerprints of changed data that a twin remembers */
#define TWIN_RECENT  4   /* true messages to one node that it may still retell */

struct twin;

struct twin *twin_new(void);
void twin_free(struct twin *); /* NULL is allowed */

/*
 * Retells a body (borrowed) that `src` sends to `dest`, in the story of that number. Returns a new array of the bodies
 * to send in its place, which is empty if the story changes nothing here. The first is the retold one. Others correct
 * recent messages, which had the fingerprint of its data before the twin knew that data.
 */
json_t *twin_retell(struct twin *, uint64_t story, const char *src, const char *dest, json_t *body);

#endif
