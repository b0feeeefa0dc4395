/*
 * TCP and UDP between two hosts, under the faults of the network. tests/programs/vtime/socket_calls.c covers the calls.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <errno.h>

#include "harness/network/ip/ip.h"

#define SEEDS 60

static const char *const ids[] = {"n0", "n1"};
static const struct ip_address service = {IP_FIRST_HOST + 1, 80};

static struct loop *loop;
static struct net *net;
static struct ip_host *hosts[2];
static struct ip_socket *listener, *client, *server;

static bool
receive(void *arg, const struct envelope *envelope)
{
	(void)arg;
	ip_receive(envelope);
	return true;
}

static void
stop(void *arg)
{
	loop_stop(arg);
}

static void
pass_ms(int64_t ms)
{
	loop_after(loop, ms * MS_NS, stop, loop);
	loop_run(loop);
}

static void
begin(uint64_t seed)
{
	loop = loop_new(CLOCK_VIRTUAL);
	net = net_new(loop, &(struct latency){5, LATENCY_EXPONENTIAL}, seed);
	for (int i = 0; i < 2; i++) {
		net_add(net, ids[i], receive, NULL);
		hosts[i] = ip_host(net, ids, 2, i);
	}
}

static void
end(void)
{
	net_free(net);
	loop_free(loop);
}

static void
start_connecting(void)
{
	client = ip_open(hosts[0], IP_TCP);
	assert_int_equal(ip_connect(client, service), -EINPROGRESS);
}

static void
begin_connected(uint64_t seed)
{
	begin(seed);
	listener = ip_open(hosts[1], IP_TCP);
	assert_int_equal(ip_bind(listener, (struct ip_address){IP_ANY, service.port}), 0);
	assert_int_equal(ip_listen(listener, 0), 0);
	start_connecting();
	assert_int_equal(ip_events(client), 0);
	pass_ms(500);
	assert_int_equal(ip_connect(client, service), 0);
	assert_int_equal(ip_accept(listener, &server), 0);
}

static void
cut(void)
{
	net_drop(net, "n0", "n1", 1000);
	net_drop(net, "n1", "n0", 1000);
}

static ssize_t
peek(struct ip_socket *socket)
{
	struct ip_address from;
	const char *bytes;

	return ip_peek(socket, &bytes, &from);
}

/* ---- streams ------------------------------------------------------------- */

struct stream {
	struct ip_socket *from, *to;
	size_t length, written, read;
	bool ended;
};

static char
byte_at(size_t position)
{
	return (char)(position * 7 + position / 251);
}

static void
pump(struct stream *s, struct random *random)
{
	static char chunk[20000];
	size_t length = 1 + (size_t)random_below(random, sizeof(chunk));
	struct ip_address from;
	const char *bytes;
	ssize_t result;

	length = length < s->length - s->written ? length : s->length - s->written;
	for (size_t i = 0; i < length; i++)
		chunk[i] = byte_at(s->written + i);
	if (length > 0 && (result = ip_send(s->from, chunk, length, NULL)) != -EAGAIN) {
		assert_in_range(result, 1, length);
		if ((s->written += (size_t)result) == s->length)
			assert_int_equal(ip_shutdown(s->from, false, true), 0);
	}
	if ((result = ip_peek(s->to, &bytes, &from)) == -EAGAIN)
		return;
	assert_true(result >= 0);
	s->ended = result == 0;
	length = (size_t)random_below(random, (uint64_t)result + 1);
	for (size_t i = 0; i < length; i++)
		assert_true(bytes[i] == byte_at(s->read + i));
	ip_consume(s->to, length);
	s->read += length;
}

static void
disturb(struct random *random)
{
	const int side = (int)random_below(random, 2);

	switch (random_below(random, 40)) {
	case 0:
		net_drop(net, ids[side], ids[!side], (int)ONE_OF(random, 500, 1000));
		break;
	case 1:
		net_intercept(
		    net, ids[side], ids[!side], ONE_OF(random, INTERCEPT_HOLD, INTERCEPT_COPY, INTERCEPT_DROP));
		break;
	case 2:
	case 3:
		net_heal(net);
		net_intercept(net, ids[side], ids[!side], INTERCEPT_RELEASE);
	}
}

