#!/bin/sh
# Checks the types of the page, and runs its unit tests.
set -eu

cp -RL tools/console/page "$TEST_TMPDIR/page"
cd "$TEST_TMPDIR/page"
tsc --project .
for test in $(find . -name '*_test.ts'); do
  esbuild "$test" --bundle --platform=node --external:node:test --log-level=warning --outfile=test.js
  node test.js
done
