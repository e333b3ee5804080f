name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  check:
    runs-on: ubuntu-latest
    container:
      image: debian:trixie
      # Tests wait until killed servers are gone, so a process must reap them.
      options: --init
    timeout-minutes: 75
    steps:
      - name: Install git
        run: apt-get update -qq && apt-get install -y -qq --no-install-recommends ca-certificates git procps
      - uses: actions/checkout@v4
      - run: .ci/run
      - name: Keep the test reports
        if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: test-reports
          path: |
            */target/*-reports
            /tmp/quorate-ci.*/checkout/*/target/*-reports
