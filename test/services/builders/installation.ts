/** An installation with a configuration folder, for tests that compare an edited lake with a fresh one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { configuredPolicies, openConfiguredLake } from '../../../src/lake/lake.ts';
import { governedTables } from '../../../src/lake/policies/decide.ts';
import { describeTable } from '../../../src/lake/table-description.ts';
import { withOpened } from '../../../src/platform/cli/context.ts';
import { parseConfig } from '../../../src/platform/config.ts';
import { testDatabase } from '../servers/postgres.ts';
import { openLakeProject } from './lake-project.ts';

export type Files = Readonly<Record<string, string>>;

/** What must be equal in an edited and a fresh installation. */
export type TableState = {
  readonly rows: readonly string[];
  readonly columns: readonly string[];
  readonly partitionBy: readonly string[];
  readonly sortBy: readonly string[];
  readonly about: string | undefined;
  readonly owner: string | undefined;
  readonly readers: unknown;
  readonly masks: unknown;
};

/** The tables and columns that record how and when data arrived. */
const historyTable = /^(bronze|mudancas)\.|_(historico|quarentena|quarantine)$/;
const historyColumns = [
  'valido_desde',
  'captura_id',
  'posicao',
  'hash_linha',
  'source',
  'ingested_at',
  'run_id',
];

const program = join(import.meta.dirname, '../../../src/entry/lastro.ts');

export type Pass = {
  readonly isFailed: boolean;
  readonly notices: readonly string[];
  /** The errors of the failed runs. */
  readonly errors: readonly string[];
};

export const openInstallation = async (files: Files) => {
  const database = await testDatabase();
  const { pool } = database;
  const env = {
    DATABASE_URL: database.url,
    PERSON_ID_KEY: 'ab'.repeat(32),
    LASTRO_SANDBOX_PIPELINES: 'false',
  };
  const project = await openLakeProject({}, { pool, env });
  await project.write(files);
  const config = parseConfig(project.settings);

  const rowsOf = async (table: string, columns: readonly string[]): Promise<string[]> => {
    const select = `SELECT ${columns.filter((name) => !historyColumns.includes(name)).join(', ')} FROM ${table}`;
    const rows: object[] = JSON.parse((await project.lastro('sql', '--json', select)).stdout);
    return rows.map((row) => JSON.stringify(row)).sort();
  };

  return {
    ...project,
    pool,
    /** Runs `worker --once` in a process of its own. */
    pass: async (): Promise<Pass> => {
      const args = [program, 'worker', '--role', 'data', '--once', '--json'];
      const child = spawn(process.execPath, args, {
        env: { ...process.env, ...project.settings },
        stdio: ['ignore', 'pipe', 'ignore'],
      });
      const [stdout] = await Promise.all([text(child.stdout), once(child, 'close')]);

      const { notices, runs }: { notices: string[]; runs: { error?: string }[] } = JSON.parse(stdout);
      return { isFailed: child.exitCode !== 0, notices, errors: runs.flatMap(({ error }) => error ?? []) };
    },
    setZone: (zone: string | undefined): void => void Object.assign(project.settings, { LASTRO_ZONE: zone }),
    /** Returns the state of every table that a definition may declare. */
    state: (): Promise<Record<string, TableState>> =>
      withOpened(openConfiguredLake({ config, pool }), async ({ lake }) => {
        const states: Record<string, TableState> = {};
        for (const { name, table, policy } of await governedTables(
          lake,
          await configuredPolicies(config, pool),
        )) {
          const { schema, partitionBy, sortBy, properties } = await describeTable(lake, table);
          if (historyTable.test(name) || !properties['lastro.owner']) {
            continue;
          }

          states[name] = {
            rows: await rowsOf(
              name,
              schema.map((column) => column.name),
            ),
            columns: schema.map((column) => `${column.name} ${column.type} ${column.about}`),
            partitionBy,
            sortBy,
            about: properties['comment'],
            owner: properties['lastro.owner'],
            readers: policy.readers,
            masks: Object.fromEntries(policy.personal),
          };
        }
        return states;
      }),
    [Symbol.asyncDispose]: async (): Promise<void> => {
      await project[Symbol.asyncDispose]();
      await database.drop();
    },
  };
};

export type Installation = Awaited<ReturnType<typeof openInstallation>>;

/** Builds a new installation's tables with single commands, which is quicker than a pass and shares less code with one. */
export const buildByCommands = async (
  { lastro, config }: Installation,
  { pipelines, events }: { pipelines: readonly string[]; events: { table: string; source: string } },
): Promise<void> => {
  for (const name of pipelines) {
    await lastro('pipeline', 'run', name);
  }
  await lastro(
    'consolidate',
    join(config, events.source),
    '--table',
    events.table,
    '--domains',
    join(config, 'files/domains'),
  );
  await lastro('transform', 'run');
};
