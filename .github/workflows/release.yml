name: Release

on:
  push:
    tags: ['v*']

permissions:
  contents: read

jobs:
  # First, so that a wrong tag or changelog fails before the gate starts.
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: node tools/runtime/exec.mjs tools/release/github-release.mjs build "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v4
        with:
          name: release
          path: dist/release/
          if-no-files-found: error
          overwrite: true

  gate:
    needs: build
    uses: ./.github/workflows/ci.yml

  # The only job with write access. It installs no dependencies.
  publish:
    needs: gate
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/download-artifact@v4
        with:
          name: release
          path: dist/release/
      - run: node tools/release/github-release.mjs publish "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
