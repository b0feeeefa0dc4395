/* TRACER says whether this system has the tracer. Elsewhere the files of this folder are empty, except for tracer.c. */
#ifndef TRACEABLE_H
#define TRACEABLE_H

#if defined(__linux__) && (defined(__x86_64__) || defined(__aarch64__)) && !defined(OS_PORTABLE)
#define TRACER 1
#else
#define TRACER 0
#endif

#endif
