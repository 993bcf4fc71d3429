import { expect, it } from 'vitest';
import { mayReplaceValues, writesIn } from './writes.ts';

it.each([
  ['ALTER TABLE cota ADD type int GENERATED ALWAYS AS (id) STORED, DROP CONSTRAINT IF EXISTS ck', false],
  ['ALTER TABLE cota ALTER COLUMN nota SET DATA TYPE varchar(9) USING trim(nota)', false],
  ['ALTER TABLE cota ALTER nota DROP DEFAULT, ALTER nota TYPE numeric(9, 2) USING 0', false],
  ['ALTER TABLE cota ALTER nota DROP DEFAULT, ALTER credito TYPE numeric(15, 2) USING 0', true],
  ['ALTER TABLE cota ALTER nota TYPE text, ALTER credito TYPE int USING 0', true],
  [
    "DO $$ BEGIN EXECUTE format($q$ALTER TABLE p.cota ALTER COLUMN %I TYPE int USING 0$q$, 'credito'); END $$",
    true,
  ],
  ['TRUNCATE cota', true],
  ['TRUNCATE outra', false],
])('`%s` may replace the values of a column that no file added: %s', (sql, replaces) => {
  const writes = writesIn([{ sql: 'ALTER TABLE p.cota ADD COLUMN IF NOT EXISTS nota text' }, { sql }]);

  expect(mayReplaceValues(writes, 'p.cota')).toBe(replaces);
});
