# Marks each push for GitHub Classroom. Put it into the template repository as .github/workflows/classroom.yml.
# Students can change this file, so it has no secret, and its points are only feedback: see docs/reference/labs.md.
name: Autograding Tests
on: [push, workflow_dispatch, repository_dispatch]
permissions:
  checks: write
  actions: read
  contents: read
env:
  LAB: echo # a name from `eddy lab list`, or ./FOLDER for a lab of your own in this repository
  HANDOUT: https://example.org/eddy-handout.tar.gz # where your students get it
jobs:
  run-autograding-tests:
    runs-on: ubuntu-24.04
    if: github.actor != 'github-classroom[bot]'
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
        with:
          path: class/submission
          persist-credentials: false
      - name: Install eddy
        run: |
          sudo apt-get update
          sudo apt-get install -y --no-install-recommends bubblewrap libarchive-tools golang-go
          sudo apt-get install -y --no-install-recommends libjansson-dev libbsd-dev zlib1g-dev
          sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
          curl -fsSL -o "$RUNNER_TEMP/eddy-handout.tar.gz" "$HANDOUT"
          tar -xzf "$RUNNER_TEMP/eddy-handout.tar.gz" -C "$RUNNER_TEMP"
      - name: Mark
        id: eddy
        run: |
          cd class/submission
          "$RUNNER_TEMP/eddy-handout/bin/eddy" lab grade .. --lab "$LAB" --out "$RUNNER_TEMP/marks" || status=$?
          cat "$RUNNER_TEMP/marks/students/submission/report.txt"
          [ -z "${status:-}" ] || exit "$status"
          python3 -I "$RUNNER_TEMP/eddy-handout/share/eddy/workloads/lab-kit/github/runners.py" "$RUNNER_TEMP/marks/marks.json"
      - name: Autograding Reporter
        uses: classroom-resources/autograding-grading-reporter@v1
        with:
          runners: ${{ steps.eddy.outputs.runners }}
