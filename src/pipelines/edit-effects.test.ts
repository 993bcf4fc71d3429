import { expect, it } from 'vitest';
import type { EditEffect } from '../shared/edit-effect.ts';
import { logicalSourceEffects, pgLogicalSource } from './cdc/pg-logical.ts';
import { databaseSourceEffects, tableSource } from './database/database-source.ts';
import { secret } from './define.ts';
import { csvFile, csvFileEffects } from './definition/csv-file.ts';
import type { Pipeline } from './definition/declaration.ts';
import * as declared from './definition/edit-effects.ts';
import { addressHash, declaredStart } from './definition/fetched-as.ts';
import { checkHash, layoutHash, requestHash, silverHash } from './definition/fingerprints.ts';
import { isRedefined } from './runs.ts';

type Fields = Record<string, unknown>;

const http = { kind: 'http', base: { env: '', default: 'https://a.example' }, path: '/?from={from}' };
const day = { type: 'date', from: { request: 'from' } };
const daily = { every: 'day', from: '2024-01-01' };
const list = { full: true, every: 'day' };
const table = { urlFrom: 'DATABASE', table: 'sales', publication: 'all', cursor: 'id', overlap: '1' };
const check = { kind: 'range', column: 'id', min: 1 };
const env = { DATABASE: 'postgres://a/one', OTHER: 'postgres://a/two' };

const pipelineWith = (fields: Fields = {}) =>
  ({
    name: 'p',
    source: http,
    windows: [daily],
    silver: { columns: { day }, key: ['day'] },
    ...fields,
  }) as unknown as Pipeline;

/** A value of each field that differs from the first definition's. Any other field gets the text `other`. */
const edits: Fields = {
  zone: 'America/Sao_Paulo',
  slices: [{ uf: 'SP' }],
  kind: 'stream',
  base: { env: '', default: 'https://b.example' },
  headers: { 'x-tenant': 'b' },
  parent: { path: '/orders', slice: { order: 'id' } },
  urlFrom: 'OTHER',
  databaseUrlFrom: 'OTHER',
  changesOnly: true,
  from: '2024-02-01',
  requestSpan: 7,
  columns: { other: { type: 'int' } },
  key: ['other'],
};

/** Each kind of definition, as a function of its edited fields. */
const effects = { ...declared, csvFileEffects, databaseSourceEffects, logicalSourceEffects };

const kinds: Record<keyof typeof effects, (fields: Fields) => Pipeline> = {
  pipelineEffects: pipelineWith,
  httpSourceEffects: (fields) => pipelineWith({ source: { ...http, ...fields } }),
  customSourceEffects: (fields) =>
    pipelineWith({ windows: list, source: { kind: 'custom', name: 'own', ...fields } }),
  streamSourceEffects: ({ kind, ...fields }) =>
    pipelineWith({ source: kind ? http : { kind: 'stream', name: 'events', ...fields } }),
  csvFileEffects: (fields) =>
    pipelineWith({ windows: list, source: csvFile({ pathFrom: 'FILE', ...fields }) }),
  databaseSourceEffects: (fields) => pipelineWith({ source: tableSource({ ...table, ...fields }) }),
  logicalSourceEffects: (fields) => pipelineWith({ source: pgLogicalSource({ ...table, ...fields }) }),
  windowEffects: (fields) => pipelineWith({ windows: 'full' in fields ? list : [{ ...daily, ...fields }] }),
  silverEffects: (fields) =>
    pipelineWith({ silver: { columns: { day: { type: 'date' } }, key: ['day'], ...fields } }),
  silverColumnEffects: (fields) =>
    pipelineWith({ silver: { columns: { id: { type: 'int', ...fields } }, key: ['id'] } }),
  checkEffects: (fields) => pipelineWith({ checks: [{ ...check, ...fields }] }),
};

/** The most that a run does about an edit, as the hashes that it compares tell. A new name has no stored windows. */
const costOf = (before: Pipeline, after: Pipeline): EditEffect | 'no rows change' => {
  const request = (each: Pipeline): string =>
    `${each.name} ${requestHash(each, addressHash(each, env))} ${declaredStart(each)}`;
  const built = {
    codeHash: silverHash(before),
    layoutHash: layoutHash(before),
    seenTo: null,
    changedTo: null,
  };

  if (request(before) !== request(after)) {
    return 'reload';
  }
  return isRedefined(built, after) ? 'rebuild' : 'no rows change';
};

it.each(Object.entries(effects))('%s says what an edit of each field does', (kind, table) => {
  const define = kinds[kind as keyof typeof effects];
  const rows = Object.entries<EditEffect>(table);
  const found = rows.map(([field]) => [
    field,
    costOf(define({}), define({ [field]: edits[field] ?? 'other' })),
  ]);

  expect(found).toEqual(
    rows.map(([field, effect]) => [field, /^re/.test(effect) ? effect : 'no rows change']),
  );
});

it('an edit of any field of a check but its severity makes it a new check', () => {
  const unchanged = Object.keys(effects.checkEffects).filter((field) => {
    const [before, after] = [{}, { [field]: 'other' }].flatMap(
      (fields) => kinds.checkEffects(fields).checks ?? [],
    );
    return before && after && checkHash(before) === checkHash(after);
  });

  expect(unchanged).toEqual(['severity']);
});

it.each<[string, Fields, Fields, boolean]>([
  [
    'a header that selects data',
    { headers: { 'x-tenant-key': 'a' } },
    { headers: { 'x-tenant-key': 'b' } },
    true,
  ],
  ['a secret header', { headers: { 'x-key': secret('A') } }, { headers: { 'x-key': secret('B') } }, false],
  [
    'standard headers',
    {},
    { headers: { Authorization: 'x', Date: 'x', 'X-Request-Id': 'x', traceparent: 'x' } },
    false,
  ],
  ['a secret in the body', { jsonBody: { key: secret('A') } }, { jsonBody: { key: secret('B') } }, false],
  ['a member named secret', { jsonBody: { a: { secret: 'A' } } }, { jsonBody: { a: { secret: 'B' } } }, true],
  [
    'the page size',
    { pagination: { kind: 'page', size: 10 } },
    { pagination: { kind: 'page', size: 20 } },
    false,
  ],
])('an edit of %s', (_, before, after, outdates) => {
  const cost = costOf(kinds.httpSourceEffects(before), kinds.httpSourceEffects(after));

  expect(cost).toBe(outdates ? 'reload' : 'no rows change');
});
