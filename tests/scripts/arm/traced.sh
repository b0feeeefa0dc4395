#!/bin/sh
#
# `make test-arm`: boots Debian's kernels for arm64 in qemu, without a network, and runs tests/scripts/arm/inside.sh
# there. Debian 12's own cannot hide the cycle counter; that of its backports can. The system is a RAM disk with
# Debian's Python and what is built here. Its packages are unpacked into the cache of the user.

set -u
cd "$(dirname "$0")/../../.." || exit 1
. tests/scripts/lib.sh
. harness/package/own_apt.sh
about='arm64: '
cache=${XDG_CACHE_HOME:-$HOME/.cache}/eddy
mkdir -p "$cache" || exit 1
suites=${SUITES:-bookworm bookworm-backports}

arm_apt() { own_apt -o APT::Architecture=arm64 -o APT::Architectures=arm64 -o Dir::State::status=/dev/null "$@"; }

get_lists() {
	[ ! -e "$scratch/sources" ] || return 0
	own_sources deb && line=$(cat "$scratch/sources") &&
		echo "${line% bookworm main} bookworm-backports main" >>"$scratch/sources" && arm_apt update
}

# unpack FOLDER SUITE PATTERN PACKAGE...: of these packages and all that they need, those whose names match.
unpack() (
	folder=$cache/$1 suite=$2 pattern=$3
	shift 3
	[ ! -d "$folder" ] || return 0
	get_lists && cd "$(mktemp -d "$scratch/packages.XXXXXX")" || return
	arm_apt -t "$suite" --simulate --no-install-recommends install "$@" |
		awk -v pattern="$pattern" '$1 == "Inst" && $2 ~ pattern { print $2 "=" substr($3, 2) }' >names
	# shellcheck disable=SC2046 # a list of packages
	arm_apt download $(cat names) || return
	for package in ./*.deb; do
		dpkg-deb -x "$package" root || return
	done
	mv root "$folder"
)

# Debian compiles Python's library when it installs it. Without that each start takes several times as long.
fetch() {
	unpack arm64-system bookworm . python3 busybox-static coreutils dash || return
	! command -v python3.11 || python3.11 -m compileall -q -d /usr/lib/python3.11 "$cache/arm64-system/usr/lib/python3.11"
	for suite in $suites; do
		unpack "arm64-kernel-$suite" "$suite" '^linux-image-[0-9]' linux-image-cloud-arm64 || return
	done
}

# The folder /eddy has what the tests need of this tree, and /init runs them.
assemble() {
	root=$scratch/root programs=$scratch/root/eddy/build/bin
	mkdir -p "$programs" "$root/proc" "$root/sys" "$root/tmp" &&
		copy_paths "$root/eddy" tests/scripts/lib.sh tests/programs/vtime tests/scripts/arm &&
		cp tests/scripts/arm/init.sh "$root/init" || return
	for program in eddy g-set lin-kv; do
		cp "$build/cross/arm64/bin/$program" "$programs" || return
	done
	for program in tests/programs/vtime/addresses tests/scripts/arm/counter; do
		aarch64-linux-gnu-gcc -O -pthread -o "$programs/${program##*/}" $program.c || return
	done
	GOCACHE=$cache/go GOARCH=arm64 CGO_ENABLED=0 go build -o "$programs/set-go" tests/programs/vtime/set.go || return
	for folder in "$cache/arm64-system" "$root"; do
		(cd "$folder" && find . ! -path './usr/share/*' | cpio --quiet -o -H newc) || return
	done >"$scratch/disk"
}

# boot SUITE: prints the lines of the checks inside, and counts them.
boot() {
	qemu-system-aarch64 -machine virt -cpu max,pauth-impdef=on,sve=off -m 2G -nic none -display none -monitor none \
		-serial stdio -no-reboot -kernel "$cache/arm64-kernel-$1"/boot/vmlinuz-* -initrd "$scratch/disk" \
		-append 'quiet panic=-1' </dev/null | tee "$scratch/console" |
		grep --line-buffered -v -e '^[0-9]* passed' -e 'reboot: '
	passed=$((passed + $(grep -c '^ok  ' "$scratch/console")))
	failed=$((failed + $(grep -c '^FAILED  ' "$scratch/console")))
	check "the tests under the kernel of $1 come to their end" grep -q '^[0-9]* passed' "$scratch/console"
}

./run.sh --deps arm_system >&2 || exit 1
check 'the programs build' harness/package/cross.sh "$build" arm64 -s all
check "Debian's packages are there" fetch
check 'the system is put together' assemble
[ "$failed" -gt 0 ] || for suite in $suites; do
	boot "$suite"
done
finish
