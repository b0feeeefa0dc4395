# shellcheck shell=sh
#
# Minimal Debian systems in folders, for root only. Read it after tests/scripts/lib.sh. All mounts
# are in namespaces that end with their commands, so a system is removed like any folder.

. harness/package/own_apt.sh

can_chroot() { [ "$(id -u)" = 0 ] && unshare --mount --pid --fork --mount-proc chroot / true 2>/dev/null; }

# new_root SUITE FOLDER: makes a system with nothing but apt, which gets its packages where this machine does. Like
# any installed Debian it has the security archive, which is where Debian 12 keeps Clang 22.
new_root() {
	security=$(debian_mirror Debian-Security)
	unshare --mount mmdebstrap --quiet --mode=root --variant=apt --include=mount --dpkgopt=force-unsafe-io \
		--aptopt='Acquire::Retries "3"' --skip=cleanup/apt/lists "$1" "$2" "$(debian_mirror Debian)" \
		${security:+"deb $security $1-security main"} </dev/null &&
		cp -L /etc/resolv.conf /etc/hosts "$2/etc/"
}

# inside FOLDER COMMANDS: runs them in that system, in /root, until one fails.
inside() {
	env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin TERM="${TERM:-dumb}" DEBIAN_FRONTEND=noninteractive \
		unshare --mount --pid --kill-child chroot "$1" /bin/sh -ec "mount -t proc proc /proc; cd; $2"
}
