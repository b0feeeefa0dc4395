/* The hosts of a network: their addresses and names, which socket gets a segment, and what a kill leaves. */
#include <stdlib.h>

#include "ip_internal.h"
#include "memory.h"

struct ip_host *
ip_host(struct net *net, const char *const *ids, int count, int index)
{
	if (net->hosts == NULL)
		net->hosts = memory_resize(NULL, (size_t)count, sizeof(*net->hosts));
	for (; net->host_count < (size_t)count; net->host_count++) {
		const size_t i = net->host_count;
		struct ip_host *host = &net->hosts[i];

		*host = (struct ip_host){.net = net,
		    .endpoint = net_endpoint(net, ids[i]),
		    .address = IP_FIRST_HOST + (uint32_t)i,
		    .synced_at = -1};
		TAILQ_INIT(&host->sockets);
		random_seed(&host->random, net->seed, "host", i);
	}
	return &net->hosts[index];
}

void
ip_names(const struct ip_host *host, struct buffer *text)
{
	const struct net *net = host->net;

	buffer_append_string(text, "127.0.0.1 localhost\n");
	for (const struct ip_host *h = net->hosts; h < net->hosts + net->host_count; h++)
		buffer_printf(text, "%u.%u.%u.%u %s\n", h->address >> 24, h->address >> 16 & 255, h->address >> 8 & 255,
		    h->address & 255, h->endpoint->id);
}

struct ip_host *
ip_route(struct ip_host *host, uint32_t address)
{
	if (address >> 24 == IP_LOOPBACK >> 24)
		return host;
	return address - IP_FIRST_HOST < host->net->host_count ? &host->net->hosts[address - IP_FIRST_HOST] : NULL;
}

/* Returns how well a socket fits, or 0. One with a peer comes first, then one with an address. */
static int
fit(const struct ip_status *status, struct ip_address from, struct ip_address to)
{
	const bool has_host = status->local.host != IP_ANY;

	if (status->local.port == 0 || status->local.port != to.port || (has_host && status->local.host != to.host))
		return 0;
	if (status->has_peer && (status->peer.host != from.host || status->peer.port != from.port))
		return 0;
	return 1 + has_host + 2 * status->has_peer;
}

struct ip_socket *
ip_find(const struct ip_host *host, enum ip_protocol protocol, struct ip_address from, struct ip_address to)
{
	struct ip_socket *s, *best = NULL;
	int best_fit = 1;

	TAILQ_FOREACH (s, &host->sockets, link) {
		if (s->status.protocol != protocol || (protocol == IP_TCP && !s->status.listens))
			continue;
		if (fit(&s->status, from, to) >= best_fit) {
			best_fit = fit(&s->status, from, to);
			best = s;
		}
	}
	return best;
}

void
ip_boot(struct ip_host *host)
{
	host->silent = false;
}

/* The draw has a stream of its own, so that it stays the same while a scenario is minimised. */
void
ip_crash(struct ip_host *host)
{
	enum tcp_parting parting;
	struct ip_socket *s, *next;
	struct random random;

	random_seed(&random, host->net->seed, "crash of a host", host->crashes++ << 32 | host->address);
	parting = (enum tcp_parting)ONE_OF(&random, TCP_GRACEFUL, TCP_ABORTIVE, TCP_SILENT);
	host->silent = parting == TCP_SILENT;
	TAILQ_FOREACH (s, &host->sockets, link)
		s->changed = NULL;
	TAILQ_FOREACH (s, &host->sockets, link)
		tcp_part(s, parting, true);
	TAILQ_FOREACH_SAFE (s, &host->sockets, link, next)
		ip_discard(s);
}

void
ip_synced(struct ip_host *host)
{
	host->synced_at = loop_now(host->net->loop);
}

void
ip_free(struct net *net)
{
	for (size_t i = 0; i < net->host_count; i++) {
		struct ip_socket *s, *next;

		TAILQ_FOREACH_SAFE (s, &net->hosts[i].sockets, link, next)
			ip_discard(s);
		tcp_free(&net->hosts[i]);
	}
	free(net->hosts);
}
