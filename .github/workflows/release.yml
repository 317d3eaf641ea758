name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    strategy:
      matrix:
        include:
          - { system: ubuntu-24.04, parts: program pip npm crates git extension }
          - { system: ubuntu-24.04-arm, parts: program pip npm }
          - { system: macos-15, parts: program pip npm }
          - { system: windows-2025, parts: program pip npm }
    runs-on: ${{ matrix.system }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v4
      - run: rustup default 1.95
      - run: .ci/package ${{ matrix.parts }}
        shell: bash
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.system }}
          path: target/dist

  publish:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    environment: release
    permissions:
      contents: write
      id-token: write
    steps:
      - uses: actions/checkout@v4
      # One system after the other, because each has the package `evml` for npm.
      - run: for system in ubuntu-24.04-arm macos-15 windows-2025 ubuntu-24.04; do gh run download "$GITHUB_RUN_ID" --name "$system" --dir "target/$system" && cp -rT "target/$system" target/dist; done
        env:
          GH_TOKEN: ${{ github.token }}
      - run: cd target/dist && sha256sum -- * >../SHA256SUMS && mkdir ../wheels && cp ./*.whl ../wheels
      - run: gh release create "$GITHUB_REF_NAME" --notes-file CHANGELOG.md target/dist/* target/SHA256SUMS
        env:
          GH_TOKEN: ${{ github.token }}
      # Each registry has to know this workflow as a trusted publisher.
      - uses: pypa/gh-action-pypi-publish@release/v1
        with:
          packages-dir: target/wheels
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: for package in ./target/dist/evml-[a-z]*.tgz ./target/dist/evml-[0-9]*.tgz; do npm publish "$package"; done
      - uses: rust-lang/crates-io-auth-action@v1
        id: crates
      - run: rustup default 1.95 && cargo publish --workspace --no-verify
        env:
          CARGO_REGISTRY_TOKEN: ${{ steps.crates.outputs.token }}
