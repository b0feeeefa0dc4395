# shellcheck shell=sh disable=SC2154 # $scratch is a folder of the script that reads this file
#
# Downloads Debian's packages without installing them.

# debian_mirror LABEL: prints the address from which this machine gets the packages of the archive with that label, such
# as Debian. It prints nothing if apt has no lists of them.
debian_mirror() {
	# shellcheck disable=SC2016 # for apt-get, not for us
	apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' "Label: $1" 2>/dev/null | head -n 1
}

# apt with lists of its own: the machine's stay as they are, and nobody needs to be root.
own_apt() {
	apt-get -qq -o Dir::Etc::SourceList="$scratch/sources" -o Dir::Etc::SourceParts=- -o Dir::Cache="$scratch" \
		-o Dir::State::Lists="$scratch/lists" "$@"
}

# own_sources deb|deb-src [RELEASE]: gives it the packages of that release or of Debian 12, or their sources.
own_sources() {
	mkdir -p "$scratch/lists/partial" &&
		echo "$1 [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg]" \
			"$(debian_mirror Debian) ${2:-bookworm} main" >"$scratch/sources"
}
