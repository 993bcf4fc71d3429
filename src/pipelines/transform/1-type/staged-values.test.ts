import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { allRows, openDuckDb } from '../../../platform/duckdb/session.ts';
import { StagedValues } from './staged-values.ts';

it('every text reaches DuckDB unchanged, including those that resemble an escape', async () => {
  await using session = await openDuckDb();
  const controls = Array.from({ length: 32 }, (_, code) => String.fromCharCode(code));
  const mixed = fc.string({ unit: fc.constantFrom(...'\x1b\x1b\n\r\0\x1fJM@[_.\\"ã😀 ') });
  const texts = [null, '', '\x1b.', '\x1bJ', '\x1b[J', ...controls, ...fc.sample(mixed, 500)];
  const staged = new StagedValues(join(session.folder, 'values'));

  for (const [position, text] of texts.entries()) staged.add(0, position, null, [text, text]);

  const relation = staged.close(['VARCHAR', 'VARCHAR'])?.relation;
  const rows = await allRows(session.connection, `SELECT v0, v1 FROM ${relation} ORDER BY position`);
  expect(rows).toEqual(texts.map((text) => ({ v0: text, v1: text })));
});
