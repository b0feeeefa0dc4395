# eddy with Go, Python, Node.js, a C compiler and gdb, for x86-64 and arm64. docs/start.md says how to use it.
# In the checkout:
#
#	docker build -t eddy -f .devcontainer/Dockerfile .

# Debian 12 or later. If it has no GCC 16, make installs Clang to build eddy.
ARG BASE=docker.io/library/gcc:16
# An image with /usr/local/bin/node.
ARG NODE=docker.io/library/node:26-slim

FROM $NODE AS node

FROM $BASE AS tools
COPY --from=node /usr/local/bin/node /usr/local/bin/node
# Debian 12 has Go 1.19, which cannot read the go.mod of later versions. Its backports have one that can, for as
# long as the mirrors keep them. GCC's image has gccgo under the name go, where it would hide the real one.
# Grading needs bubblewrap for its sandbox, and bsdtar for the submissions.
RUN set -eu; export DEBIAN_FRONTEND=noninteractive; \
	apt-get update -qq; \
	apt-get install -qq -y --no-install-recommends ca-certificates gdb git libatomic1 passwd python3 tini \
		gcc libc6-dev make pkg-config libjansson-dev libbsd-dev zlib1g-dev libutf8proc-dev libdw-dev \
		bubblewrap libarchive-tools; \
	suite=; \
	if grep -qx VERSION_CODENAME=bookworm /etc/os-release; then \
		suite=bookworm-backports; \
		mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | head -n 1); \
		echo "deb $mirror $suite main" >/etc/apt/sources.list.d/backports.list; \
		apt-get update -qq; \
	fi; \
	apt-get install -qq -y --no-install-recommends ${suite:+-t $suite} golang-go; \
	rm -f /usr/local/bin/go /usr/local/bin/gofmt; \
	apt-get clean; rm -rf /var/lib/apt/lists/*; \
	useradd --create-home --shell /bin/bash eddy

# Go downloads a newer toolchain if a go.mod asks for one. Each container begins with the usual packages compiled, and
# may run as any user.
ENV GOTOOLCHAIN=auto CGO_ENABLED=0 GOCACHE=/var/cache/go/build GOPATH=/var/cache/go/path
RUN go build bufio context encoding/json log math/rand os/signal && chmod -R a+rwX /var/cache/go

FROM tools AS build
ARG CFLAGS=-O2
COPY . /eddy
RUN make -s -C /eddy install CFLAGS="$CFLAGS" DESTDIR=/installed

FROM tools
COPY --from=build /installed/usr/local /usr/local
COPY .devcontainer/entrypoint.sh /usr/local/libexec/eddy-entrypoint
WORKDIR /src
# As process 1, eddy would ignore the signals that it does not handle.
ENTRYPOINT ["tini", "-s", "-g", "--", "sh", "/usr/local/libexec/eddy-entrypoint"]
CMD ["--help"]
