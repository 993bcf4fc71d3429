import { globSync } from 'node:fs';
import { copyFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import { processesNaming } from '../services/servers/lastro-process.ts';
import { installed, launcher, run, start, tarball } from './install.ts';

const tsc = join(import.meta.dirname, '../../node_modules/.bin/tsc');
const ports = { LASTRO_PORT: '0', LASTRO_SANDBOX_PORT: '0' };

let folder: string;
beforeAll(async () => {
  folder = await installed();
});

describe('the tarball', () => {
  it('the tarball contains compiled code, types, the portal, migrations and examples, but no tests or sources', async () => {
    const files = (await run(folder, ['tar', 'tzf', await tarball()]))
      .split('\n')
      .map((path) => path.slice('package/'.length));
    const entryPoints = Object.values(manifest.exports).flatMap(({ types, default: code }) =>
      code ? [types.slice(2), code.slice(2)] : [],
    );
    expect(files).toEqual(
      expect.arrayContaining([
        ...entryPoints,
        'dist/portal/dist/index.html',
        'dist/migrations/0001_orders.sql',
        'examples/models/giro-pj.ts',
      ]),
    );
    expect(files.filter((path) => /^(src|test|bench)\/|\.test\.[jt]s$/.test(path))).toEqual([]);
  });

  it('lists the bundled libraries, and leaves out those that users must be able to patch', async () => {
    const licenses = await run(folder, ['tar', 'xzOf', await tarball(), 'package/dist/LICENSES.txt']);

    expect(licenses).toMatch(/^zod \d/m);
    expect(licenses).not.toMatch(/^(jose|pg|fastify|undici) \d/m);
  });
});

describe("the command on the machine's Node", () => {
  it("the installed `lastro` launcher prints the package version, and passes on the command's exit code", async () => {
    expect((await run(folder, [launcher(folder), '--version'])).trim()).toBe(manifest.version);
    await expect(run(folder, [launcher(folder), 'no-such-command'])).rejects.toMatchObject({ code: 2 });
  });

  it('the installed `lastro` command loads every command group', async () => {
    // Generating the completion script loads every command group.
    const script = await run(folder, [launcher(folder), 'completion', 'bash']);
    for (const path of ['sandbox cases', 'migrate assess', 'model train'])
      expect(script).toContain(`'lastro ${path}'`);
  });

  it('the installed `lastro` command scaffolds and lists a pipeline that imports the lastro package', async () => {
    const env = {
      LASTRO_HOME: join(folder, 'scaffold-home'),
      LASTRO_PIPELINES: join(folder, '../own-pipelines'),
    };
    await run(folder, [launcher(folder), 'pipeline', 'new', 'rates'], env);
    expect(await readFile(join(env.LASTRO_PIPELINES, 'rates.ts'), 'utf8')).toContain("from 'lastro'");
    expect(await run(folder, [launcher(folder), 'pipeline', 'list', '--json'], env)).toContain('"rates"');
  });

  it('stops Lastro when the launcher is killed', async () => {
    const home = join(folder, 'killed-home');
    const up = await start(folder, [launcher(folder), 'up'], { ...ports, LASTRO_HOME: home });
    up.child.kill('SIGKILL');
    await up.closed;
    await expect(fetch(`${up.api}/livez`)).rejects.toThrow();
    // The next `lastro up` reuses the database server that was left running, and stops it on a clean
    // shutdown.
    const again = await start(folder, [launcher(folder), 'up'], { ...ports, LASTRO_HOME: home });
    expect(await again.stop()).toBe(0);
    await expect.poll(() => processesNaming(home), { timeout: 30_000 }).toEqual([]);
  });
});

describe('a TypeScript program that imports the entry points', () => {
  let up: Awaited<ReturnType<typeof start>>;
  let args: string[];
  beforeAll(async () => {
    await copyFile(join(import.meta.dirname, 'program.mts'), join(folder, 'program.mts'));
    await run(folder, [
      tsc,
      '--strict',
      '--module',
      'nodenext',
      '--target',
      'es2022',
      '--types',
      'node',
      'program.mts',
    ]);
    up = await start(folder, [launcher(folder), 'up'], {
      ...ports,
      LASTRO_HOME: join(folder, 'program-home'),
    });
    const token = await run(
      folder,
      [launcher(folder), 'token', '--area', 'CRD01', '--scope', 'orders:write orders:read'],
      {
        LASTRO_HOME: up.home,
        LASTRO_SANDBOX_PORT: new URL(up.sandbox).port,
      },
    );
    args = ['program.mjs', up.api, token.trim(), 'node_modules/lastro/examples/quorum/case.json'];
  });
  afterAll(() => up?.stop());

  const expected = {
    verdict: 'quorum',
    explanation: expect.stringContaining('QUORUM'),
    outlook: expect.any(String),
    lintErrors: 0,
    order: 'quorum',
    certificate: true,
    withoutPath: true,
    missing: 'not-found',
    unsigned: true,
  };

  it("a program that imports lastro/quorum and lastro/client runs on the machine's Node", async () => {
    expect(JSON.parse(await run(folder, ['node', ...args]))).toMatchObject(expected);
  });

  it('the pipeline that `pipeline new` generates runs without edits', async () => {
    const env = {
      LASTRO_HOME: up.home,
      LASTRO_SANDBOX_PORT: new URL(up.sandbox).port,
      LASTRO_PIPELINES: join(folder, 'pipelines'),
    };
    const lastro = (...words) => run(folder, [launcher(folder), ...words], env);
    await lastro('pipeline', 'new', 'cambio');
    await lastro('pipeline', 'run', 'cambio');
    const [{ dias }] = JSON.parse(
      await lastro(
        'sql',
        "SELECT dias::INT AS dias FROM gold.cambio_mensal WHERE mes = DATE '2024-02-01'",
        '--json',
      ),
    );
    expect(dias).toBe(29);
  });

  it('the installed package serves the API reference page and its bundled script', async () => {
    const page = await fetch(up.docs);
    const [, script] = /<script src="([^"]+)"/.exec(await page.text());
    const response = await fetch(new URL(script, page.url));
    expect([response.status, (await response.text()).length > 1e6]).toEqual([200, true]);
  });

  it('a program that imports all three entry points runs on the Node binary installed with the package', async () => {
    const [node] = globSync('node_modules/node-*/bin/node', { cwd: folder });
    const output = await run(folder, [join(folder, node), ...args]);
    expect(JSON.parse(output)).toEqual({ ...expected, pipeline: 'rates' });
  });
});
