#!/bin/sh
# Writes into a folder the paths of the image of release 0.3.0 that task definitions, definition files and settings
# may name. Each leads to its counterpart in dist/.
set -eu
mkdir -p "$1/src/entry"
cd "$1"
printf '%s\n' '#!/usr/bin/env node' "import '../../dist/src/entry/lastro.js';" > src/entry/lastro.ts
chmod +x src/entry/lastro.ts
for module in models/definition/define pipelines/declaration pipelines/define \
  pipelines/definition/declaration pipelines/definition/define; do
  mkdir -p "src/${module%/*}"
  root=$(echo "$module" | sed 's|[^/][^/]*|..|g')
  echo "export * from '$root/dist/src/$module.js';" > "src/$module.ts"
done
ln -s dist/monitoring monitoring
chmod -R a+rX .
