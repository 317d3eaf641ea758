name: nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  run:
    name: ${{ matrix.command }}
    strategy:
      fail-fast: false
      matrix:
        command:
          - run long
          - campaign interpreter rust
          - campaign kv raft kills
          - campaign log restarts history
          - campaign verdicts runs deadlines claims logs
          - campaign proofs
          - campaign compiled
          - campaign examples
          - simulate --mistakes
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      # The tests of upgrades read released versions from the history.
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: rustup default 1.95 && rustup target add wasm32-unknown-unknown x86_64-pc-windows-msvc aarch64-apple-darwin
      - run: rustup toolchain install nightly --profile minimal
      - run: pipx install z3-solver==5.5.0.0
      # It installs the editor in which the extension is tested.
      - uses: mamba-org/setup-micromamba@v2
      # Each night has other seeds.
      - run: |
          command="${{ matrix.command }}"
          .ci/${command/campaign/campaign --seed ${{ github.run_number }}00000}
