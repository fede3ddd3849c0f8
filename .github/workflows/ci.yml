# The steps are in .ci, where they can be run without GitHub. See docs/CONTRIBUTING.md.
name: CI

# A manual run rehearses a release: it builds and starts the binaries, but drafts nothing.
on: [push, pull_request, workflow_dispatch]

permissions:
  contents: read

defaults:
  run:
    shell: bash

jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - uses: actions/setup-go@v7
        with:
          go-version-file: tests/interop/go/go.mod
          cache: false
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - run: .ci/prepare-runner
      - run: .ci/run

  minimum-rust:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: |
          rust=$(sed -n 's/^rust-version = "\(.*\)"$/\1/p' Cargo.toml)
          rustup toolchain install "$rust" --profile minimal
          cargo "+$rust" check --locked --all-targets --all-features

  # A release fails on any advisory, so pushes report them earlier.
  advisories:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: |
          cargo install --locked --debug cargo-deny@0.19.0
          cargo deny --locked check --config .ci/deny.toml advisories

  build:
    if: startsWith(github.ref, 'refs/tags/v') || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    outputs:
      version: ${{ steps.version.outputs.version }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      - id: version
        run: |
          version=$(.ci/version "$TAG")
          echo "version=$version" >>"$GITHUB_OUTPUT"
        env:
          TAG: ${{ github.ref_type == 'tag' && github.ref_name || '' }}
      - run: .ci/prepare-runner
      - run: .ci/release
        env:
          # The runner of a private repository has 8 GB of memory.
          JOBS: ${{ github.event.repository.private && 1 || 2 }}
      # The script checks the artifacts last, and a failure there is easier to examine with them.
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: release
          path: target/release-artifacts
          if-no-files-found: error

  start:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: windows-latest
            target: x86_64-pc-windows-gnu
          - os: macos-latest
            target: aarch64-apple-darwin
    runs-on: ${{ matrix.os }}
    timeout-minutes: 10
    steps:
      # On Windows, Git would give the script CRLF line endings.
      - run: git config --global core.autocrlf false
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
          sparse-checkout: .ci
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: artifacts
      - run: .ci/start-binary artifacts "$VERSION" ${{ matrix.target }}
        env:
          VERSION: ${{ needs.build.outputs.version }}

  draft:
    if: github.event_name == 'push'
    needs: [check, minimum-rust, start]
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          name: release
          path: artifacts
      - run: .ci/draft-release artifacts "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
