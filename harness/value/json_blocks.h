/*
 * Reuses the small blocks of jansson's values. Simulated nodes make and free dozens for each message, and glibc keeps
 * only seven of a size at hand. All blocks come from malloc(3), so free(3) remains right for the text of json_dumps(3).
 */
#ifndef JSON_BLOCKS_H
#define JSON_BLOCKS_H

/* Call it in place of memory_serve_json(). It is for one thread. Without glibc, and under ASan, it is the same. */
void json_blocks_serve(void);

#endif
