import assert from 'node:assert/strict';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startOrdersTable } from '../../sandbox/orders-table.ts';
import { commandGroups } from '../../src/entry/commands/groups.ts';
import { register as load } from '../../src/load/cli.ts';
import type { RegisterCommands } from '../../src/platform/cli/context.ts';
import { allRows, openDuckDb, quoteText } from '../../src/platform/duckdb/session.ts';
import type { SubjectReport } from '../../src/privacy/access/answer.ts';
import { register as eraseCommand } from '../../src/privacy/cli.ts';
import type { Leftovers } from '../../src/privacy/leftovers.ts';
import { asDelivery } from '../files/delivery.ts';
import { type CommandRun, runCommand } from '../services/builders/command-line.ts';
import { eventually } from '../services/builders/desk.ts';
import { type MandatesDesk, openMandatesDesk } from '../services/builders/mandates.ts';

export const [gaspar, osvaldo] = ['93000455558', '93000566627'];
export const cnpj = '71000001000184';
export const dotted = (cpf: string): string => cpf.replace(/(...)(...)(...)(..)/, '$1.$2.$3-$4');

type Answer = Leftovers & {
  desk: { erased: string[]; kept: { orderId: string }[] };
  lake: { erased: { table: string }[]; remaining: { table: string }[] };
  database: { table: string; column: string }[];
  exitCode: number;
};

/**
 * Returns the storage locations in which, according to an erasure's report, personal data remains or has yet
 * to expire.
 */
export const listed = ({ remaining, expiring }: Leftovers): string[] =>
  [...new Set([...remaining, ...expiring].map(({ place }) => place))].sort();

/**
 * Returns every database column, lake table and store folder that contains one of `words`. It scans
 * everything, rather than relying on Lastro's own list of where personal data is stored.
 */
const placesWith = async (desk: MandatesDesk, words: readonly string[]): Promise<string[]> => {
  // The queue of changed mandates holds their CPFs until the worker's next round.
  await eventually(
    'the worker to follow the changed mandates',
    async () => (await desk.db.query('SELECT FROM mudancas_a_propagar')).rowCount === 0 || undefined,
  );

  const has = (text: string): boolean => words.some((word) => text.includes(word));
  const found = new Set<string>();
  const { rows: tables } = await desk.db.query<{ name: string }>(
    `SELECT oid::regclass::text AS name FROM pg_class WHERE relkind = 'r' AND relnamespace::regnamespace::text !~ '^(pg_|information)'`,
  );
  for (const { name } of tables)
    for (const row of (await desk.db.query(`SELECT * FROM ${name}`)).rows)
      for (const [column, value] of Object.entries(row))
        if (has(Buffer.isBuffer(value) ? value.toString() : JSON.stringify(value)))
          found.add(`database ${name}.${column}`);
  await using duck = await openDuckDb({ threads: 1 });
  for await (const { key } of desk.parts.store.store.list('')) {
    const path = join(desk.home, 'store', key);
    const text = key.endsWith('.parquet')
      ? JSON.stringify(
          await allRows(duck.connection, `SELECT COLUMNS(*)::VARCHAR FROM read_parquet(${quoteText(path)})`),
        )
      : await readFile(path, 'latin1');
    const [, namespace, table] = /^warehouse\/([^/]+)\/([^/]+)-[0-9a-f]{8}\//.exec(key) ?? [];
    if (has(text))
      found.add(table ? `lake ${namespace}.${table}` : `store ${key.slice(0, key.lastIndexOf('/') + 1)}`);
  }
  return [...found].sort();
};

const policies = {
  purposes: {},
  tables: {
    'app.eventos': { about: '', personal: { document: { shown: 'hidden', erase: 'delete', field: 'cpf' } } },
    'bronze.avais': {
      about: '',
      personal: { documento: { erase: 'delete', field: 'documento.titular.cpf' } },
    },
    'bronze.avisos': { about: '', personal: { documento: { erase: 'delete' } } },
    '*': { about: '' },
  },
};

/** Opens a desk with the commands that erase a person's data, report it and search for it. */
export const openErasureDesk = async (settings: Record<string, string> = {}) => {
  const desk = await openMandatesDesk(settings);
  // Unschedule the jobs that copy personal data. Otherwise, the locations that hold it would depend on when
  // the jobs last ran.
  for (const queue of ['lake-export', 'mandate-work-list']) await desk.parts.jobs.unschedule(queue, '');
  const dynamo = await startOrdersTable();
  const file = async (name: string, content: string | Buffer): Promise<string> => {
    await writeFile(join(desk.home, name), content);
    return join(desk.home, name);
  };

  const env = {
    DATABASE_URL: desk.databaseUrl,
    LASTRO_HOME: desk.home,
    LAKE_POLICIES: await file('policies.json', JSON.stringify(policies)),
    LASTRO_MODELS: join(desk.home, 'models'),
    AWS_ENDPOINT_URL_DYNAMODB: dynamo.url,
  };
  const run = async (commands: RegisterCommands, ...args: string[]): Promise<string> =>
    (await runCommand(commands, args, { pool: desk.db, env })).stdout;
  return {
    ...desk,
    run,
    /** Runs any command, and returns its output. */
    lastro: async (name: string, ...args: string[]): Promise<string> => {
      const { register } = await (commandGroups[name] ?? assert.fail(`no command ${name}`)).load();
      return run(register, name, ...args);
    },
    /** Runs any command, and returns its output, notices and exit code. */
    attempt: async (args: string[], more: NodeJS.ProcessEnv = {}): Promise<CommandRun> => {
      const { register } = await (
        commandGroups[args[0] ?? ''] ?? assert.fail(`no command ${args[0]}`)
      ).load();
      return runCommand(register, args, { pool: desk.db, env: { ...env, ...more } });
    },
    runCommand: (commands: RegisterCommands, ...args: string[]) =>
      runCommand(commands, args, { pool: desk.db, env }),
    file,
    dynamo,
    placesWith: (words: readonly string[]) => placesWith(desk, words),
    erase: async (cpf: string, ...flags: string[]): Promise<Answer> => {
      const args = ['erase', cpf, '--reference', 'LGPD-1', '--json', ...flags];
      const { stdout, exitCode } = await runCommand(eraseCommand, args, { pool: desk.db, env });
      return { ...JSON.parse(stdout), exitCode };
    },
    subjectReport: async (document: string): Promise<SubjectReport> => {
      const as = await desk.token('*', 'admin');
      const body = { document, purpose: 'Pedido do titular 4711' };
      return (await desk.call<SubjectReport>('POST', '/v1/reports/subject', { as, body })).body;
    },
    silence: (id: string, match: object, reason: string) =>
      desk.db.query(
        `INSERT INTO alert_silences (silence_id, match, reason, silenced_by, starts_at, ends_at) VALUES ($1, $2, $3, 'operator', now(), now())`,
        [id, JSON.stringify(match), reason],
      ),
    loadCsv: async (
      table: string,
      text: string,
      ...flags: string[]
    ): Promise<{ runId: string; notices: string[] }> =>
      JSON.parse(
        await run(
          load,
          'load',
          await file('input.csv', text),
          '--table',
          table,
          '--json',
          ...asDelivery(flags),
        ),
      ),
    close: async (): Promise<void> => {
      await dynamo.close();
      await desk.close();
    },
  };
};

export type ErasureDesk = Awaited<ReturnType<typeof openErasureDesk>>;
