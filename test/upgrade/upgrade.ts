// `npm run test:upgrade`: runs the named scenarios of scenarios.ts, or all of them.
//   --short    only the homes of the oldest and the latest release
//   --samples  also saves the signed files of each home in test/fixtures/signed, for signed-files.test.ts
import assert from 'node:assert/strict';
import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { scratchParent } from '../services/runner/scratch-parent.ts';
import { hasRelease, latestRelease } from './releases.ts';
import { scenarios } from './scenarios.ts';

const { values: options, positionals } = parseArgs({
  options: { short: { type: 'boolean' }, samples: { type: 'boolean' } },
  allowPositionals: true,
});

const short = ['0.1.0', latestRelease];
const names = positionals.length > 0 ? positionals : options.short ? short : Object.keys(scenarios);
for (const name of names)
  assert.ok(name in scenarios, `expected ${Object.keys(scenarios).join(', ')}, found ${name}`);

const folder = mkdtempSync(join(await scratchParent(), 'lastro-upgrade-'));
// Under root, PostgreSQL runs as another user.
chmodSync(folder, 0o755);
console.log(`working in ${folder}, which is kept if something fails`);

for (const name of names) {
  const { version, run } = scenarios[name];
  if (!hasRelease(version)) {
    console.log(
      `skipped: ${name} (this clone lacks the release and could not fetch it; run git fetch --unshallow)`,
    );
    if (!options.short) process.exitCode = 1;
    continue;
  }

  await run(version, join(folder, name), options).catch((error: unknown) => {
    console.log(`${name}: FAILED`, error);
    process.exitCode = 1;
  });
}

if (!process.exitCode) rmSync(folder, { recursive: true });
