// Makes the checkout's npm scripts run on the bundled Node. npm links it as node_modules/.bin/node, but npm 10 removes
// that link again when it discards the other platforms' packages, whose binaries have the same name.
import { rmSync, symlinkSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundledNode, prefersBundledNode } from '../bin/bundled-node.js';

if (prefersBundledNode()) {
  const link = fileURLToPath(new URL('../node_modules/.bin/node', import.meta.url));
  const target = relative(dirname(link), bundledNode());

  rmSync(link, { force: true });
  symlinkSync(target, link);
}
