# Runs a swarm of every node with seeds that no earlier night has had. A failure prints the command that repeats it.
name: nightly
on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:
permissions:
  contents: read

jobs:
  swarms:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    env:
      SEEDS: 500
    steps:
      - uses: actions/checkout@v7
      # The soak has the lowest seeds.
      - run: make test ONLY=swarm FIRST_SEED=$((1000000 + GITHUB_RUN_NUMBER * SEEDS))
