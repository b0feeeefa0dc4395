# Runs the main job on Linux and macOS, and the core and each group of .ci/run side by side. For a tag it also builds
# the archives and the image, and keeps them as artifacts of the run. It publishes nothing.
name: eddy
on: [push, pull_request]
permissions:
  contents: read

jobs:
  run:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    # eddy has never run on a Mac, so a failure there holds back no archive and no image.
    continue-on-error: ${{ matrix.os == 'macos-latest' }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # On Linux run.sh installs what it needs.
      - if: runner.os == 'macOS'
        run: brew install jansson utf8proc pkgconf
      - run: ./run.sh
      - if: runner.os == 'macOS'
        name: A newcomer's first hour
        run: tests/scripts/more/laptops/like-a-mac.sh
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: store-${{ matrix.os }}
          path: store

  groups:
    runs-on: ubuntu-latest
    timeout-minutes: 5
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v7
      - id: list
        run: .ci/run --list | jq -R -n -r '"names=\([inputs])"' >>"$GITHUB_OUTPUT"
        shell: bash

  tests:
    needs: groups
    strategy:
      fail-fast: false
      matrix:
        group: ${{ fromJSON(needs.groups.outputs.names) }}
    runs-on: ubuntu-latest
    # The tests take Debian's packages, make sandboxes and fresh systems, and look for processes that are left over.
    container:
      image: debian:12
      options: --privileged --init
    timeout-minutes: 90
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git libatomic1
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: ln -s "$(command -v node)" /usr/local/bin/node
      # Debian 12's CMake and emscripten are too old. The tests get an emscripten with micromamba by themselves.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: micromamba create -y -q -p /opt/cmake -c conda-forge cmake=4.4 && ln -s /opt/cmake/bin/cmake /usr/local/bin
      - run: .ci/run ${{ matrix.group }}

  archives:
    if: github.ref_type == 'tag'
    needs: [run, tests]
    runs-on: ubuntu-latest
    # make release takes Debian's libraries for the other processor.
    container: debian:12
    timeout-minutes: 60
    steps:
      # With git the checkout is a clone, whose commit names the version.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git make
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: make release
      - run: make dist
      - uses: actions/upload-artifact@v7
        with:
          name: archives
          path: |
            build/release/*.tar.gz
            build/eddy-[0-9]*.tar.gz
          if-no-files-found: error

  image:
    if: github.ref_type == 'tag'
    needs: [run, tests]
    # Each on its own processor: eddy cannot trace under an emulator.
    strategy:
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      # git archive writes the commit into the sources, for eddy --version.
      - run: git archive HEAD | docker build -t eddy -f .devcontainer/Dockerfile -
      - name: Simulate a node in Go and one in Python
        run: |
          docker run --rm -v "$PWD:/src" eddy sim -w broadcast --bin tests/programs/labs/glomers/node.go -- broadcast
          docker run --rm -v "$PWD:/src" eddy sim -w broadcast --bin tests/programs/vtime/broadcast.py
      - run: docker save eddy | gzip >"eddy-image-$(uname -m).tar.gz"
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ runner.arch }}
          path: eddy-image-*.tar.gz
          if-no-files-found: error
