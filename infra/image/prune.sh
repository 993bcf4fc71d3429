#!/bin/sh
# Removes from a built copy of the checkout what the image does not run. Only the Dockerfile calls it.
set -eu
# The image has its own Node, and needs neither the embedded PostgreSQL nor the sandbox.
npm pkg delete devDependencies workspaces optionalDependencies \
  dependencies.dynalite dependencies.oidc-provider dependencies.smtp-server
npm prune --omit=dev --ignore-scripts --offline
rm -r dist/sandbox dist/examples
# Source maps, types and documentation are not needed at run time. Licences stay.
find node_modules -type f \( -name '*.map' -o -name '*.d.ts' -o -name '*.d.[cm]ts' \
  -o -name '*.md' ! -iname 'license*' ! -iname 'notice*' \) -delete
# The build's umask must not keep the image's user out.
chmod -R a+rX package.json rds.pem bin dist node_modules