static void
test_bytes_arrive_in_order_whatever_the_faults(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct stream streams[2];
		struct ip_options options;
		struct random random;

		random_seed(&random, seed, "test", 0);
		begin_connected(seed);
		options = ip_status(client)->options;
		options.send_buffer = (int)ONE_OF(&random, 4608, IP_BUFFER);
		options.receive_buffer = (int)ONE_OF(&random, 2304, IP_BUFFER);
		ip_configure(client, &options);
		net_lose(net, "n0", (int)ONE_OF(&random, 0, 200));
		net_duplicate(net, "n0", (int)ONE_OF(&random, 0, 300), 100);
		net_slow(net, "n0", ONE_OF(&random, 0, 50));
		streams[0] = (struct stream){.from = client, .to = server, .length = 1 + random_below(&random, 60000)};
		streams[1] = (struct stream){.from = server, .to = client, .length = 1 + random_below(&random, 60000)};
		while (!streams[0].ended || !streams[1].ended) {
			pump(&streams[random_below(&random, 2)], &random);
			disturb(&random);
			pass_ms((int64_t)random_below(&random, 30));
			assert_true(loop_now(loop) < 600 * S_NS);
		}
		for (int i = 0; i < 2; i++)
			assert_int_equal(streams[i].read, streams[i].length);
		assert_int_equal(ip_events(client), IP_READABLE | IP_WRITABLE | IP_ENDED | IP_CLOSED);
		end();
	}
}

static void
test_buffers_are_bounded(void **state)
{
	static const char chunk[50000];
	size_t taken = 0;
	ssize_t result;

	(void)state;
	begin_connected(1);
	for (; (result = ip_send(client, chunk, sizeof(chunk), NULL)) > 0; pass_ms(500))
		taken += (size_t)result;
	assert_int_equal(result, -EAGAIN);
	assert_int_equal(taken, 2 * IP_BUFFER);
	assert_int_equal(ip_events(client), 0);
	ip_consume(server, 1000);
	pass_ms(500);
	assert_int_equal(ip_send(client, chunk, sizeof(chunk), NULL), 1000);
	ip_close(server);
	pass_ms(500);
	assert_int_equal(ip_send(client, chunk, 1, NULL), -ECONNRESET);
	end();
}

/* ---- partitions ---------------------------------------------------------- */

static void
test_a_partition_stalls(void **state)
{
	(void)state;
	begin_connected(1);
	cut();
	ip_send(client, "abc", 3, NULL);
	pass_ms(100000);
	assert_int_equal(peek(server), -EAGAIN);
	net_heal(net);
	pass_ms(1500);
	assert_int_equal(peek(server), 3);
	end();
}

static void
assert_times_out_after(int64_t seconds)
{
	pass_ms(seconds * 1000 - 600);
	assert_int_equal(ip_events(client) & IP_FAILED, 0);
	pass_ms(1200);
	assert_int_equal(ip_take_error(client), ETIMEDOUT);
	end();
}

static void
test_time_outs(void **state)
{
	struct ip_options options;

	(void)state;
	begin(1);
	cut();
	start_connecting();
	assert_times_out_after(127);

	begin_connected(1);
	cut();
	ip_send(client, "a", 1, NULL);
	assert_times_out_after(924);

	begin_connected(1);
	options = ip_status(client)->options;
	options.user_timeout_ms = 3000;
	ip_configure(client, &options);
	cut();
	ip_send(client, "a", 1, NULL);
	assert_times_out_after(3);

	begin_connected(1);
	options.keep_alive = options.keep_interval_s = 1;
	options.keep_idle_s = 10;
	ip_configure(client, &options);
	pass_ms(100000);
	ip_send(client, "a", 1, NULL);
	pass_ms(100);
	cut();
	assert_times_out_after(10 + 9);
}

static void
test_keepalive_spares_a_healthy_connection(void **state)
{
	struct ip_options options;

	(void)state;
	begin_connected(1);
	pass_ms(60000);
	options = ip_status(client)->options;
	options.keep_alive = options.keep_idle_s = options.keep_interval_s = options.keep_count = 1;
	ip_configure(client, &options);
	pass_ms(60000);
	assert_int_equal(ip_events(client), IP_WRITABLE);
	end();
}

static void
test_a_writer_without_room_learns_of_a_time_out(void **state)
{
	static const char chunk[IP_BUFFER];
	struct ip_options options;

	(void)state;
	begin_connected(1);
	options = ip_status(server)->options;
	options.keep_alive = options.keep_idle_s = options.keep_interval_s = options.keep_count = 1;
	ip_configure(server, &options);
	while (ip_send(client, chunk, sizeof(chunk), NULL) > 0)
		pass_ms(500);
	cut();
	pass_ms(5000);
	net_heal(net);
	pass_ms(1500);
	assert_int_equal(ip_take_error(client), ECONNRESET);
	end();
}

