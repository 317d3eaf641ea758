name: site

on:
  push:
    tags: ["v*"]
  workflow_dispatch:

permissions:
  contents: read
  pages: write
  id-token: write

jobs:
  publish:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    environment: github-pages
    steps:
      - uses: actions/checkout@v4
      - run: rustup default 1.95 && rustup target add wasm32-unknown-unknown
      - id: pages
        uses: actions/configure-pages@v5
      - run: npm ci && npm run build
        working-directory: editors/web
        env:
          SITE_BASE: ${{ steps.pages.outputs.base_path }}
          SITE_REPOSITORY: ${{ github.server_url }}/${{ github.repository }}
      - uses: actions/upload-pages-artifact@v3
        with:
          path: editors/web/out/site
      - uses: actions/deploy-pages@v4
