name: Nightly

on:
  schedule:
    - cron: '17 2 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list-parts:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - id: list
        run: |
          parts=$(bash .ci/run full --parts)
          echo "parts=$parts" >> "$GITHUB_OUTPUT"

  full:
    needs: list-parts
    runs-on: ubuntu-24.04 # includes Maven
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        part: ${{ fromJSON(needs.list-parts.outputs.parts) }}
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-go@v5
        with:
          go-version: stable
          cache: false
      # As root, because the script installs system packages and one conformance case mounts a tmpfs.
      - run: sudo -E env "PATH=$PATH" bash .ci/run full "$PART"
        env:
          PART: ${{ matrix.part }}
          # Root does not own the checkout, and git rejects such a repository unless it is marked safe.
          GIT_CONFIG_COUNT: 1
          GIT_CONFIG_KEY_0: safe.directory
          GIT_CONFIG_VALUE_0: ${{ github.workspace }}
      - uses: actions/upload-artifact@v4
        if: ${{ !cancelled() }}
        with:
          name: reports-${{ strategy.job-index }}
          path: dist/ci/
          overwrite: true
