/*
 * What the files of the workload text share. The values of its operations are maps, and an :ok adds the answer:
 *
 *	insert {:doc "d1", :index 1, :text "b"}		ok {..., :result "abc"}
 *	delete {:doc "d1", :index 0}			ok {..., :result "bc", :deleted "a"}
 *	read {:doc "d1"}				ok {..., :result "bc"}
 */
#ifndef WORKLOADS_DOCUMENTS_H
#define WORKLOADS_DOCUMENTS_H

#include "harness/run/workload/workload.h"

/* Returns whether the value of an operation has the arguments that its function needs. A text must be ASCII. */
bool documents_has_arguments(const struct op *);
/* Returns whether a string has only printable characters of ASCII. */
bool documents_is_ascii(const struct value *text);

check_fn check_text_editing;

extern const struct meaning text_meanings[];
extern const struct meaning text_promises[];

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects text_effects;

#endif
