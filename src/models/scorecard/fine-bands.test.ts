import { expect, test } from 'vitest';
import { openDuckDb } from '../../platform/duckdb/session.ts';
import { currentAlgorithm } from './algorithm.ts';
import type { BinnedVariable } from './binned-variable.ts';
import { fineBands } from './fine-bands.ts';

const variables: BinnedVariable[] = [
  { name: 'empty', kind: 'number' },
  { name: 'coded', kind: 'number' },
  { name: 'state', kind: 'category' },
  { name: 'income', kind: 'number' },
  { name: 'declared', kind: 'number', special: [3], bins: [10, 20.5] },
];

test.each([false, true])(
  "a variable's bands do not depend on the other variables (weighted: %s)",
  async (isWeighted) => {
    await using session = await openDuckDb();
    const { connection } = session;
    await connection.run(`CREATE TABLE t AS SELECT NULL::INT AS empty, if(i % 7 = 0, 9999, i % 50) AS coded,
    'uf' || i % 3 AS state, nullif(i * 99, 0) AS income, i % 30 AS declared,
    i % 9 = 0 AS _mau, ${isWeighted ? '1 + i % 4' : '1'} AS _amostra, _amostra AS _peso FROM range(1000) AS r (i)`);
    const bandsOf = (some: BinnedVariable[]) =>
      fineBands({ connection, relation: 't', isWeighted }, some, currentAlgorithm);

    const together = await bandsOf(variables);
    const alone = await Array.fromAsync(variables, (variable) => bandsOf([variable]));

    expect(together).toEqual(alone.flat());
    expect(together.map(({ fine }) => fine.special.map(({ special }) => special))).toEqual([
      [],
      [9999],
      [],
      [],
      [3],
    ]);
  },
);
