# Runs the main job on Linux and macOS. For a tag it also builds the archives and the image, and keeps them as artifacts
# of the run. It publishes nothing.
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
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      # On Linux run.sh installs what it needs.
      - if: runner.os == 'macOS'
        run: brew install jansson pkgconf
      - run: ./run.sh
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: store-${{ matrix.os }}
          path: store

  archives:
    if: github.ref_type == 'tag'
    needs: run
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
    needs: run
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
          docker run --rm -v "$PWD:/src" eddy sim -w broadcast --bin tests/labs/glomers/node.go -- broadcast
          docker run --rm -v "$PWD:/src" eddy sim -w broadcast --bin tests/vtime/broadcast.py
      - run: docker save eddy | gzip >"eddy-image-$(uname -m).tar.gz"
        shell: bash
      - uses: actions/upload-artifact@v7
        with:
          name: image-${{ runner.arch }}
          path: eddy-image-*.tar.gz
          if-no-files-found: error
