# Runs the short and the long run of the tests on each pull request. See CONTRIBUTING.md.
name: Test
on: pull_request
permissions:
  contents: read
concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  linux:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - run: npm run check
      - run: npm test

  long:
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3]
    runs-on: ubuntu-24.04
    # The tests use Debian's packages, and mount file systems.
    container: { image: 'node:24-bookworm', options: --privileged --init }
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
        # The tests of upgrades build the previous release.
        with: { persist-credentials: false, fetch-depth: 0 }
      - run: git config --global --add safe.directory "$PWD"
      - run: .ci/run --shard ${{ matrix.shard }}/3

  # The test suite needs Linux. Other systems get the Action and the tour of the main features.
  action:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, macos-latest, windows-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: ./
        with: { buckets: trial }
      - name: Use the Action's cluster, and stop it
        shell: bash
        run: |
          sepiola bucket list | grep trial
          sepiola down

  tour:
    strategy:
      fail-fast: false
      matrix:
        runner: [macos-latest, windows-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with: { persist-credentials: false }
      - uses: actions/setup-node@v5
        with: { node-version: 24, cache: npm }
      - run: npm ci
      - run: npm run tool -- platforms