static void
test_a_lost_reset_is_repeated(void **state)
{
	(void)state;
	begin_connected(1);
	net_drop(net, "n1", "n0", 1000);
	ip_close(server);
	ip_send(client, "a", 1, NULL);
	pass_ms(5000);
	net_heal(net);
	pass_ms(1500);
	assert_int_equal(ip_take_error(client), ECONNRESET);
	end();
}

/* ---- nobody there -------------------------------------------------------- */

static void
test_nobody_listens(void **state)
{
	(void)state;
	begin(1);
	start_connecting();
	pass_ms(500);
	assert_int_equal(ip_connect(client, service), -ECONNREFUSED);
	assert_int_equal(ip_connect(client, (struct ip_address){IP_FIRST_HOST + 2, 80}), -ENETUNREACH);
	end();
}

static void
test_loopback_is_private(void **state)
{
	(void)state;
	begin_connected(1);
	client = ip_open(hosts[0], IP_TCP);
	ip_connect(client, (struct ip_address){IP_LOOPBACK, service.port});
	assert_int_equal(ip_take_error(client), ECONNREFUSED);
	end();
}

static void
test_a_full_queue_lets_clients_wait(void **state)
{
	(void)state;
	begin_connected(1);
	start_connecting();
	pass_ms(500);
	start_connecting();
	pass_ms(5000);
	assert_int_equal(ip_connect(client, service), -EALREADY);
	assert_int_equal(ip_accept(listener, &server), 0);
	pass_ms(1500);
	assert_int_equal(ip_connect(client, service), 0);
	end();
}

static void
test_kills_close_reset_or_leave_half_open(void **state)
{
	int closed = 0, reset = 0, half_open = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		ssize_t result;

		begin_connected(seed);
		ip_crash(hosts[1]);
		pass_ms(5000);
		result = peek(client);
		closed += result == 0;
		reset += result == -ECONNRESET;
		half_open += result == -EAGAIN;
		ip_boot(hosts[1]);
		ip_send(client, "a", 1, NULL);
		pass_ms(500);
		assert_int_equal(ip_send(client, "a", 1, NULL), result == -EAGAIN ? -ECONNRESET : -EPIPE);
		end();
	}
	assert_true(closed > 0 && reset > 0 && half_open > 0 && closed + reset + half_open == SEEDS);
}

/* ---- datagrams ----------------------------------------------------------- */

static void
test_datagrams_are_lost_doubled_and_reordered(void **state)
{
	int copies[100] = {0}, lost = 0, doubled = 0, overtaken = 0, last = 0;
	struct ip_address from;
	const char *bytes;

	(void)state;
	begin(1);
	client = ip_open(hosts[0], IP_UDP);
	server = ip_open(hosts[1], IP_UDP);
	ip_bind(server, service);
	net_lose(net, "n0", 200);
	net_duplicate(net, "n0", 200, 10);
	for (char number = 0; number < 100; number++)
		assert_int_equal(ip_send(client, &number, 1, &service), 1);
	pass_ms(1000);
	for (; ip_peek(server, &bytes, &from) == 1; ip_consume(server, 1)) {
		assert_true(from.host == IP_FIRST_HOST && from.port == ip_status(client)->local.port);
		overtaken += bytes[0] < last;
		last = (unsigned char)bytes[0];
		copies[last]++;
	}
	for (int i = 0; i < 100; i++) {
		lost += copies[i] == 0;
		doubled += copies[i] == 2;
	}
	assert_true(lost > 0 && lost < 50 && doubled > 0 && overtaken > 0);
	end();
}

int
main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_bytes_arrive_in_order_whatever_the_faults),
	    cmocka_unit_test(test_buffers_are_bounded),
	    cmocka_unit_test(test_a_partition_stalls),
	    cmocka_unit_test(test_time_outs),
	    cmocka_unit_test(test_keepalive_spares_a_healthy_connection),
	    cmocka_unit_test(test_a_writer_without_room_learns_of_a_time_out),
	    cmocka_unit_test(test_a_lost_reset_is_repeated),
	    cmocka_unit_test(test_nobody_listens),
	    cmocka_unit_test(test_loopback_is_private),
	    cmocka_unit_test(test_a_full_queue_lets_clients_wait),
	    cmocka_unit_test(test_kills_close_reset_or_leave_half_open),
	    cmocka_unit_test(test_datagrams_are_lost_doubled_and_reordered),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
