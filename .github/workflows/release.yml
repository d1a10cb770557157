# A tag such as v1.2.3 becomes a draft of a release. docs/internals/releasing.md lists the secret and the variables.
name: release

on:
  push:
    tags: ["v*"]

permissions:
  contents: read

jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    container: debian:12
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates docker.io git python3 && git config --global safe.directory '*'
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
          persist-credentials: false
      - env:
          SIGNING_KEY: ${{ secrets.RELEASE_SIGNING_KEY }}
          DEBFULLNAME: ${{ vars.DEBFULLNAME }}
          DEBEMAIL: ${{ vars.DEBEMAIL }}
        run: |
          (umask 077 && printenv SIGNING_KEY >"$RUNNER_TEMP/key")
          unset SIGNING_KEY
          ./dev release --key "$RUNNER_TEMP/key"
      # Fails unless the tag names the version.
      - run: mv "build/dist/${GITHUB_REF_NAME#v}" dist
      - uses: actions/upload-artifact@v4
        with:
          name: dist
          path: dist

  publish:
    needs: build
    runs-on: ubuntu-24.04
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v4
        with:
          name: dist
      - env:
          GH_TOKEN: ${{ github.token }}
        run: gh release create "$GITHUB_REF_NAME" ./* --repo "$GITHUB_REPOSITORY" --draft --verify-tag --notes "CHANGELOG.md says what to know before an upgrade."
