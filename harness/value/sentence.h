/*
 * Names for the sentences of findings. Tests, planted bugs and the records of built-in nodes refer to a sentence by its
 * name, so its words can change (tests/README.md).
 */
#ifndef SENTENCE_H
#define SENTENCE_H

/*
 * Gives a string literal or a format a name, which is unique in the project. The names of its facts may follow, one for
 * each conversion and in their order. Conversions that touch, such as "%s%s", are one fact.
 *
 *	SENTENCE("example-read node value", "A read at %s returned %s%s.")
 */
#define SENTENCE(name, text) text

#endif
