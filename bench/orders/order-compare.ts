import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { demoCompanies } from '../../sandbox/demo-companies.ts';
import { mintToken } from '../../sandbox/token.ts';
import type { Comparison } from '../../src/entry/order/compare/compare-line.ts';
import { machine } from '../machine.ts';
import { measure, residentMiB } from '../processes.ts';
import { openDesk } from './desk.ts';

// Measures the peak memory of `lastro order compare` by the size of its file, and checks that it finds exactly the
// planted differences.

const { values } = parseArgs({
  options: { sizes: { type: 'string', default: '1000,10000' }, help: { type: 'boolean', default: false } },
});
if (values.help) {
  process.stdout.write('npm run bench -- order-compare [--sizes 1000,10000]\n');
  process.exit(0);
}

const companies = demoCompanies();
const agreeing = [
  { company: 'alone', verdict: 'quorum' },
  { company: 'all_reserved', verdict: 'no_quorum' },
];
const differing = [
  { company: 'joint', verdict: 'no_quorum' },
  { company: 'all_reserved', verdict: 'quorum' },
  { company: 'joint', verdict: 'quorum', enabled: [] },
];

const isPlanted = (line: number): boolean => line % 37 === 0;

const lineText = (line: number): string => {
  const cases = isPlanted(line) ? differing : agreeing;
  const { company = '', ...old } = cases[line % cases.length] ?? {};
  const request = {
    areaId: 'CRD01',
    platform: 'bankline',
    signatureMethod: 'digital',
    power: 'sign_credit_contract',
    amountCents: 12_500_000 + line,
    contractId: `CCB-${line}`,
    requester: { type: 'company', document: companies.get(company)?.company.cnpj },
  };
  return `${JSON.stringify({ request, ...old })}\n`;
};

await using desk = await openDesk({
  env: { RATE_LIMIT_PER_MINUTE: '1000000', PARTNERS_TIMEOUT_MS: '30000' },
});
process.stdout.write(`${machine()}\n`);

let firstPeak: number | undefined;
for (const size of values.sizes.split(',').map(Number)) {
  const lines = Array.from({ length: size }, (_, index) => index + 1);
  const [file, out] = [join(desk.home, 'verdicts.jsonl'), join(desk.home, 'rows.jsonl')];
  await writeFile(file, lines.map(lineText));

  const { token } = await mintToken({
    issuer: desk.issuer,
    home: desk.home,
    area: 'CRD01',
    scope: 'orders:write',
  });
  const env = { LASTRO_HOME: desk.home, LASTRO_URL: desk.url, LASTRO_TOKEN: token };
  const command = [
    'src/entry/lastro.ts',
    'order',
    'compare',
    file,
    '--rate',
    '1000',
    '--out',
    out,
    '--force',
  ];
  const { seconds, peakMb } = await measure(process.execPath, command, { env, exitCode: 1 });

  const rows = (await readFile(out, 'utf8'))
    .trim()
    .split('\n')
    .map((text) => JSON.parse(text) as Comparison);
  assert.deepEqual(
    rows.map(({ outcome }) => outcome),
    lines.map((line) => (isPlanted(line) ? 'different' : 'equal')),
  );

  firstPeak ??= peakMb;
  const memory = `${peakMb.toFixed(0)} MB (ratio ${(peakMb / firstPeak).toFixed(2)}), API ${residentMiB(desk.api.pid).toFixed(0)} MiB`;
  process.stdout.write(
    `${size} requests: ${seconds.toFixed(0)} s, ${memory}, all ${lines.filter(isPlanted).length} planted differences found\n`,
  );
}
