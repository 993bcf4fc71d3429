import { expect, it } from 'vitest';
import { rewriteKeepsValues, writesIn } from './writes.ts';

const add = 'ALTER TABLE p.cota ADD COLUMN IF NOT EXISTS nota text';

it.each([
  [add, true],
  [`${add}, ADD type int GENERATED ALWAYS AS (id) STORED, DROP CONSTRAINT IF EXISTS ck`, true],
  [`${add}; ALTER TABLE cota ALTER COLUMN nota SET DATA TYPE varchar(9)`, true],
  [`${add}; ALTER TABLE cota ALTER nota DROP DEFAULT, ALTER nota TYPE varchar(9)`, true],
  [`${add}; ALTER TABLE cota ALTER nota SET DEFAULT NULL, ADD type text`, true],
  [`${add}; ALTER TABLE cota ALTER nota DROP DEFAULT, ALTER credito TYPE int`, false],
  [`${add}; ALTER TABLE cota ALTER credito TYPE int`, false],
  [
    `${add}; DO $$ BEGIN EXECUTE format($q$ALTER TABLE p.cota ALTER COLUMN %I TYPE int$q$, 'credito'); END $$`,
    false,
  ],
  [`${add}; TRUNCATE cota`, false],
  ['CALL converter()', false],
])('a rewrite by `%s` keeps the copied values: %s', (sql, keeps) => {
  expect(rewriteKeepsValues(writesIn([{ sql }]), 'p.cota')).toBe(keeps);
});
