/* The network interfaces of a node, as the requests of netdevice(7) show them: its loopback, and one for the others. */
#include "sockets.h"

#if TRACER
#include <net/if.h>
#include <net/if_arp.h>
#include <netinet/in.h>
#include <stddef.h>
#include <sys/ioctl.h>

#define INTERFACES 2
#define NETMASK    UINT32_C(0xff000000) /* of both */

static const char *const names[INTERFACES] = {"lo", "eth0"};

static uint32_t
address_of(const struct thread *t, int interface)
{
	return interface == 0 ? IP_LOOPBACK : IP_FIRST_HOST + (uint32_t)t->machine->guest->node.index;
}

static void
put_address(struct ifreq *request, uint32_t address)
{
	const struct sockaddr_in name = {.sin_family = AF_INET, .sin_addr = {htonl(address)}};

	memcpy(&request->ifr_addr, &name, sizeof(name));
}

/* Without a buffer it tells how large one must be. */
static int64_t
list(struct thread *t)
{
	struct ifreq all[INTERFACES];
	struct ifconf given;
	int length = 0;

	memset(all, 0, sizeof(all));
	if (!thread_read(t, t->args[2], &given, sizeof(given)))
		return -EFAULT;
	for (int i = 0; i < INTERFACES && (given.ifc_buf == NULL || given.ifc_len - length >= (int)sizeof(*all)); i++) {
		strlcpy(all[i].ifr_name, names[i], sizeof(all[i].ifr_name));
		put_address(&all[i], address_of(t, i));
		length += (int)sizeof(*all);
	}
	if (given.ifc_buf != NULL && !thread_write(t, (uintptr_t)given.ifc_buf, all, (size_t)length))
		return -EFAULT;
	return thread_write(t, t->args[2] + offsetof(struct ifconf, ifc_len), &length, sizeof(length)) ? 0 : -EFAULT;
}

/* Returns false for a request that it does not know. */
static bool
describe(const struct thread *t, int interface, struct ifreq *request)
{
	const uint32_t address = address_of(t, interface), in_order = htonl(address);

	memset(&request->ifr_ifru, 0, sizeof(request->ifr_ifru));
	switch ((unsigned)t->args[1]) {
	case SIOCGIFADDR:
		put_address(request, address);
		return true;
	case SIOCGIFNETMASK:
		put_address(request, NETMASK);
		return true;
	case SIOCGIFBRDADDR:
		put_address(request, IP_ANY);
		return true;
	case SIOCGIFFLAGS:
		request->ifr_flags = IFF_UP | IFF_RUNNING | (interface == 0 ? IFF_LOOPBACK : 0);
		return true;
	case SIOCGIFINDEX:
		request->ifr_ifindex = interface + 1;
		return true;
	case SIOCGIFMTU:
		request->ifr_mtu = IP_DATAGRAM_MAX;
		return true;
	case SIOCGIFHWADDR: /* a locally administered one, which ends with the address */
		request->ifr_hwaddr.sa_family = interface == 0 ? ARPHRD_LOOPBACK : ARPHRD_ETHER;
		if (interface > 0) {
			request->ifr_hwaddr.sa_data[0] = 2;
			memcpy(request->ifr_hwaddr.sa_data + 2, &in_order, sizeof(in_order));
		}
		return true;
	default:
		return false;
	}
}

int64_t
interfaces_answer(struct thread *t)
{
	struct ifreq request;

	if ((unsigned)t->args[1] == SIOCGIFCONF)
		return list(t);
	if (!thread_read(t, t->args[2], &request, sizeof(request)))
		return -EFAULT;
	for (int i = 0; i < INTERFACES; i++) {
		if (strncmp(request.ifr_name, names[i], sizeof(request.ifr_name)) != 0)
			continue;
		if (!describe(t, i, &request))
			return -EOPNOTSUPP;
		return thread_write(t, t->args[2], &request, sizeof(request)) ? 0 : -EFAULT;
	}
	return -ENODEV;
}
#endif
