name: test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: test-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        debian: [12, 13]
        tier: [test, check]
    container:
      image: debian:${{ matrix.debian }}
      # The scenarios make network namespaces, loop devices and FUSE mounts. /tmp holds the members' data, and must be no overlay.
      # Some scenarios limit a member's memory by a child control group. On cgroup v2 a group with processes can have no such children,
      # and the root of a private namespace is the container's own group. So the container sees the groups of the machine.
      options: --privileged --init --cgroupns=host
      volumes: [/dev:/dev, /tmp]
    steps:
      # Without git the checkout has no history, which some tests read.
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates git && git config --global safe.directory '*'
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - run: ./dev ${{ matrix.tier }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.tier }}-debian-${{ matrix.debian }}
          path: build/logs
