/*
 * Recognises the JSON that most programs write: it has no white space, is not nested deeply, and has only the strings
 * and integers of common/json/plain.h. eddy can pass such text on without reading it into values.
 */
#ifndef JSON_USUAL_H
#define JSON_USUAL_H

/* Returns the place behind the value that begins at `at`. Returns NULL for any other text, valid or not. */
const char *json_usual_skip(const char *at, const char *end);

#endif
