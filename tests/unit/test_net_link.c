/* Ordered links: messages arrive in order and once, and a loss takes all later ones that are under way. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdlib.h>

#include "harness/network/net.h"

#define MESSAGES 400

static struct loop *loop;
static struct net *net;
static struct endpoint *receiver;
static bool arrived[MESSAGES];
static int sent, last;

static bool
receive(void *arg, const struct envelope *envelope)
{
	const int number = (int)strtol(envelope->body, NULL, 10);

	(void)arg;
	assert_true(number > last);
	arrived[last = number] = true;
	return true;
}

static void
begin(uint64_t seed)
{
	loop = loop_new(CLOCK_VIRTUAL);
	net = net_new(loop, &(struct latency){20, LATENCY_EXPONENTIAL}, seed);
	net_order_links(net, (struct link_trial){0});
	net_add(net, "n0", receive, NULL);
	receiver = net_add(net, "n1", receive, NULL);
	memset(arrived, 0, sizeof(arrived));
	sent = 0;
	last = -1;
}

static void
send_some(int count)
{
	char body[16];

	for (; count > 0; count--)
		net_send(net, "n0", "n1", body, (size_t)snprintf(body, sizeof(body), "%d", sent++));
}

/* Lets all arrive, and returns how many have. */
static int
end(void)
{
	int count = 0;

	net_heal(net);
	net_intercept(net, "n0", "n1", INTERCEPT_RELEASE);
	loop_run(loop);
	assert_int_equal(net_queued_bytes(net), 0);
	net_free(net);
	loop_free(loop);
	for (int i = 0; i < sent; i++)
		count += arrived[i];
	return count;
}

static void
test_delays_and_copies_lose_nothing(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 20; seed++) {
		begin(seed);
		net_slow(net, "n0", 100);
		net_duplicate(net, "n0", 500, 50);
		for (int i = 0; i < MESSAGES / 4; i++) {
			send_some(4);
			net_intercept(net, "n0", "n1",
			    i % 7 == 0   ? INTERCEPT_HOLD
			    : i % 5 == 0 ? INTERCEPT_RELEASE
					 : INTERCEPT_COPY);
			loop_run_until(loop, i * 10 * MS_NS);
		}
		assert_int_equal(end(), MESSAGES);
	}
}

/* A burst is under way at once. So what arrives of it is a beginning, and the next burst is not concerned. */
static void
test_a_loss_takes_the_tail(void **state)
{
	int cut_short = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 40; seed++) {
		begin(seed);
		net_slow(net, "n0", 30);
		send_some(20);
		loop_run_until(loop, 80 * MS_NS);
		if (seed % 2 == 0) {
			net_drop(net, "n0", "n1", 300);
		} else {
			endpoint_lose(receiver);
			endpoint_revive(receiver);
		}
		loop_run(loop);
		net_heal(net);
		send_some(20);
		end();
		for (int i = 1; i < 40; i++)
			assert_true(i < 20 ? arrived[i] <= arrived[i - 1] : arrived[i]);
		cut_short += arrived[0] && !arrived[19];
	}
	assert_true(cut_short > 5);
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_delays_and_copies_lose_nothing),
	    cmocka_unit_test(test_a_loss_takes_the_tail),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
