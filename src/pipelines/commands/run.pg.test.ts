import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { listRuns } from '../../platform/jobs/runs.ts';
import { register } from '../cli.ts';

// Exercises every command on a user's pipeline file, created with `pipeline new`, against a local test API.

let database: TestDatabase;
let home: string;
let server: Server;
let rates: Record<string, string> = { '2024-01-01': '5.10', '2024-01-02': '5.20' };
const calls: string[] = [];

beforeAll(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-pipeline-commands-'));
  server = createServer((request, response) => {
    calls.push(request.url ?? '');
    const { searchParams } = new URL(request.url ?? '', 'http://x');
    const [from, to] = [searchParams.get('from') ?? '', searchParams.get('to') ?? ''];
    const items = Object.entries(rates)
      .filter(([day]) => day >= from && day <= to)
      .map(([date, rate]) => ({ date, currency: 'USD', rate }));
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ items: searchParams.get('page') === '1' ? items : [] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
});

afterAll(async () => {
  server.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

const folder = (): string => join(home, 'pipelines');

const call = async (...args: string[]) => {
  const env = {
    LASTRO_HOME: home,
    LASTRO_PIPELINES: folder(),
    RATES_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  };
  return runCommand(register, ['pipeline', ...args], { pool: database.pool, env });
};

const json = async <T>(...args: string[]): Promise<T> =>
  JSON.parse((await call(...args, '--json')).stdout) as T;

const file = async (): Promise<string> => join(folder(), (await readdir(folder()))[0] ?? '');

/** Counts edits of the user's file. Modules are cached by path, so each edit gives the file a new name. */
let version = 0;
const edit = async (from: string, to: string): Promise<void> => {
  const path = await file();
  const text = await readFile(path, 'utf8');
  expect(text).toContain(from);
  await rm(path);
  await writeFile(join(folder(), `rates-${++version}.ts`), text.replace(from, to));
};

type RunResult = {
  windows: { runId: string; state: string; report: Record<string, unknown> }[];
  gold: unknown[];
}[];

describe('lastro pipeline', () => {
  it("pipeline new generates a file in the user's folder that can be listed, planned and run without changing Lastro's source code", async () => {
    await call('new', 'rates', '--folder', folder());
    await edit("from: '2024-01-01'", "from: '2024-01-01', catchUpSpan: 20000, requestSpan: 20000");
    const listed = await json<{ name: string; own: boolean }[]>('list');
    expect(listed.find(({ name }) => name === 'rates')).toMatchObject({ own: true });

    const [plan] = await json<{ calls: number; windows: unknown[] }[]>('plan', 'rates');
    expect(plan).toMatchObject({ calls: 1, windows: [{ cadence: 'daily', reason: 'due' }] });
    expect(calls).toEqual([]);
    expect((await call('run', 'rates', '--dry-run')).stdout).toContain('1 call,');

    const [run] = await json<RunResult>('run', 'rates');
    expect(run).toMatchObject({
      windows: [{ state: 'done', report: { added: 2, quarantined: 0 } }],
      gold: [{ gold: 'rates_mensal', state: 'done', rows: 1 }],
    });
  });

  it('shows a quarantined row with its response, and replays it once after the contract is fixed', async () => {
    rates = { ...rates, '2024-01-03': '5.1234567' };
    await edit('budget: { share: 0.05 }', 'budget: { rows: 10 }');
    await json('backfill', 'rates', '--from', '2024-01-01', '--to', '2024-02-01');
    const [bad, ...more] = await json<Record<string, string>[]>('quarantine', 'rates');
    expect(more).toEqual([]);
    expect(bad).toMatchObject({
      coluna: 'taxa',
      motivo: 'tipo',
      registro: '{"date":"2024-01-03","currency":"USD","rate":"5.1234567"}',
    });
    const shown = JSON.parse((await call('quarantine', 'rates', '--show', bad?.['id'] ?? '')).stdout) as {
      body: string;
    };
    expect(shown.body).toContain('5.1234567');
    // Simulate compaction moving the bronze row to another file.
    await database.pool.query(`UPDATE pipeline_captures SET file = 'file:///gone' WHERE file IS NOT NULL`);
    expect((await call('quarantine', 'rates', '--show', bad?.['id'] ?? '')).stdout).toContain('5.1234567');

    // Iceberg cannot widen a decimal's scale, so the fix needs a new column, as the error message advises.
    await edit(
      "taxa: { type: 'decimal(18,6)', from: 'rate', required: true }",
      "taxa: { type: 'decimal(18,6)' },\n        taxa_exata: { type: 'decimal(20,8)', from: 'rate', required: true }",
    );
    await edit("{ kind: 'range', column: 'taxa'", "{ kind: 'range', column: 'taxa_exata'");
    await edit('avg(taxa)', 'avg(taxa_exata)');
    const [plan] = await json<
      { rebuild: unknown[]; changes: { table: string; difference: { added: number; changed: number } }[] }[]
    >('plan', 'rates');
    expect(plan?.rebuild.length).toBeGreaterThan(0);
    expect(plan?.changes).toMatchObject([
      { table: 'silver.rates', difference: { added: 1, changed: 2, removed: 0 } },
      { table: 'gold.rates_mensal', difference: { changed: 1 } },
    ]);
    expect(await json('quarantine', 'rates', '--replay')).toMatchObject({ replayed: 1, left: 0 });
    expect(await json('quarantine', 'rates', '--replay')).toMatchObject({ replayed: 0, left: 0 });
    expect(await json('diff', 'rates', '--gold', 'rates_mensal')).toMatchObject({
      difference: { changed: 1 },
    });
  });

  it('rolls back silver and its watermark, reports the undone windows as missing, and reloads them with --refill', async () => {
    const [status] = await json<{ lastRuns: { runId: string }[] }[]>('status', 'rates');
    const runs = await listRuns(database.pool, { kinds: ['pipeline'], subject: 'rates' });
    const first = runs.findLast(({ source }) => source === 'daily')?.runId;
    expect(status?.lastRuns.length).toBeGreaterThan(2);
    const back = await json<{ windows: unknown[]; gold: unknown[] }>(
      'rollback',
      'rates',
      '--before',
      String(first),
    );
    expect(back.windows).toHaveLength(1);
    await expect(call('status', 'rates', '--check')).rejects.toThrow('check failed for rates');
    const [holes] = await json<{ cadences: { doneTo: null; holes: { reason: string }[] }[] }[]>(
      'status',
      'rates',
    );
    expect(holes?.cadences).toMatchObject([
      { doneTo: null, holes: [{ reason: 'rolled back to the beginning' }] },
    ]);

    expect(await json<RunResult>('run', 'rates')).toMatchObject([{ windows: [] }]);
    expect(await json<RunResult>('run', 'rates', '--refill')).toMatchObject([
      { windows: [{ state: 'done', report: { added: 3 } }] },
    ]);
    expect((await call('status', 'rates')).stdout).toContain('0 holes');
  });

  it('shows the lineage of a gold table as text and as OpenLineage events', async () => {
    expect((await call('lineage', 'gold.rates_mensal')).stdout).toContain('silver.rates');
    const lines = (await call('lineage', 'rates', '--openlineage')).stdout.trim().split('\n');
    expect(lines.map((line) => (JSON.parse(line) as { job: { name: string } }).job.name)).toContain(
      'rates.gold.rates_mensal',
    );
  });

  it('reports and skips a broken pipeline file, and fails only the commands that need it', async () => {
    const broken = {
      'types.ts': 'export default ({ definePipeline }) => definePipeline({ name: 3',
      'nothing.ts': 'export default 5;',
      'twice.ts': await readFile(await file(), 'utf8'),
      'sql.ts': (await readFile(await file(), 'utf8'))
        .replaceAll("name: 'rates'", "name: 'sql'")
        .replaceAll('rates_mensal', 'sql_mensal')
        .replaceAll('silver.rates', 'silver.sql')
        .replace('SELECT', 'SELEKT'),
    };
    await Promise.all(Object.entries(broken).map(([name, text]) => writeFile(join(folder(), name), text)));
    const listed = await json<{ name?: string; file: string; error?: string }[]>('list');
    const told = listed
      .filter(({ error }) => error !== undefined)
      .map(({ file: path }) => path.split('/').at(-1));
    expect(told).toEqual(['nothing.ts', 'twice.ts', 'types.ts']);
    expect(listed.find(({ file: path }) => path.endsWith('twice.ts'))?.error).toContain('declared twice');
    expect((await call('list')).stdout).toContain('nothing.ts was skipped: expected the default export');

    const { stdout, stderr } = await call('status', 'rates');
    expect(stdout).toContain('0 holes');
    expect(stderr).toContain('types.ts was skipped');
    rates = { ...rates, '2024-02-01': '5.00' };
    // Unparsable SQL fails only its own pipeline.
    expect(
      await json<RunResult>('backfill', 'rates', '--from', '2024-02-01', '--to', '2024-02-02'),
    ).toMatchObject({
      windows: [{ state: 'done', report: { added: 1 } }],
    });
    await expect(call('run', 'sql')).rejects.toThrow('gold.sql_mensal');
    await expect(call('run', 'nothing')).rejects.toThrow('expected the default export');
    await expect(call('status', '--check')).rejects.toThrow('nothing.ts');

    // A fixed file is loaded even by a process that saw it broken.
    const mended = broken['sql.ts']
      .replace('SELEKT', 'SELECT')
      .replaceAll("name: 'sql'", "name: 'nothing'")
      .replaceAll('silver.sql', 'silver.nothing')
      .replaceAll('sql_mensal', 'nothing_mensal');
    await writeFile(join(folder(), 'nothing.ts'), mended);
    expect((await json<{ name?: string }[]>('list')).map(({ name }) => name)).toContain('nothing');
    await Promise.all(Object.keys(broken).map((name) => rm(join(folder(), name))));
  });

  it('a backfill and its dry run report the days of the lookback', async () => {
    for (const flags of [['--dry-run'], []]) {
      const { stdout } = await call(
        'backfill',
        'rates',
        '--from',
        '2024-01-10',
        '--to',
        '2024-01-11',
        ...flags,
      );

      expect(stdout).toMatch(/including the lookback \[2024-01-07T\S+, 2024-01-10T/);
    }
  });

  it('backfills an incremental source from a date to the present, and leaves no hole', async () => {
    await call('new', 'since', '--folder', folder());
    const path = join(folder(), 'since.ts');
    const text = (await readFile(path, 'utf8'))
      .replace('SINCE_URL', 'RATES_URL')
      .replace('{from:date}&to={last:date}', '{since}&to=9999')
      .replace("records: 'items',", "records: 'items', incremental: { field: 'date', overlapSeconds: 0 },");
    await writeFile(path, text);
    rates = { '2023-06-02': '4.90', '2024-01-02': '5.20' };
    await call('run', 'since');

    expect((await call('backfill', 'since', '--from', '2023-06-01')).stdout).toContain('2 records → 1 new');
    await call('backfill', 'since', '--from', '2023-06-01', '--to', '2023-06-02');
    expect((await call('status', 'since')).stdout).toContain(' 0 holes');
    await rm(path);
  });

  it('status lists an unused built-in pipeline only as JSON, and does not check it', async () => {
    const { pool, drop } = await testDatabase();
    onTestFinished(drop);
    const sandboxDefaults = Object.fromEntries(
      ['BCB_SGS_URL', 'BCB_PTAX_URL', 'IBGE_URL', 'BRASILAPI_URL'].map((name) => [
        name,
        'http://127.0.0.1:8081/apis/x',
      ]),
    );
    const env = { ...sandboxDefaults, LASTRO_HOME: home, LASTRO_SANDBOX_PIPELINES: 'false' };
    const status = async (...flags: string[]): Promise<string> =>
      (await runCommand(register, ['pipeline', 'status', '--check', ...flags], { pool, env })).stdout;

    expect(await status()).not.toContain('feriados_uf');
    expect(JSON.parse(await status('--json'))).toContainEqual(
      expect.objectContaining({ pipeline: 'feriados_uf', unused: true }),
    );
  });

  it('status names the backfill that loads a range which was never planned', async () => {
    await call('backfill', 'rates', '--from', '2023-06-01', '--to', '2023-06-02');
    const [, command = ''] =
      /lastro pipeline (backfill .*)/.exec((await call('status', 'rates')).stdout) ?? [];

    await call(...command.split(' '));
    expect((await call('status', 'rates')).stdout).not.toContain('never planned');
  });

  it('a full list that loses most of its rows loads only with the option that its error names', async () => {
    await writeFile(
      join(folder(), 'todas.mjs'),
      `export default ({ definePipeline }) => definePipeline({
        name: 'todas', about: 'All rates', windows: { full: true, every: 'day' },
        source: { kind: 'http', base: { env: 'RATES_URL', default: 'http://127.0.0.1:9' }, path: '/?from=2000&to=2100&page=1', records: 'items' },
        silver: { columns: { date: { type: 'date' } }, key: ['date'] },
      });`,
    );
    rates = { '2024-01-01': '1', '2024-01-02': '2', '2024-01-03': '3' };
    await call('run', 'todas');
    rates = { '2024-01-01': '1' };

    await expect(call('run', 'todas', '--refill')).rejects.toThrow('--max-shrink 100%');
    await expect(call('run', 'todas')).rejects.toThrow('--max-shrink 100%');
    expect((await call('run', 'todas', '--refill', '--max-shrink', '100%')).stdout).toContain('2 removed');
  });

  it('explains the expected arguments on invalid usage', async () => {
    await expect(call('run')).rejects.toThrow('--all');
    await expect(call('run', 'nope')).rejects.toThrow('unknown pipeline "nope"');
    await expect(call('new', 'Bad-Name')).rejects.toThrow('lower-case');
    await expect(call('rollback', 'rates')).rejects.toThrow('--to RUN or --before RUN');
    await expect(call('backfill', 'rates', '--from', 'x', '--to', '2024-01-01')).rejects.toThrow('--from');
  });
});
