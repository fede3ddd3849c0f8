# The steps are in .ci, where they can be run without GitHub. See docs/CONTRIBUTING.md.
name: CI

on: push

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/run

  build:
    if: startsWith(github.ref, 'refs/tags/v')
    runs-on: ubuntu-24.04
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - run: .ci/release
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release-artifacts
          if-no-files-found: error

  start:
    needs: build
    strategy:
      matrix:
        include:
          - os: windows-latest
            target: x86_64-pc-windows-gnu
          - os: macos-latest
            target: aarch64-apple-darwin
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
          sparse-checkout: .ci
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: artifacts
      - run: .ci/start-binary artifacts "$GITHUB_REF_NAME" ${{ matrix.target }}

  draft:
    needs: [check, start]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: artifacts
      - run: .ci/draft-release artifacts "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
