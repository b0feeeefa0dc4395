/* What the workload lin-kv names of its other files. */
#ifndef LIN_KV_EFFECTS_H
#define LIN_KV_EFFECTS_H

/* ---- effects.c ----------------------------------------------------------------- */

/* What the survivors of a lasting fault must serve (harness/run/workload/effects.h). */
extern const struct workload_effects lin_kv_effects;

#endif
