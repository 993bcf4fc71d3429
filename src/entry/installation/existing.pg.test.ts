// @module-tag slow
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readdir, realpath, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Command } from 'commander';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runInFolder } from '../../../test/services/builders/in-folder.ts';
import { isCrashSuite } from '../../../test/services/runner/times.ts';
import { parseConfig } from '../../platform/config.ts';
import { type EmbeddedPostgres, startEmbeddedPostgres } from '../../platform/postgres/embedded.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { commandPath } from '../command-line.ts';
import { openCliContext } from '../commands/context.ts';
import { loadAllCommands } from '../commands/groups.ts';
import { mayCreateDatabase } from './existing.ts';

/**
 * Commands that these tests skip, because they run indefinitely, create an installation on purpose, or need a
 * running sandbox.
 */
const notRun = /^(up|demo|api|worker|backup|database init|schema upgrade|token|sandbox .*)$/;

/** Commands whose output depends only on their input or the settings, not on stored data. */
const standalone =
  /^(config.*|completion|doctor|init|secrets new|alerts check|report kinds|(partner|pipeline|model) new|partner check|quorum (decide|explain|forecast|lint|new|replay|verify|keys list))$/;

const values: Record<string, string> = {
  cpf: '90000030325',
  cnpj: '11222333000181',
  score: '500',
  version: '1',
  group: '1',
  number: '1',
  engine: 'trino',
  hours: '1',
  match: 'name=WorkerGone',
  table: 'dados.clientes',
  'older-than': '7d',
  to: '1',
};

/**
 * Explicit arguments for the commands that would reject the placeholder arguments that these tests generate.
 */
const argumentsOf: Record<string, string[]> = {
  'access withdraw': ['area-CRD01', '--reason', 'Leaked secret'],
  sql: ['SELECT * FROM gold.envelopes'],
  'ledger history': ['1'],
  'ledger refill': ['1'],
  'ledger skip': ['1', '--reason', 'Not at the source'],
  'jobs redrive': ['delivery'],
};

const lineOf = (command: Command): string[] => {
  const path = commandPath(command);
  const valueFor = (name: string, choices?: readonly string[]): string =>
    choices?.[0] ??
    values[name === 'name' && path.startsWith('table') ? 'table' : name] ??
    'exemplo_de_texto';
  return [
    ...path.split(' '),
    ...(argumentsOf[path] ?? [
      ...command.registeredArguments.flatMap((each) =>
        each.required ? [valueFor(each.name(), each.argChoices)] : [],
      ),
      ...command.options.flatMap((each) =>
        each.mandatory ? [`--${each.name()}`, valueFor(each.name(), each.argChoices)] : [],
      ),
    ]),
  ];
};

const withSubcommands = (command: Command): Command[] => [
  ...(Reflect.get(command, '_actionHandler') ? [command] : []),
  ...command.commands.flatMap(withSubcommands),
];

let root: string;
let project: string;
let subfolder: string;
let server: EmbeddedPostgres;
let commands: Command[];

beforeAll(async () => {
  root = await realpath(await mkdtemp(join(tmpdir(), 'lastro-folders-')));
  execFileSync('chmod', ['o+x', root]);
  project = join(root, 'project');
  subfolder = join(project, 'scripts', 'deep');
  await mkdir(subfolder, { recursive: true });
  server = await startEmbeddedPostgres({ home: join(project, '.lastro'), durable: false });
  expect((await runInFolder(project, ['schema', 'upgrade'])).exitCode).toBe(0);
  const context = openCliContext(process);
  commands = (await loadAllCommands(context)).flatMap(withSubcommands);
  commands = commands.filter((command) => !notRun.test(commandPath(command)));
  await context.close();
});
afterAll(async () => {
  await server.stop();
  await rm(root, { recursive: true, force: true });
});

const emptyFolder = (): Promise<string> => mkdtemp(join(root, 'empty-'));

