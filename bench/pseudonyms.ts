import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { mintToken } from '../sandbox/token.ts';
import type { LakeAnswer } from '../src/client/openapi.ts';
import { openDuckDb, quoteText } from '../src/platform/duckdb/session.ts';
import { customersSql } from '../test/services/builders/customers.ts';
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
await using session = await openDuckDb();
const file = join(session.folder, 'customers.parquet');
await session.connection.run(`COPY (${customersSql(rows)}) TO ${quoteText(file)}`);

for (const table of ['masked.base', 'masked.saldos', 'clear.base', 'clear.saldos']) {
  const personal = `cpf:${table.split('.')[0]}`;
  await promisify(execFile)(
    process.execPath,
    ['src/entry/lastro.ts', 'load', file, '--table', table, '--readers', 'lake', '--personal', personal],
    { env: { ...process.env, ...desk.settings } },
  );
}

const { token } = await mintToken({ issuer: desk.issuer, area: 'CRD01', scope: 'lake:read' });
const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };

const time = async (sql: string): Promise<number> => {
  const begun = performance.now();
  const response = await fetch(`${desk.url}/v1/sql`, {
    method: 'POST',
    headers,
    body: JSON.stringify({ sql }),
  });
  const answer = (await response.json()) as LakeAnswer;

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
