name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  linux:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # As root on Debian, make installs what the checks need. Network namespaces need the privileges.
    container:
      image: golang:1.26-trixie
      options: --init --privileged
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0 # earlier releases are built from the history
      - run: git config --system --add safe.directory "$PWD"
      - run: .ci/run

  short:
    strategy:
      fail-fast: false
      matrix:
        os: [macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - run: git config --global core.autocrlf false # tests compare files byte by byte
      - uses: actions/checkout@v6
      - uses: actions/setup-go@v6
        with:
          go-version-file: go.mod
      - run: go test -short ./...
        env:
          CGO_ENABLED: 0
