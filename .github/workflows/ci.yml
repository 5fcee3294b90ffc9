name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

# A new commit cancels the pull request's earlier run. Every push is tested to the end.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.run_id }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container:
      image: python:3.15-slim-bookworm
      # Tests wait for orphaned processes to disappear, so the container needs an init process.
      options: --init --shm-size=1g
    steps:
      - name: Install Git
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates git
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: .ci/run
      - name: Keep the screenshots of failed browser tests
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: screenshots
          path: var/test-artefacts
          if-no-files-found: ignore
          retention-days: 7

  # The site needs Linux, so these jobs run only the steps that a student takes before `login`.
  students:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2025, macos-15]
        python: ["3.14", "3.15"]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v6
        with:
          python-version: ${{ matrix.python }}
      - name: Install the package, pytest and debugpy
        shell: bash
        run: grep -hoE '^(pytest|debugpy)==[^ ]+' requirements-*.txt | xargs python -m pip install -c constraints.txt .
      - run: pytest tests/system/students/steps/without_site.py
