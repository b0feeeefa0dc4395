#!/bin/sh
#
# `eddy sim --bin` with a set in each language: ten runs must have one hash. So must DOCKER_RUNS (2) short
# ones under Docker's restrictions. TOOLS chooses the languages by their tools, and RUNS sets another number for ten.
# shellcheck disable=SC2046,SC2086 # flags that are words

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
about='traced: '
[ -n "${TOOLS:-}" ] || ./run.sh --deps languages >/dev/null 2>&1
. tests/programs/vtime/lib.sh
needs_tracing

# Debian has neither tsx nor .NET. They are fetched into the cache of the user, if the machine has the means.
runtimes=${XDG_CACHE_HOME:-$HOME/.cache}/eddy/runtimes
PATH=$PATH:$runtimes/node_modules/.bin:$runtimes/dotnet/lib/dotnet
[ -n "${TOOLS:-}" ] || {
	command -v tsx ||
		NODE_EXTRA_CA_CERTS=$NPM_CERTIFICATES npm install --prefix "$runtimes" --no-audit --no-fund --ignore-scripts tsx@4
	command -v dotnet || micromamba create -y -p "$runtimes/dotnet" -c conda-forge dotnet-sdk=8
} >/dev/null 2>&1

brief='--node-count 1 --time-limit 1 --recovery 0.5'
for tool in ${TOOLS:-python3 ruby rustc go node javac escript tsx dotnet}; do
	runs=${RUNS:-10} size=''
	has $tool || continue
	case $tool in escript | tsx | dotnet) size=$brief ;; esac # they take long to start
	if [ $tool = go ] && shows_counter; then
		echo "skipped ${about}equal hashes in Go: this machine cannot hide the time-stamp counter"
		runs=1
	fi
	flags=$(set_in $tool)
	check "$tool, $runs runs" repeats $runs $size $flags
	# A set gossips to a random node, itself included, so it needs some rounds after the last partition.
	[ $runs = 1 ] || check "$tool runs as without the shim" same_without_shim --node-count 2 --time-limit 4 --recovery 8 $flags
	runs=$((runs > 1 ? ${DOCKER_RUNS:-2} : 1))
	check "$tool, $runs runs as in Docker" in_docker repeats $runs $brief $flags
	[ $tool != dotnet ] || check 'dotnet with two processors' sim -q $brief --races calls $flags
done
finish
