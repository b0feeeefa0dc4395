#!/bin/sh
#
# The first hour with the function of docs/start.md: each command has a new /tmp and home, and only the working folder
# stays. A stand-in for docker runs the image's entry point.

set -u
cd "$(dirname "$0")/../../../.." || exit 1
. tests/scripts/lib.sh
. tests/programs/first-hour/hour.sh
about='like Docker: '

mkdir "$scratch/host"
{ echo '#!/bin/sh' && sed -n '/^    eddy() {$/,/^    }$/p' docs/start.md && echo 'eddy "$@"'; } >"$scratch/host/eddy"

# The container's own loopback address is 127.0.0.2 here. A published port leads to a server on all its addresses.
# Like Docker, the stand-in passes on the secret only if it is asked to, and refuses -t unless stdin is a terminal.
cat >"$scratch/host/docker" <<END
#!/bin/sh
[ "\$1 \$2 \$3" = 'run --rm -i' ] && shift 3 || exit 125
if [ "\$1 \$2" = '-e EDDY_SECRET' ]; then shift 2; else unset EDDY_SECRET; fi
[ "\$1 \$2" = "-v \$PWD:/src" ] && shift 2 || exit 125
[ "\$1" != -t ] || { [ -t 0 ] && shift; } || exit 125
address=127.0.0.2
[ "\$1 \${2:-} \${3:-} \${4:-}" != '-p 127.0.0.1:8080:8080 -e EDDY_HOST=0.0.0.0' ] || { address=127.0.0.1 && shift 4; }
[ "\$1" = eddy ] && shift || exit 125
own=\$(mktemp -d "$scratch/container.XXXXXX")
trap 'rm -rf "\$own"' EXIT
env -u XDG_CACHE_HOME HOME="\$own" TMPDIR="\$own" GOCACHE="$scratch/go" EDDY_HOST=\$address PATH="$prefix/bin:\$PATH" \\
	sh "$project_root/.devcontainer/entrypoint.sh" "\$@"
END
chmod +x "$scratch/host/eddy" "$scratch/host/docker"

check 'make install' install_eddy -o all # other tests use the build meanwhile
PATH=$scratch/host:$PATH
check 'the published port is that of eddy play' says 0 '--port .*\[8080\]' eddy play --help
check 'what ./run.sh does' eddy cases --brief --workload echo --node echo --store "$scratch/store"
check 'the function takes a pipe' says 0 '^piped$' sh -c 'echo piped | eddy bash -c cat'
check 'it passes on the secret' says 0 '^sesame$' env EDDY_SECRET=sesame eddy bash -c 'printenv EDDY_SECRET'
first_hour "$scratch/src"
finish
