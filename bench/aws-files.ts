import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { startEmbeddedPostgres } from '../src/platform/postgres/embedded.ts';
import {
  dynamoDbExport,
  firehoseKey,
  firehoseObject,
  logRecord,
  writeFiles,
} from '../test/files/aws-files.ts';
import { machine } from './machine.ts';
import { measure } from './processes.ts';

// npm run bench -- aws-files [--sizes 100000,1000000]
// Measures how time and memory grow with a DynamoDB export and with CloudWatch logs. Sizes are multiples of 10,000.
const { values } = parseArgs({ options: { sizes: { type: 'string', default: '100000,1000000' } } });
const rowsPerFile = 10_000;
const eventsPerRecord = 100;

const range = (from: number, length: number): number[] => Array.from({ length }, (_, at) => from + at);

function* exportParts(rows: number): Generator<object[]> {
  for (let from = 0; from < rows; from += rowsPerFile) {
    yield range(from, rowsPerFile).map((n) => ({
      id: { S: hash('md5', String(n)) },
      valor: { N: `${n}.25` },
      criado: { S: new Date(1.7e12 + n * 1_000).toISOString() },
      analise: { M: { score: { N: String(n % 1_000) }, motivos: { SS: ['renda', 'atraso'] } } },
    }));
  }
}

const writeLogs = async (folder: string, rows: number): Promise<void> => {
  const event = (n: number): string[] => [
    String(n).padStart(56, '0'),
    n % 4 === 0
      ? `END RequestId: ${n}`
      : `{"level":"INFO","proposta":"${hash('md5', String(n))}","valor":${n}.25}`,
  ];

  for (let from = 0; from < rows; from += rowsPerFile) {
    const records = range(0, rowsPerFile / eventsPerRecord).map((nth) =>
      logRecord(Object.fromEntries(range(from + nth * eventsPerRecord, eventsPerRecord).map(event))),
    );
    await writeFiles(folder, { [firehoseKey(from)]: firehoseObject(...records) });
  }
};

const inputs = [
  {
    command: 'load',
    format: 'dynamodb',
    write: (folder: string, rows: number) => writeFiles(folder, dynamoDbExport(exportParts(rows))),
  },
  { command: 'consolidate', format: 'cloudwatch-logs', write: writeLogs },
];

await using scratch = await mkdtempDisposable(join(tmpdir(), 'lastro-bench-'));
const home = join(scratch.path, 'home');
const postgres = await startEmbeddedPostgres({ home });
const env = { LASTRO_HOME: home, DATABASE_URL: postgres.url };
const entry = join(import.meta.dirname, '../src/entry/lastro.ts');

try {
  console.log(machine());
  for (const { command, format, write } of inputs) {
    // The first, small run prepares the database and the compile cache.
    for (const [turn, rows] of [rowsPerFile, ...values.sizes.split(',').map(Number)].entries()) {
      const folder = join(scratch.path, `${format}-${turn}`);
      await write(folder, rows);

      const args = [
        entry,
        command,
        folder,
        '--format',
        format,
        '--table',
        `bench.${command}_${turn}`,
        '--json',
      ];
      const { seconds, cpuSeconds, peakMb, stdout } = await measure(process.execPath, args, { env });
      assert.equal(JSON.parse(stdout).rows, rows);
      if (turn === 0) continue;
      console.log(
        `${format}, ${rows} rows: ${seconds.toFixed(1)} s, CPU ${cpuSeconds.toFixed(1)} s, ${peakMb.toFixed(0)} MB`,
      );
    }
  }
} finally {
  await postgres.stop();
}
