import { parseArgs } from 'node:util';
import type { LakeAnswer } from '../src/client/openapi.ts';
import { customersSql } from '../test/services/builders/customers.ts';
import { clientOf, loadRows } from './desk-users.ts';
import { machine, quantile } from './machine.ts';
import { openDesk } from './orders/desk.ts';

// Times queries through POST /v1/sql on masked tables, beside the same queries on unmasked copies, in turns.

const { values } = parseArgs({
  options: {
    rows: { type: 'string', default: '1000000' },
    runs: { type: 'string', default: '9' },
    help: { type: 'boolean', default: false },
  },
});
if (values.help) {
  process.stdout.write('npm run bench -- pseudonyms [--rows 1000000] [--runs 9]\n');
  process.exit(0);
}
const [rows, runs] = [Number(values.rows), Number(values.runs)];

await using desk = await openDesk({});

for (const table of ['masked.base', 'masked.saldos', 'clear.base', 'clear.saldos']) {
  const personal = `cpf:${table.split('.')[0]}`;
  await loadRows(desk, customersSql(rows), '--table', table, '--readers', 'lake', '--personal', personal);
}

const analyst = await clientOf(desk, 'CRD01', 'lake:read');

const time = async (sql: string): Promise<number> => {
  const begun = performance.now();
  const answer = await analyst<LakeAnswer>('/v1/sql', { sql });

  if (String(answer.rows) !== `${rows},${rows * 100}`)
    throw new Error(`wrong result: ${JSON.stringify(answer)}`);
  return performance.now() - begun;
};

const compare = async (title: string, masked: string, clear: string): Promise<void> => {
  const pairs: { masked: number; clear: number }[] = [];
  // The first pair warms up.
  for (let run = 0; run <= runs; run++) pairs.push({ masked: await time(masked), clear: await time(clear) });

  const median = (side: 'masked' | 'clear'): number =>
    quantile(
      pairs
        .slice(1)
        .map((pair) => pair[side])
        .toSorted((a, b) => a - b),
      0.5,
    );
  const ratio = (median('masked') / median('clear')).toFixed(2);
  process.stdout.write(
    `${title}: ${median('masked').toFixed(0)} ms, unmasked ${median('clear').toFixed(0)} ms, ratio ${ratio}\n`,
  );
};

const joinSql = (namespace: string, column: string): string =>
  `SELECT count(DISTINCT b.${column}), sum(s.saldo) FROM ${namespace}.base b JOIN ${namespace}.saldos s USING (${column})`;
const sumSql = (namespace: string): string => `SELECT count(*), sum(saldo) FROM ${namespace}.saldos`;

process.stdout.write(`${machine()}\n${rows} customers, medians of ${runs} runs\n`);
await compare('join by pseudonym', joinSql('masked', 'cpf_pseudonimo'), joinSql('clear', 'cpf'));
await compare('sum without it', sumSql('masked'), sumSql('clear'));
