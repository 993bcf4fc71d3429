// @module-tag slow
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type CommandRun, runCommand } from '../../../test/services/builders/command-line.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { register } from '../cli.ts';
import type { PipelinePlan } from '../plan.ts';

let database: TestDatabase;
let home: string;
let server: Server;

const call = (...args: string[]): Promise<CommandRun> =>
  runCommand(register, ['pipeline', ...args], {
    pool: database.pool,
    env: {
      LASTRO_HOME: home,
      LASTRO_PIPELINES: join(home, 'pipelines'),
      RATES_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    },
  });

const preview = async (...args: string[]): Promise<PipelinePlan | undefined> =>
  (JSON.parse((await call('run', 'rates', '--dry-run', '--json', ...args)).stdout) as PipelinePlan[])[0];

/** Modules are cached by path, so the edited file gets a new name. */
const edit = async (from: string, to: string): Promise<void> => {
  const folder = join(home, 'pipelines');
  const [name = ''] = await readdir(folder);
  const text = await readFile(join(folder, name), 'utf8');
  expect(text).toContain(from);
  await rm(join(folder, name));
  await writeFile(join(folder, `x${name}`), text.replace(from, to));
};

beforeAll(async () => {
  database = await testDatabase();
  home = await mkdtemp(join(tmpdir(), 'lastro-dry-run-'));
  server = createServer((request, response) => {
    const { searchParams } = new URL(request.url ?? '', 'http://x');
    const item = { date: searchParams.get('from'), currency: 'USD', rate: '5.10' };
    response.writeHead(200, { 'content-type': 'application/json' });
    response.end(JSON.stringify({ items: searchParams.get('page') === '1' ? [item] : [] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  await call('new', 'rates');
  await edit("from: '2024-01-01'", "from: '2024-01-01', catchUpSpan: 100, requestSpan: 200");
  await call('run', 'rates', '--limit', '1', '--layer', 'silver');
});

afterAll(async () => {
  server.close();
  await database.drop();
  await rm(home, { recursive: true, force: true });
});

describe('pipeline run --dry-run', () => {
  it('a dry run with --limit previews only that many windows', async () => {
    const all = await preview();
    expect(all?.windows.length).toBeGreaterThan(2);
    expect(await preview('--limit', '2')).toMatchObject({
      windows: all?.windows.slice(0, 2),
      calls: 2,
      expectedPages: 4,
    });
  });

  it('a dry run with --rebuild lists the windows that would be rebuilt', async () => {
    expect((await preview())?.rebuild).toEqual([]);
    expect((await preview('--rebuild'))?.rebuild).toMatchObject([
      { cadence: 'daily', from: expect.stringContaining('2024-01-01') },
    ]);
    const { stdout } = await call('run', 'rates', '--dry-run', '--rebuild');
    expect(stdout).toContain('--rebuild: 1 window from');
    expect(stdout).not.toContain('model changed');
  });

  it('a dry run limited to the gold layer lists no windows to fetch and nothing to rebuild, even with --rebuild', async () => {
    expect(await preview('--layer', 'gold', '--rebuild')).toMatchObject({
      windows: [],
      calls: 0,
      expectedPages: 0,
      cost: 0,
      rebuild: [],
    });
    const { stdout } = await call('run', 'rates', '--dry-run', '--layer', 'gold');
    expect(stdout).toContain('stale gold tables will be refreshed');
  });

  it('previews only the changes of the layer selected with --layer', async () => {
    await call('run', 'rates', '--layer', 'gold');
    await edit('avg(taxa)', 'avg(taxa * 2)');
    const gold = { goldChanged: ['rates_mensal'], changes: [{ table: 'gold.rates_mensal' }] };
    expect(await preview('--layer', 'gold')).toMatchObject(gold);
    expect(await preview('--layer', 'silver')).toMatchObject({ goldChanged: [], changes: [] });

    await edit("dia: { type: 'date',", "extra: { type: 'string', from: 'currency' },\n dia: { type: 'date',");
    expect((await preview('--layer', 'silver'))?.changes).toMatchObject([{ table: 'silver.rates' }]);
    expect(await preview('--layer', 'gold')).toMatchObject({ rebuild: [], changes: [] });
  });

  it('rejects an unknown layer, as a real run does', async () => {
    await expect(preview('--layer', 'bronze')).rejects.toThrow('--layer: expected silver, gold or checks');
  });
});
