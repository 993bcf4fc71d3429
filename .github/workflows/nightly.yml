name: Nightly

on:
  schedule:
    - cron: '17 4 * * *'
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        script: ['test:crash', 'test:peers', 'test:upgrade', 'test:coverage']
    runs-on: ubuntu-24.04
    container:
      image: node:20-bookworm
      options: --init --shm-size=2g
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update -qq && apt-get install -y -qq chromium-headless-shell poppler-utils python3-venv maven
      # Trino needs Java 24 or later; Maven and Spark keep Debian's Java 17.
      - if: matrix.script == 'test:peers'
        uses: actions/setup-java@v4
        id: java
        with:
          distribution: temurin
          java-version: '25'
      - if: matrix.script == 'test:peers'
        env:
          JAVA_25: ${{ steps.java.outputs.path }}
        run: |
          ln -s "$JAVA_25" /usr/lib/jvm/temurin-25
          echo "JAVA_HOME=/usr/lib/jvm/default-java" >> "$GITHUB_ENV"
      - run: npm ci
      - run: npm run ${{ matrix.script }}
      - if: matrix.script == 'test:coverage'
        uses: actions/upload-artifact@v4
        with:
          name: coverage
          path: coverage

  audit:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: npm audit --omit=dev --audit-level=high
