#!/bin/sh
# Bundles the page in the directory $1 with Debian's libraries, and prints it as a C++ source file.
set -eu

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
# Bazel's inputs are links. In a copy, esbuild finds only the declared files.
cp -RL "$1" "$work/page"
cd "$work/page"
NODE_PATH=/usr/share/nodejs:/usr/share/javascript:/usr/share esbuild main.tsx --bundle --minify \
  --preserve-symlinks --target=es2020 --jsx=automatic --define:process.env.NODE_ENV='"production"' \
  --loader:.svg=dataurl --legal-comments=eof --log-level=warning --outfile=out/console.js

define() {
  printf 'const char %s[] = R"conclave_page(' "$1"
  cat "$2"
  printf ')conclave_page";\n'
}

echo '#include "tools/console/page/page_files.h"'
echo 'namespace conclave::tools::console {'
define kPageHtml index.html
define kPageScript out/console.js
define kPageStyles out/console.css
define kPageIcon icon.svg
echo '}'
