name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.part }}
    strategy:
      fail-fast: false
      matrix:
        part: [lints, tests, slow, tools]
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      # The checks of upgrades read released versions from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: rustup default 1.95
      # The cache holds the compiled dependencies, and none of our own packages.
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.part }}
          save-if: ${{ github.ref == 'refs/heads/main' }}
      - run: .ci/run ${{ matrix.part }}

  # These systems build the packages and try them. They do not run the tests.
  packages:
    strategy:
      fail-fast: false
      matrix:
        system: [macos-15, windows-2025]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
      - run: rustup default 1.95
      - run: .ci/package program pip npm
        shell: bash
