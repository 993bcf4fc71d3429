# Dependabot proposes the bundled Node too, because it is an npm package. It skips new versions of PostgreSQL, whose
# packages are all pre-releases, so the nightly workflow checks those.
version: 2
updates:
  - package-ecosystem: npm
    directories: [/, /site]
    schedule:
      interval: weekly
    groups:
      node:
        patterns: ['node-bin-*', 'node-darwin-*', 'node-linux-*', 'node-win-*']
      postgresql:
        patterns: ['@embedded-postgres/*']
      duckdb:
        patterns: ['@duckdb/*']
      libraries:
        update-types: [minor, patch]
    ignore:
      # A new major version of PostgreSQL cannot open existing data folders.
      - dependency-name: '@embedded-postgres/*'
        update-types: ['version-update:semver-major']
      - dependency-name: 'node-*-arm64'
        update-types: ['version-update:semver-major']
      - dependency-name: 'node-*-x64'
        update-types: ['version-update:semver-major']
      - dependency-name: '@types/node'
        update-types: ['version-update:semver-major']

  - package-ecosystem: github-actions
    directories: [/, /examples/projects/medallion/.github/workflows]
    schedule:
      interval: weekly

  - package-ecosystem: docker
    directory: /
    schedule:
      interval: weekly
    ignore:
      - dependency-name: node
        update-types: ['version-update:semver-major']
