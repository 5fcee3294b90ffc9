name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

concurrency:
  group: nightly-${{ github.ref }}
  cancel-in-progress: false

jobs:
  test-all:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    container:
      image: python:3.15-slim-bookworm
      # bubblewrap, the tests' Docker engine and the network tests create namespaces and mounts.
      options: --init --shm-size=1g --privileged
      volumes:
        - /usr/share/miniconda:/usr/share/miniconda:ro # the runner's conda, which installs MySQL
    env:
      FRESH: "1" # no earlier pass counts
      REQUIRE_ALL: "1" # fail if a test cannot run
    steps:
      - name: Install Git and make
        run: |
          apt-get update -q
          apt-get install -q -y --no-install-recommends ca-certificates git make
          git config --system --add safe.directory "$GITHUB_WORKSPACE"
          echo /usr/share/miniconda/condabin >> "$GITHUB_PATH"
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          fetch-depth: 0 # a test upgrades an earlier release
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      - run: make test-all
      - name: Keep the screenshots of failed browser tests
        if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: screenshots
          path: var/test-artefacts
          if-no-files-found: ignore
          retention-days: 7

  compose: # with the official images, for which test-all has stand-ins
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: scripts/test-compose.sh
