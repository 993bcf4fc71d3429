// @module-tag slow
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  liveLocations,
} from '../../test/services/builders/consolidate.ts';
import { testData } from '../../test/services/runner/test-data.ts';
import { loadDomains } from './domains/models.ts';

const root = join(import.meta.dirname, '../..');

let fixture: ConsolidateFixture;

eachTestConsolidates((made) => {
  ({ fixture } = made);
});

/**
 * Checks that the payloads are stored verbatim and yield rows of pull requests and activity, and that a
 * second consolidation changes nothing.
 */
const expectExampleDomains = async (webhooks: { path: string; text: string }[]): Promise<void> => {
  const domains = await loadDomains(join(root, 'examples/domains/github'));
  for (const { path, text } of webhooks) await fixture.put(path, text);
  await fixture.put('odd.json', '"\\ud800"');
  await fixture.run({ domains });
  const taken = (await fixture.rows()).map((row) => [row.object_key, row.document]);
  expect(Object.fromEntries(taken)).toEqual({
    ...Object.fromEntries(webhooks.map(({ path, text }) => [path, text.trim()])),
    'odd.json': '"\\ud800"',
  });
  const pulls = await fixture.rows('kconnect.pull_requests');
  const expected = new Set(
    webhooks.flatMap(
      ({ text }) => (JSON.parse(text) as { pull_request?: { id: number } }).pull_request?.id ?? [],
    ),
  );
  expect(new Set(pulls.map((row) => Number(row.pull_request_id)))).toEqual(expected);
  const activity = await fixture.rows('kconnect.repository_activity');
  const events = activity.reduce((sum, row) => sum + Number(row.events), 0);
  expect(events).toBe(
    webhooks.filter(
      ({ text }) => (JSON.parse(text) as { repository?: { full_name?: string } }).repository?.full_name,
    ).length,
  );
  const before = await liveLocations(fixture.lake, 'kconnect.pull_requests');
  await fixture.run({ domains });
  expect(await liveLocations(fixture.lake, 'kconnect.pull_requests')).toEqual(before);
  expect(await fixture.icebirdRows('kconnect.repository_activity')).toHaveLength(activity.length);
};

it('consolidating GitHub webhook payloads with the example SQL models builds tables of pull requests and repository activity', async () => {
  const repository = { full_name: 'banco/mesa' };
  const pull = (id: number, state: string, hour: number) => ({
    id,
    number: id % 100,
    title: 'Alçadas 🏦',
    user: { login: 'ana' },
    state,
    merged: state === 'closed',
    updated_at: `2026-03-02T${hour}:00:00Z`,
  });
  const payloads = [
    { action: 'opened', repository, sender: { login: 'ana' }, pull_request: pull(5_000_000_001, 'open', 10) },
    {
      action: 'closed',
      repository,
      sender: { login: 'rui' },
      pull_request: pull(5_000_000_001, 'closed', 11),
    },
    { action: 'opened', repository, sender: { login: 'ana' }, pull_request: pull(7, 'open', 12) },
    { repository, sender: { login: 'rui' }, commits: [] },
    { action: 'revoked', sender: { login: 'rui' } },
  ];
  await expectExampleDomains(
    payloads.map((payload, index) => ({
      path: `hooks/${index}.json`,
      text: `${JSON.stringify(payload, null, 2)}\n`,
    })),
  );
});

it("the example SQL models build correct pull request and activity tables from a sample of GitHub's published webhook payloads", async ({
  skip,
}) => {
  const examples = testData('json/github-webhooks');
  if (examples.skip) skip(examples.skip);
  const paths = globSync('*/*.json', { cwd: examples.path })
    .sort()
    .filter((_, at) => at % 5 === 0);
  expect(paths).not.toEqual([]);
  await expectExampleDomains(
    paths.map((path) => ({ path, text: readFileSync(join(examples.path, path), 'utf8') })),
  );
});