describe('commands in an empty folder', () => {
  it('without an installation, no command that needs stored data succeeds or creates a database', async () => {
    const wrong: string[] = [];
    let refused = 0;
    for (const command of commands) {
      const path = commandPath(command);
      if (mayCreateDatabase(command, parseConfig({})) || path === 'doctor') continue;
      const folder = await emptyFolder();
      const { exitCode, stderr } = await runInFolder(folder, lineOf(command));
      if (stderr.includes(`no installation in ${folder}/.lastro`)) refused++;
      const created = ['postgres', 'store'].some((name) => existsSync(join(folder, '.lastro', name)));
      if (created || (exitCode === 0 && !standalone.test(path))) wrong.push(path);
    }
    expect(wrong).toEqual([]);
    expect(refused).toBeGreaterThan(70);
  });

  it('a command refuses a DATABASE_URL that has no Lastro tables, and creates none', async () => {
    const url = server.url.replace(/lastro$/, 'postgres');
    const { exitCode, stderr } = await runInFolder(await emptyFolder(), ['audit', 'verify'], {
      DATABASE_URL: url,
    });
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining('which has no Lastro tables')]);
    const pool = openPool({ url });
    const { rowCount } = await pool.query(`SELECT FROM pg_tables WHERE schemaname = 'public'`);
    await pool.end();
    expect(rowCount).toBe(0);
  });

  it("Lastro adds a .gitignore to a LASTRO_HOME that holds only keys, but not to one that also holds the user's files", async () => {
    const folder = await emptyFolder();
    execFileSync('git', ['init', '-q'], { cwd: folder });
    await runInFolder(folder, ['quorum', 'keys', 'list']);
    expect(await readdir(join(folder, '.lastro'))).toContain('signing-keys.json');
    expect(execFileSync('git', ['status', '--short', '-uall'], { cwd: folder, encoding: 'utf8' })).toBe('');
    await runInFolder(folder, ['quorum', 'keys', 'list'], { LASTRO_HOME: folder });
    expect(await readdir(folder)).not.toContain('.gitignore');
  });
});

describe('commands in a subfolder of an installation', () => {
  it("`lastro status` in a subfolder finds the parent folder's installation, skipping a nearer .lastro folder that holds only temporary files", async () => {
    await mkdir(join(project, 'scripts', '.lastro', 'tmp'), { recursive: true });
    const { stdout, stderr } = await runInFolder(subfolder, ['status', '--json'], { LASTRO_PROT: '9000' });
    expect(JSON.parse(stdout)).toMatchObject({
      home: join(project, '.lastro'),
      database: { embedded: true, state: 'running' },
      up: null,
    });
    expect(stderr).toContain('did you mean LASTRO_PORT?');
    expect(await readdir(join(project, '.lastro'))).toContain('.gitignore');
  });

  it("commands run in a subfolder use the parent folder's installation", async () => {
    const wrong: string[] = [];
    const sample = commands.filter((command) =>
      /^(access .*|audit verify|sql|.* list)$/.test(commandPath(command)),
    );
    for (const command of isCrashSuite ? commands : sample) {
      const path = commandPath(command);
      // Skip commands that start other programs or call public APIs. They find the installation in the same
      // way as the rest.
      if (/^(doctor|drill|backup base|pipeline (run|backfill))$/.test(path)) continue;
      const { stderr } = await runInFolder(subfolder, lineOf(command));
      if (existsSync(join(subfolder, '.lastro')) || /no installation|first start/.test(stderr))
        wrong.push(path);
    }
    expect(wrong).toEqual([]);
    expect((await runInFolder(project, ['access', 'list'])).stdout).toContain('area-CRD01');
  });

  it('`lastro down` reports that PostgreSQL is still running if another process uses it', async () => {
    const { exitCode, stdout } = await runInFolder(subfolder, ['down', '--json']);
    expect([exitCode, JSON.parse(stdout)]).toMatchObject([1, { stopped: [], running: ['PostgreSQL'] }]);
  });
});

it('keys from `secrets new --shell` work after a shell evaluates them; without --shell, the error says that a shell removed characters', async () => {
  const listKeys = async (...flags: string[]) => {
    const { stdout } = await runInFolder(root, ['secrets', 'new', ...flags]);
    const keys = execFileSync('sh', ['-c', `${stdout}\nprintf %s "$CERTIFICATE_KEYS"`], { encoding: 'utf8' });
    return runInFolder(root, ['quorum', 'keys', 'list'], { CERTIFICATE_KEYS: keys });
  };
  expect((await listKeys('--shell')).exitCode).toBe(0);
  expect((await listKeys()).stderr).toContain('removed by a shell');
});
