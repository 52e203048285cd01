name: CI
on:
  pull_request:
  push:
    branches: [main]
permissions:
  contents: read
jobs:
  checks:
    runs-on: ubuntu-24.04
    timeout-minutes: 100
    steps:
      - uses: actions/checkout@v4
        with:
          # The check of the includes compares with an earlier commit.
          fetch-depth: 0
          persist-credentials: false
      - run: docker build --tag conclave-dev --file .devcontainer/Dockerfile tools/lib
      # The soak needs root, namespaces and loop devices. Git refuses a clone of another user.
      - run: >
          docker run --init --privileged --volume /dev:/dev --volume "$PWD:/conclave" --workdir /conclave
          conclave-dev sh -c 'git config --global safe.directory /conclave && .ci/run'
