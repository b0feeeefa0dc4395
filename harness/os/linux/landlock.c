/* Closes folders with Landlock, which needs neither privileges nor namespaces. */
#include <fcntl.h>
#include <linux/capability.h>
#include <linux/landlock.h>
#include <stdint.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "harness/os/confine.h"
#include "harness/os/os_internal.h"

/* Debian 12's headers know only the first two versions. Under the first, no file can move to another folder. */
enum { VERSION_REFER = 2, VERSION_TRUNCATE = 3, VERSION_SCOPES = 6 };
constexpr uint64_t ACCESS_REFER = 1 << 13;
constexpr uint64_t ACCESS_TRUNCATE = 1 << 14;
constexpr uint64_t SCOPE_SIGNAL = 1 << 1;

constexpr uint64_t ACCESS_CHANGES = LANDLOCK_ACCESS_FS_WRITE_FILE | LANDLOCK_ACCESS_FS_REMOVE_DIR |
				    LANDLOCK_ACCESS_FS_REMOVE_FILE | LANDLOCK_ACCESS_FS_MAKE_DIR |
				    LANDLOCK_ACCESS_FS_MAKE_REG | LANDLOCK_ACCESS_FS_MAKE_SOCK |
				    LANDLOCK_ACCESS_FS_MAKE_FIFO | LANDLOCK_ACCESS_FS_MAKE_SYM;

/* Root keeps its rights to files and to change its user. It loses those to set the clock, reboot, and so on. */
constexpr uint32_t CAPABILITIES_KEPT = 1 << CAP_CHOWN | 1 << CAP_DAC_OVERRIDE | 1 << CAP_DAC_READ_SEARCH |
				       1 << CAP_FOWNER | 1 << CAP_FSETID | 1 << CAP_SETGID | 1 << CAP_SETUID;

struct ruleset {
	uint64_t files, network, scopes;
};

static int
version(void)
{
	return (int)syscall(SYS_landlock_create_ruleset, NULL, 0, LANDLOCK_CREATE_RULESET_VERSION);
}

bool
confine_is_possible(void)
{
	return version() >= VERSION_REFER;
}

/* A path that does not exist needs no rule. */
static void
allow(int rules, const char *path, uint64_t access)
{
	const struct landlock_path_beneath_attr rule = {
	    .allowed_access = access, .parent_fd = open(path, O_PATH | O_CLOEXEC)};

	if (rule.parent_fd == -1)
		return;
	syscall(SYS_landlock_add_rule, rules, LANDLOCK_RULE_PATH_BENEATH, &rule, 0);
	close(rule.parent_fd);
}

static bool
restrict_self(struct ruleset forbidden, const char *const folders[])
{
	const int rules = (int)syscall(SYS_landlock_create_ruleset, &forbidden, sizeof(forbidden), 0);
	bool is_restricted;

	if (rules == -1)
		return false;
	allow(rules, "/dev/null", LANDLOCK_ACCESS_FS_WRITE_FILE);
	for (; *folders != NULL; folders++)
		allow(rules, *folders, forbidden.files);
	is_restricted =
	    prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && syscall(SYS_landlock_restrict_self, rules, 0) == 0;
	close(rules);
	return is_restricted;
}

void
os_freeze_folders(void)
{
	restrict_self((struct ruleset){.files = ACCESS_CHANGES}, (const char *const[]){NULL});
}

static bool
drop_capabilities(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3};
	struct __user_cap_data_struct sets[_LINUX_CAPABILITY_U32S_3];

	if (syscall(SYS_capget, &header, sets) == -1)
		return false;
	sets[0].effective &= CAPABILITIES_KEPT;
	sets[0].permitted &= CAPABILITIES_KEPT;
	sets[0].inheritable = 0;
	sets[1] = (struct __user_cap_data_struct){};
	return syscall(SYS_capset, &header, sets) == 0;
}

bool
os_limit_changes(const char *const folders[])
{
	const int known = version();
	const struct ruleset forbidden = {
	    .files = ACCESS_CHANGES | ACCESS_REFER | (known >= VERSION_TRUNCATE ? ACCESS_TRUNCATE : 0),
	    .scopes = known >= VERSION_SCOPES ? SCOPE_SIGNAL : 0};

	return drop_capabilities() && restrict_self(forbidden, folders);
}
