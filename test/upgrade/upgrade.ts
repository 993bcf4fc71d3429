// `npm run test:upgrade`: populates a `LASTRO_HOME` with each past release, opens it with this checkout, and
// compares what the two versions read.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { upgradeCorrectedMandates } from './corrected-mandates.ts';
import { upgradeCorrectedRules } from './corrected-rules.ts';
import { rollBackReplacements, upgradeCorrectedSigners } from './corrected-signers.ts';
import { dataScripts } from './daily/data.ts';
import { deskScripts } from './daily/desk.ts';
import { upgradeOfficeScripts } from './daily/office.ts';
import { newSite, openLastro, type Site } from './driver.ts';
import { type Filled, fillHome } from './fill.ts';
import { upgradeBroadHolds, upgradeNarrowHold } from './holds.ts';
import { interruptUpgrade } from './interrupted.ts';
import { openOrdersTable } from './orders-table.ts';
import { differences, type Reads, readHome } from './read.ts';
import { compareReleasedAnswers } from './released-answers.ts';
import { checkout, hasRelease, installRelease, releasesSince, type Version } from './releases.ts';
import { rollBackRestrictions } from './restrictions.ts';
import { scripts } from './scripts.ts';
import { controlScripts, upgradeScripts } from './second-day.ts';
import { upgradeUnfinishedWork } from './unfinished.ts';

const { values: options, positionals } = parseArgs({
  options: { short: { type: 'boolean' } },
  allowPositionals: true,
});

/**
 * Restores the populated `LASTRO_HOME` from its copy. `cp -a` preserves the owners and modes that PostgreSQL
 * requires.
 */
const resetHome = ({ env: { LASTRO_HOME: home } }: Site): void => {
  rmSync(home, { recursive: true });
  execFileSync('cp', ['-a', `${home}.filled`, home]);
};

const readWith = async (root: string, site: Site, filled: Filled, expected?: Reads): Promise<Reads> => {
  await using lastro = openLastro(root, site);
  return await readHome(lastro, filled, expected);
};

const compare = (title: string, expected: Reads, found: Reads): void => {
  const wrong = Object.keys(expected).filter((name) => {
    const lines = differences(expected[name], found[name]);
    if (lines.length > 0) console.log(`  DIFFERS ${name}\n    ${lines.slice(0, 6).join('\n    ')}`);
    return lines.length > 0;
  });
  const total = Object.keys(expected).length;
  console.log(`${title}: ${total - wrong.length} of ${total} reads are the same`);
  if (wrong.length > 0) process.exitCode = 1;
};

const migrationCount = (root: string): number =>
  readdirSync(join(root, 'migrations')).filter((name) => name.endsWith('.sql')).length;

const upgradeHome = async (version: Version, folder: string): Promise<void> => {
  const old = installRelease(version);
  const site = await newSite(folder);
  const home = site.env.LASTRO_HOME;
  await using release = openLastro(old, site);
  const filled = await fillHome(release);
  execFileSync('cp', ['-a', home, `${home}.filled`]);
  const expected = await readWith(old, site, filled);
  assert.deepEqual(differences(expected, expected), [], `${version} cannot read its own home`);

  resetHome(site);
  await using current = openLastro(checkout, site);
  const { stdout } = await current.run('doctor', '--json');
  const schemaStatus = migrationCount(old) < migrationCount(checkout) ? 'warn' : 'ok';
  assert.equal(JSON.parse(stdout).find(({ name }) => name === 'schema').status, schemaStatus);
  const kills = version === '0.1.0' ? `, killed ${await interruptUpgrade(current)} times` : '';
  compare(`upgrade from ${version}${kills}`, expected, await readWith(checkout, site, filled, expected));
  if (options.short) return;
  // The old release must still accept the database: merely running the new release on it must not store data
  // that blocks a rollback.
  if (version !== '0.1.0') await release.text('schema', 'status');

  // Test the rollback procedure in docs/operations/upgrading.md.
  resetHome(site);
  await current.text('schema', 'upgrade');
  const copy = [version, `schema-${migrationCount(old)}`]
    .map((name) => join(home, `before-upgrade/postgres-${name}`))
    .find(existsSync);
  // If the upgrade made no backup copy, all its migrations were backward compatible, and the old release
  // opens the upgraded database.
  if (copy) {
    renameSync(join(home, 'postgres'), join(home, 'postgres.upgraded'));
    renameSync(copy, join(home, 'postgres'));
  }
  compare(`rollback to ${version}`, expected, await readWith(old, site, filled, expected));
};

type Scenario = { version: Version; run: (version: Version, folder: string) => Promise<void> };

const forEachRelease = (
  prefix: string,
  run: Scenario['run'],
  first: Version = '0.1.0',
): Record<string, Scenario> =>
  Object.fromEntries(releasesSince(first).map((version) => [`${prefix}${version}`, { version, run }]));

const scenarios: Record<string, Scenario> = {
  ...forEachRelease('', upgradeHome),
  'restrictions-0.3.0': { version: '0.3.0', run: rollBackRestrictions },
  'corrected-0.4.0': { version: '0.4.0', run: upgradeCorrectedMandates },
  'corrected-0.5.0': { version: '0.5.0', run: upgradeCorrectedSigners },
  'corrected-0.6.0': { version: '0.6.0', run: upgradeCorrectedRules },
  'answers-0.6.0': { version: '0.6.0', run: compareReleasedAnswers },
  'restrictions-0.5.0': { version: '0.5.0', run: rollBackReplacements },
  'holds-0.5.0': { version: '0.5.0', run: upgradeBroadHolds },
  'holds-0.6.0': { version: '0.6.0', run: upgradeNarrowHold },
  'orders-table-0.6.0': { version: '0.6.0', run: openOrdersTable },
  ...forEachRelease('unfinished-', upgradeUnfinishedWork),
  // Earlier releases lack the scripts' commands.
  ...forEachRelease('scripts-', upgradeScripts({ scripts }), '0.3.0'),
  ...forEachRelease('control-', controlScripts({ scripts }), '0.3.0'),
  'daily-desk-0.5.0': { version: '0.5.0', run: upgradeScripts(deskScripts) },
  'daily-data-0.5.0': { version: '0.5.0', run: upgradeScripts(dataScripts) },
  'daily-office-0.6.0': { version: '0.6.0', run: upgradeOfficeScripts },
};

const short = ['0.1.0', `scripts-${releasesSince('0.1.0').at(-1)}`];
const names = positionals.length > 0 ? positionals : options.short ? short : Object.keys(scenarios);
const folder = mkdtempSync(join(tmpdir(), 'lastro-upgrade-'));
// Under root, PostgreSQL runs as another user.
chmodSync(folder, 0o755);
console.log(`working in ${folder}, which is kept if something fails`);
for (const name of names) {
  assert.ok(name in scenarios, `expected ${Object.keys(scenarios).join(', ')}, found ${name}`);
  const { version, run } = scenarios[name];
  if (hasRelease(version)) await run(version, join(folder, name));
  else {
    console.log(
      `${name}: SKIPPED, this clone lacks the release and could not fetch it (git fetch --unshallow)`,
    );
    if (!options.short) process.exitCode = 1;
  }
}
if (!process.exitCode) rmSync(folder, { recursive: true });
