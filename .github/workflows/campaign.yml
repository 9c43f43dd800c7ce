# Each night, runs the release run and searches for failures with new seeds. See CONTRIBUTING.md.
name: Campaign
on:
  schedule:
    - cron: 17 1 * * *
  workflow_dispatch:
permissions:
  contents: read

jobs:
  release-run:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4]
    runs-on: ubuntu-24.04
    # The tests use Debian's packages, and mount file systems.
    container: { image: 'node:24-bookworm', options: --privileged --init }
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        # The tests of upgrades build the previous release.
        with: { persist-credentials: false, fetch-depth: 0 }
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run --release --shard ${{ matrix.shard }}/4

  campaign:
    runs-on: ubuntu-24.04
    container: { image: 'node:24-bookworm', options: --privileged --init }
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false, fetch-depth: 0 }
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/install --release
      # The rest of the job's time is for the searches that are still running.
      - run: npm run tool -- campaign --minutes 240
