name: Platforms

on:
  pull_request:
  push:
    branches: [main]
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Built once on Linux, as for a release: the other jobs test what a user would install.
  pack:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run package
      - run: mv "$(npm pack --silent ./dist/milena-kafka)" milena-kafka.tgz
      - uses: actions/upload-artifact@v4
        with:
          name: milena-kafka
          path: milena-kafka.tgz
          if-no-files-found: error
          overwrite: true

  package:
    needs: pack
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, windows-2025, ubuntu-24.04-arm]
        node: [20, 24]
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: ${{ matrix.node }}
      - uses: actions/download-artifact@v4
        with:
          name: milena-kafka
      - name: Jest example
        working-directory: docs/examples/express-jest
        run: npm install --ignore-scripts --save-dev ../../../milena-kafka.tgz && npm test
      # The Jest example now has milena-kafka and kafkajs.
      - run: node tools/smoke/smoke.mjs package docs/examples/express-jest
      - name: Vitest example
        if: matrix.node == 24
        working-directory: docs/examples/nest-vitest
        run: npm install --ignore-scripts --save-dev ../../../milena-kafka.tgz && npm test

  # A checkout is not supported on Windows.
  cluster:
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        os: [macos-15, ubuntu-24.04-arm]
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: npm run build
      - run: node tools/runtime/exec.mjs tools/smoke/smoke.mjs cluster dist/apps/milena/main.js
      - if: runner.os == 'Linux'
        run: npm test && npm run test:slow
