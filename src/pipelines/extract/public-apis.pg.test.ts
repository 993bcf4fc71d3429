// @module-tag slow
import { readFile } from 'node:fs/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import payments from '../../../test/services/servers/public-apis/asaas-payments.ts';
import comments from '../../../test/services/servers/public-apis/github-comments.ts';
import issues from '../../../test/services/servers/public-apis/github-issues.ts';
import { asaas, github, type Issue, stripe } from '../../../test/services/servers/public-apis/stand-ins.ts';
import charges from '../../../test/services/servers/public-apis/stripe-charges.ts';
import { json, type ScriptedApi, scriptedApi } from '../../../test/services/servers/scripted-api.ts';
import type { Pipeline } from '../definition/declaration.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
});
afterAll(() => api.close());

/**
 * Runs a pipeline at noon UTC on the given day of January 2024, and returns the outcome of the one window
 * that it loads.
 */
const run = async (pipeline: Pipeline, day: number) => {
  api.fixture.setClock(`2024-01-0${day}T12:00:00Z`);
  const urls = { STRIPE_URL: api.url, GITHUB_URL: api.url, ASAAS_URL: api.url };
  return (await api.run(pipeline, { ...urls, STRIPE_KEY: 'k', GITHUB_TOKEN: 'k', ASAAS_KEY: 'k' }))
    .windows[0];
};
const many = <T>(count: number, make: (n: number) => T): T[] =>
  Array.from({ length: count }, (_, n) => make(n + 1));

it.each(['stripe-charges', 'github-issues', 'github-comments', 'asaas-payments'])(
  'the %s pipeline is defined in at most 30 lines',
  async (name) => {
    const text = await readFile(
      new URL(`../../../test/services/servers/public-apis/${name}.ts`, import.meta.url),
      'utf8',
    );
    expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(30);
  },
);

it("a pipeline loads Stripe's charges using has_more and the last id", async () => {
  const charge = (n: number) => ({
    id: `ch_${n}`,
    amount: n,
    currency: 'brl',
    status: 'pending',
    created: 1_704_067_200 + n,
  });
  api.handler = stripe('k', many(250, charge));
  expect(await run(charges, 2)).toMatchObject({ state: 'done', report: { calls: 3, added: 250 } });
  api.handler = stripe(
    'k',
    many(300, (n) => ({ ...charge(n), status: n === 7 ? 'succeeded' : 'pending' })),
  );
  expect(await run(charges, 3)).toMatchObject({ report: { calls: 3, added: 51, restated: 1 } });
  expect(await api.fixture.rows('silver.stripe_charges', 'sum(amount)::INT AS sum')).toEqual([
    { sum: 45_150 },
  ]);
});

it("a pipeline loads Asaas's payments using offset and total", async () => {
  const payment = (n: number) => ({
    id: `pay_${n}`,
    dateCreated: '2024-01-01',
    customer: 'cus_1',
    value: n + 0.1,
    status: 'PENDING',
  });
  api.handler = asaas('k', many(250, payment));
  expect(await run(payments, 2)).toMatchObject({ state: 'done', report: { calls: 3, added: 250 } });
  expect(await api.fixture.rows('silver.asaas_payments', 'sum(value) AS sum')).toEqual([{ sum: '31400.00' }]);
});

const issue = (n: number, updated_at: string, count = 0): Issue => ({
  id: n,
  number: n,
  title: 't',
  state: 'open',
  updated_at,
  comments: count,
});

it("a pipeline loads GitHub's issues using the Link header, and later loads only the changed ones", async () => {
  const all = many(250, (n) => issue(n, n === 250 ? '2024-01-01T20:00:00Z' : '2024-01-01T10:00:00Z'));
  api.handler = github('k', all);
  expect(await run(issues, 2)).toMatchObject({ state: 'done', report: { calls: 3, added: 250 } });
  // Change one issue in the same second as the cursor, and date another in the future. The cursor must not
  // advance to the future date.
  all[0] = { ...issue(1, '2024-01-01T20:00:00Z'), state: 'closed' };
  all[1] = issue(2, '2030-01-01T00:00:00Z');
  expect(await run(issues, 3)).toMatchObject({ report: { calls: 1, records: 3, restated: 2 } });
  all[2] = issue(3, '2024-01-04T08:00:00Z');
  expect(await run(issues, 4)).toMatchObject({ report: { records: 2, restated: 1 } });
});

it("a pipeline loads GitHub's comments with one request per issue, and resumes at the failed request", async () => {
  const all = many(102, (n) =>
    issue(n, n === 1 ? '2024-01-01T20:00:00Z' : '2024-01-01T10:00:00Z', n === 2 ? 120 : 1),
  );
  const working = github('k', all);
  api.handler = (request, response) =>
    request.url?.includes('/2/comments?per_page=100&page=2')
      ? json(response, {}, 400)
      : working(request, response);
  expect(await run(comments, 2)).toMatchObject({ state: 'failed' });
  api.handler = working;
  expect(await run(comments, 2)).toMatchObject({ report: { resumed: true, calls: 2, added: 221 } });
  all[4] = issue(5, '2024-01-02T15:00:00Z', 3);
  expect(await run(comments, 3)).toMatchObject({ report: { calls: 3, added: 2 } });
  const counts = 'count(DISTINCT issue)::INT AS issues, count_if(issue = 5)::INT AS fifth';
  expect(await api.fixture.rows('silver.github_comments', counts)).toEqual([{ issues: 102, fifth: 3 }]);
});
