// @module-tag extended

// Runs the examples of the latest release's manual on this package. They are read from the release's commit, so they
// cannot be edited to suit this one.
import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { checkout, hasRelease, latestRelease, releases } from '../upgrade/releases.ts';
import { type Example, examplesIn, examplesOf } from './examples.ts';
import { guides, tutorial } from './guides.ts';
import { expectToRun, expectToRunBesideUp, project } from './project.ts';

/** The ends of the paths of pages whose first example needs more than `lastro up`, or is not followed by its output. */
const notRunnable = [
  '/partners.md',
  '/pipelines-sources.md',
  '/portal.md',
  '/report-files.md',
  'data/publish.md',
  'desk/signatures.md',
  'reference/archive.md',
  'reference/aws.md',
  'reference/models.md',
];

/**
 * Text of the examples that an upgrade step of the changelog replaces, by page. Each entry must match, so that none
 * outlives its release.
 */
const replaced: Record<string, [before: string, after: string][]> = {
  // `quarantine list` has one format for every table, and a run's summary omits zeros.
  'docs/data/consolidate.md': [
    ['0 files already loaded; 0 gaps in the Kafka offsets\n', ''],
    [
      'truncated      8 bytes  b.json#0 at byte 9',
      'consolidate  exemplo.eventos  b.json#0  truncated (at byte 9)',
    ],
  ],
  // Only the certificate, and `verify`, state the limits that every migration has.
  'docs/data/migrate.md': [
    [
      'Not proven:\n  The source was not frozen: each table was equal when it was read, and may have changed since.\n',
      '',
    ],
  ],
  // An erasure keeps the archived orders of an area without a period, so the option is gone.
  'docs/desk/data-subjects.md': [[' --block --require-retention', ' --block']],
  // Its company names neither guarantees nor real estate, so those acts wait for a review, and are listed apart.
  'docs/desk/mandates.md': [['all powers, above R$ 50.000,00:', 'other powers, above R$ 50.000,00:']],
};

const git = (...args: string[]): Buffer => execFileSync('git', args, { cwd: checkout, maxBuffer: 64 << 20 });

/** The tutorial runs whole, and of a guide the first example. */
const tested = (page: string, examples: Example[]): Example[] =>
  page === tutorial ? examples : examples.slice(0, 1);

const commit = releases[latestRelease];

const upgradedPage = (page: string): string =>
  (replaced[page] ?? []).reduce(
    (text, [before, after]) => {
      expect(text, page).toContain(before);
      return text.replaceAll(before, after);
    },
    String(git('show', `${commit}:${page}`)),
  );

/** The tests use another port than the one in this line of output. */
const withAnyPort = (text: string): string =>
  text.replaceAll('Open http://127.0.0.1:8080/', 'Open http://127.0.0.1:…/');

const releasedPages = (): { page: string; examples: Example[] }[] =>
  String(git('ls-tree', '-r', '--name-only', commit, 'docs'))
    .split('\n')
    .filter((page) => page.endsWith('.md') && !notRunnable.some((end) => page.endsWith(end)))
    .map((page) => ({ page, examples: tested(page, examplesIn(withAnyPort(upgradedPage(page)))) }))
    .filter(({ examples }) => examples.some(({ expected }) => expected.length > 0));

const current = await Array.fromAsync([tutorial, ...guides], async (page) =>
  tested(page, await examplesOf(page)),
);

/** Whether the current manual's test already runs these commands, and expects at least these lines. */
const isStillInManual = (examples: Example[]): boolean =>
  current.some(
    (now) =>
      now.length === examples.length &&
      examples.every(
        ({ script, expected }, at) =>
          script === now[at].script && expected.every((line) => now[at].expected.includes(line)),
      ),
  );

const pages = hasRelease(latestRelease) ? releasedPages() : undefined;

it(`the manual of ${latestRelease} has examples`, ({ skip }) => {
  skip(!pages, 'this clone lacks the release and could not fetch it (git fetch --unshallow)');

  expect(pages?.length).toBeGreaterThan(20);
  expect(pages?.map(({ page }) => page)).toEqual(expect.arrayContaining(Object.keys(replaced)));
});

for (const { page, examples } of pages?.filter(({ examples }) => !isStillInManual(examples)) ?? []) {
  it.concurrent(`${page} of ${latestRelease} runs as typed`, async () => {
    const place = await project(`${latestRelease} ${page}`);
    execFileSync('tar', ['-x'], { cwd: place.folder, input: git('archive', commit, 'examples') });

    await (page === tutorial ? expectToRun : expectToRunBesideUp)(place, examples);
  });
}
