/* What binding.c uses of QuickJS, for the linters. Only the build of the playground fetches the real header. */
#ifndef LINT_QUICKJS_H
#define LINT_QUICKJS_H

#include <stddef.h>
#include <stdint.h>

typedef struct JSRuntime JSRuntime;
typedef struct JSContext JSContext;
typedef struct {
	uint64_t bits;
} JSValue;

extern const JSValue JS_EXCEPTION, JS_UNDEFINED;

JSRuntime *JS_NewRuntime(void);
JSRuntime *JS_GetRuntime(JSContext *);
JSContext *JS_NewContext(JSRuntime *);
void JS_SetMaxStackSize(JSRuntime *, size_t);
void JS_SetInterruptHandler(JSRuntime *, int (*)(JSRuntime *, void *), void *);
void JS_SetHostPromiseRejectionTracker(JSRuntime *, void (*)(JSContext *, JSValue, JSValue, int, void *), void *);
int JS_ExecutePendingJob(JSRuntime *, JSContext **);

JSValue JS_Eval(JSContext *, const char *, size_t, const char *, int);
JSValue JS_Call(JSContext *, JSValue, JSValue, int, JSValue *);
JSValue JS_NewObject(JSContext *);
JSValue JS_NewStringLen(JSContext *, const char *, size_t);
JSValue JS_NewCFunction(JSContext *, JSValue (*)(JSContext *, JSValue, int, JSValue *), const char *, int);
JSValue JS_GetPropertyStr(JSContext *, JSValue, const char *);
int JS_SetPropertyStr(JSContext *, JSValue, const char *, JSValue);
int JS_ToBool(JSContext *, JSValue);
const char *JS_ToCStringLen(JSContext *, size_t *, JSValue);
void JS_FreeCString(JSContext *, const char *);
void JS_FreeValue(JSContext *, JSValue);

#endif
