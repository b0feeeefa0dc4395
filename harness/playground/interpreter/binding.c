/*
 * With QuickJS this file makes quickjs.wasm, which is no part of eddy.wasm. interpreter.js makes an instance of it for
 * each node. The code in it has no way out but the two host functions below.
 */
#include <quickjs.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define STACK_MAX (256 << 10) /* bytes; half of what interpreter.mk reserves */

#define EXPORT(name) __attribute__((export_name(name)))

/* Takes text for stdout (0) or stderr (1). */
void host_print(int stream, const char *text, size_t length);
/* Is called after every 10,000 jumps and calls. Past a limit it does not return, so the code cannot catch that. */
void host_poll(void);

/* Returns the place for the text that the next call takes. */
EXPORT("room") char *binding_room(size_t length);
/* The text is a function, which gets the object of guest/native.d.ts, and returns the receiver. */
EXPORT("begin") void binding_begin(size_t length);
/* Calls the receiver with the text. Returns whether that has returned true. */
EXPORT("call") bool binding_call(size_t length);
/* Prints the stack of the code: within host_poll(), or after a call was cut short, which leaves its frames there. */
EXPORT("trace") void binding_trace(void);

static JSContext *context;
static JSValue native, receiver;
static char *room;

static JSValue
native_print(JSContext *c, JSValue self, int count, JSValue *arguments)
{
	size_t length;
	const char *text = JS_ToCStringLen(c, &length, arguments[1]);

	(void)self, (void)count;
	if (text == NULL)
		return JS_EXCEPTION;
	host_print(JS_ToBool(c, arguments[0]), text, length);
	JS_FreeCString(c, text);
	return JS_UNDEFINED;
}

static JSValue
native_evaluate(JSContext *c, JSValue self, int count, JSValue *arguments)
{
	size_t length;
	const char *text = JS_ToCStringLen(c, &length, arguments[0]), *file = JS_ToCStringLen(c, NULL, arguments[1]);
	const JSValue result = text != NULL && file != NULL ? JS_Eval(c, text, length, file, 0) : JS_EXCEPTION;

	(void)self, (void)count;
	JS_FreeCString(c, text);
	JS_FreeCString(c, file);
	return result;
}

static JSValue
native_settle(JSContext *c, JSValue self, int count, JSValue *arguments)
{
	JSContext *of_job;
	int status;

	(void)self, (void)count, (void)arguments;
	while ((status = JS_ExecutePendingJob(JS_GetRuntime(c), &of_job)) > 0)
		continue;
	return status < 0 ? JS_EXCEPTION : JS_UNDEFINED;
}

static void
track_rejection(JSContext *c, JSValue promise, JSValue reason, int is_handled, void *)
{
	const JSValue listener = JS_GetPropertyStr(c, native, is_handled ? "onHandled" : "onRejected");

	JS_FreeValue(c, JS_Call(c, listener, JS_UNDEFINED, 2, (JSValue[]){promise, reason}));
	JS_FreeValue(c, listener);
}

static int
check_limits(JSRuntime *runtime, void *arg)
{
	(void)runtime, (void)arg;
	host_poll();
	return 0;
}

char *
binding_room(size_t length)
{
	free(room);
	room = malloc(length + 1);
	if (room == NULL)
		abort();
	room[length] = '\0';
	return room;
}

void
binding_begin(size_t length)
{
	JSRuntime *runtime = JS_NewRuntime();

	JS_SetMaxStackSize(runtime, STACK_MAX);
	JS_SetInterruptHandler(runtime, check_limits, NULL);
	JS_SetHostPromiseRejectionTracker(runtime, track_rejection, NULL);
	context = JS_NewContext(runtime);
	native = JS_NewObject(context);
	JS_SetPropertyStr(context, native, "print", JS_NewCFunction(context, native_print, "print", 2));
	JS_SetPropertyStr(context, native, "evaluate", JS_NewCFunction(context, native_evaluate, "evaluate", 2));
	JS_SetPropertyStr(context, native, "settle", JS_NewCFunction(context, native_settle, "settle", 0));
	receiver = JS_Call(context, JS_Eval(context, room, length, "", 0), JS_UNDEFINED, 1, &native);
}

bool
binding_call(size_t length)
{
	JSValue text = JS_NewStringLen(context, room, length);
	const int result = JS_ToBool(context, JS_Call(context, receiver, JS_UNDEFINED, 1, &text));

	JS_FreeValue(context, text);
	return result > 0;
}

void
binding_trace(void)
{
	static unsigned seed;
	char ask[80];

	/* Its number of steps varies, or the polls could meet a short loop at the same place every time. */
	snprintf(ask, sizeof(ask), "Array(%d).fill().forEach(Boolean), new Error().stack", rand_r(&seed) % 64);
	JS_SetMaxStackSize(JS_GetRuntime(context), STACK_MAX + STACK_MAX / 2);
	native_print(context, JS_UNDEFINED, 2, (JSValue[]){JS_UNDEFINED, JS_Eval(context, ask, strlen(ask), "", 0)});
}
