# shellcheck shell=sh disable=SC2154 # $here and $install come from run.sh
#
# Finds the real Maelstrom for ./run.sh, which reads this file. With --install-maelstrom it downloads the release.

cache=${XDG_CACHE_HOME:-${HOME:-/tmp}/.cache}/eddy
release=https://github.com/jepsen-io/maelstrom/releases/download/v0.2.4/maelstrom.tar.bz2
release_sha256=301ec71d6b12af0d765edb413f5cf5aa1046b5609bd4e31376a0b549548e5799

download() {
	if have curl; then curl -fsSL -o "$2" "$1"; elif have wget; then wget -q -O "$2" "$1"; else
		fail "--install-maelstrom needs curl or wget"
	fi
}

sha256() {
	if have sha256sum; then sha256sum "$1"; else shasum -a 256 "$1"; fi | cut -d ' ' -f 1
}

install_maelstrom() {
	tarball=$cache/maelstrom.tar.bz2
	have bzip2 || fail "--install-maelstrom needs bzip2"
	mkdir -p "$cache" || exit 1
	say "downloading $release"
	download "$release" "$tarball" || { rm -f "$tarball"; fail "cannot download $release"; }
	if [ "$(sha256 "$tarball")" != $release_sha256 ]; then
		rm -f "$tarball"
		fail "what was downloaded is not Maelstrom 0.2.4: its sha256 is not $release_sha256"
	fi
	rm -rf "$cache/new" "$cache/maelstrom"
	mkdir "$cache/new"
	tar -xjf "$tarball" -C "$cache/new" || fail "cannot unpack $tarball"
	mv "$cache/new/maelstrom" "$cache/maelstrom" || exit 1
	rm -rf "$cache/new" "$tarball"
}

# Sets $maelstrom. One that the user names has its own ways to find java.
find_maelstrom() {
	if [ -n "${MAELSTROM:-}" ]; then
		case $MAELSTROM in
		/*) maelstrom=$MAELSTROM ;;
		*/*) maelstrom=$here/$MAELSTROM ;;
		*) maelstrom=$MAELSTROM ;;
		esac
		have "$maelstrom" || fail "MAELSTROM is not a command: $MAELSTROM"
		return
	fi
	for tool in java git gnuplot dot; do
		have $tool || fail "Maelstrom needs java, git, gnuplot and dot, but $tool is missing:" \
			"sudo apt-get install -y default-jre-headless git gnuplot-nox graphviz"
	done
	maelstrom=maelstrom
	have maelstrom && return
	maelstrom=$cache/maelstrom/maelstrom
	[ -x "$maelstrom" ] && return
	[ -n "$install" ] || fail "no maelstrom: set MAELSTROM, put it on the PATH, or pass --install-maelstrom"
	install_maelstrom
}
