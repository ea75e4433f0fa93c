# The checks of .ci/run on a public runner, without make test-e2e; make audit besides.
name: ci
on: [push, pull_request]
permissions: { contents: read }
jobs:
  verify:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    # The image's and the newest: validators have to agree on both.
    strategy: { matrix: { node: [26, latest] } }
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: '${{ matrix.node }}', check-latest: true, cache: npm }
      - uses: actions/setup-go@v5
        with: { go-version: '1.27', check-latest: true }
      # For checkov; the version is that of .python-version.
      - uses: actions/setup-python@v5
      - run: sudo apt-get update
      - run: make verify lint-chart bench-scan audit
      # A test starts a validator in namespaces of its own.
      - run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - run: make test-unit test-integration
  consensus:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-node@v4
        with: { node-version: 26, cache: npm }
      - run: make model sim
      - run: make soak SECONDS=30
  e2e:
    runs-on: ubuntu-24.04
    timeout-minutes: 80
    steps:
      # All of history: the upgrade is from the version before, compiled out of it.
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v4
        with: { node-version: 26, cache: npm }
      - uses: actions/setup-go@v5
        with: { go-version: '1.27', check-latest: true }
      # The runner's Docker and kind's published node image; its own CNI enforces NetworkPolicies.
      - run: make e2e
      - run: make e2e-addons
      - run: sudo --preserve-env env "PATH=$PATH" make test-image BASE=docker.io/library/node:26-bookworm-slim
