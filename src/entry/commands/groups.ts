import { Command } from 'commander';
import type { CliContext, RegisterCommands } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { loadSandboxCommands } from '../sandbox-commands.ts';

type CommandGroup = {
  about: string;
  /**
   * Loads the command group. `subcommand` is the next word of the command line, which a group may use to
   * import fewer modules.
   */
  load: (subcommand?: string) => Promise<{ register: RegisterCommands }>;
};

const lakeCommand = (name: string) => async () => (await import('../../lake/cli.ts')).loadCommands(name);

/** The top-level commands by audience, in the order of `lastro --help`. */
export const commandSections: Record<string, Record<string, CommandGroup>> = {
  'Getting started': {
    demo: {
      about: 'run the main systems on sample data, and show the results',
      load: () => loadSandboxCommands(new URL('../../../sandbox/demo/tour-cli.ts', import.meta.url)),
    },
    init: {
      about: 'copy an example project that runs from end to end',
      load: () => import('../installation/init-command.ts'),
    },
    up: {
      about: 'start the database, API, worker, portal and sandbox on this machine',
      load: () => import('./up.ts'),
    },
    status: {
      about: 'show which installation commands use here, and what is running',
      load: () => import('../installation/status-command.ts'),
    },
    down: { about: 'stop what `lastro up` started', load: () => import('../installation/down-command.ts') },
    doctor: {
      about: 'check the installation and its connections',
      load: () => import('./doctor.ts'),
    },
  },
  'Order desk': {
    order: {
      about: 'place, show, list, sign, withdraw and compare orders',
      load: () => import('../order/cli.ts'),
    },
    mandates: {
      about: 'manage areas, companies and their signing rules',
      load: () => import('./mandates.ts'),
    },
    quorum: {
      about: 'decide, explain, lint and verify quorum cases',
      load: async (subcommand) => (await import('../../quorum/cli.ts')).loadCommands(subcommand),
    },
    signatures: {
      about: 'check who signed a PDF, and whether they could bind a company',
      load: () => import('../signatures/cli.ts'),
    },
    partner: { about: 'create and check partner adapters', load: () => import('../../partners/cli.ts') },
    report: {
      about: 'create reports of current and archived orders',
      load: () => import('./report.ts'),
    },
    archive: {
      about: 'archive old orders of the desk and DynamoDB, with receipts',
      load: () => import('./archive.ts'),
    },
    consorcio: {
      about: 'simulate consórcio plans and compare databases',
      load: () => import('../../consorcio/cli.ts'),
    },
  },
  'Data platform': {
    sql: { about: 'query the lake', load: lakeCommand('sql') },
    load: {
      about: 'load files or a PostgreSQL table into the lake',
      load: () => import('../../load/cli.ts'),
    },
    tables: { about: 'list lake tables', load: lakeCommand('tables') },
    table: {
      about: 'inspect and maintain a lake table',
      load: async () => {
        const [lake, load, tables] = await Promise.all([
          lakeCommand('table')(),
          import('../../load/cli.ts'),
          import('../../tables/cli.ts'),
        ]);
        return {
          register: (program, context) => {
            lake.register(program, context);
            load.registerTableChanges(program, context);
            tables.registerTableRemovals(program, context);
          },
        };
      },
    },
    'orders-table': { about: 'open or remove gold.ordens', load: () => import('../../insights/cli.ts') },
    dashboard: { about: 'list, export and apply dashboards', load: () => import('../../queries/cli.ts') },
    publish: {
      about: 'copy tables to a PostgreSQL database for BI tools',
      load: () => import('../../publish/cli.ts'),
    },
    pipeline: {
      about: 'run pipelines into bronze, silver and gold tables',
      load: () => import('./pipeline.ts'),
    },
    consolidate: {
      about: 'load many small JSON files into a table',
      load: () => import('../../consolidate/cli.ts'),
    },
    transform: {
      about: 'derive tables and raise alerts with SQL files',
      load: () => import('../../transforms/cli.ts'),
    },
    test: {
      about: 'test pipelines, domains and SQL files on fixed inputs',
      load: async () => ({ register: (await import('../../plans/cli.ts')).registerTest }),
    },
    plan: {
      about: 'show what changed definitions would make of the stored data',
      load: async () => ({ register: (await import('../../plans/cli.ts')).registerPlan }),
    },
    rename: {
      about: 'give a pipeline or a consolidation a new name',
      load: async () => ({ register: (await import('../../tables/cli.ts')).registerRename }),
    },
    quarantine: {
      about: 'inspect and replay quarantined input',
      load: () => import('./quarantine/quarantine.ts'),
    },
    ledger: {
      about: 'show processed intervals and gaps',
      load: lakeCommand('ledger'),
    },
    policies: {
      about: 'export lake access policies for other engines',
      load: lakeCommand('policies'),
    },
    extension: { about: "install DuckDB's extension for a lake on S3", load: lakeCommand('extension') },
    model: {
      about: 'train, promote and monitor credit models',
      load: () => import('../../models/cli.ts'),
    },
    migrate: {
      about: 'migrate SQL Server to PostgreSQL and verify the result',
      load: () => import('../../migrate/cli.ts'),
    },
  },
  Operations: {
    config: { about: 'show the effective settings', load: () => import('./config.ts') },
    api: {
      about: 'run the API',
      load: async () => ({ register: (await import('./service.ts')).registerApi }),
    },
    worker: {
      about: 'run a worker, permanently or for one pass',
      load: () => import('./worker.ts'),
    },
    runs: { about: 'list, cancel and retry runs', load: () => import('./runs.ts') },
    schedules: { about: 'list and remove schedules', load: () => import('./schedules.ts') },
    jobs: {
      about: 'show queues and redrive dead jobs',
      load: async () => ({ register: (await import('./operations.ts')).registerJobs }),
    },
    alerts: { about: 'list, acknowledge and silence alerts', load: () => import('../../alerts/cli.ts') },
    schema: { about: 'show and upgrade the database schema', load: () => import('./schema.ts') },
    backup: {
      about: 'take base backups and archive the WAL',
      load: () => import('../recovery/cli.ts'),
    },
    restore: {
      about: 'restore the database from backups',
      load: () => import('../recovery/cli.ts'),
    },
    database: {
      about: 'reconcile a restored database, or replace a lost one',
      load: () => import('./database.ts'),
    },
    drill: { about: 'test a restore in a temporary folder', load: () => import('../recovery/cli.ts') },
    region: { about: 'show which region accepts orders', load: () => import('../recovery/cli.ts') },
    sandbox: {
      about: 'list demo cases and inject faults into the simulated partners',
      load: () => loadSandboxCommands(new URL('../../../sandbox/cli.ts', import.meta.url)),
    },
    completion: {
      about: 'print a shell completion script',
      load: async () => ({ register: (await import('./completion.ts')).completionOf(loadAllCommands) }),
    },
  },
  'Security and privacy': {
    token: {
      about: 'print a sandbox access token',
      load: () => loadSandboxCommands(new URL('../../../sandbox/token-cli.ts', import.meta.url)),
    },
    access: { about: 'explain, withdraw and restore API access', load: () => import('./access.ts') },
    secrets: { about: 'generate and rotate shared secrets', load: () => import('./secrets.ts') },
    audit: {
      about: 'verify the audit trail',
      load: async () => ({ register: (await import('./operations.ts')).registerAudit }),
    },
    erase: {
      about: 'erase a person from the desk, the archive and reports',
      load: () => import('../../privacy/cli.ts'),
    },
    hold: {
      about: 'place and lift legal holds',
      load: async () => ({ register: (await import('../../privacy/privacy.ts')).registerHold }),
    },
    suppression: {
      about: 'show what came back after an erasure, or let it back in',
      load: async () => ({ register: (await import('../../privacy/privacy.ts')).registerSuppression }),
    },
    retention: {
      about: "show or set how long an area's orders are kept",
      load: async () => ({ register: (await import('../../privacy/privacy.ts')).registerRetention }),
    },
  },
};

/**
 * The top-level commands by name. Each is loaded on demand, so that `quorum decide` does not load the
 * database driver.
 */
export const commandGroups: Record<string, CommandGroup> = Object.assign(
  {},
  ...Object.values(commandSections),
);

/** Every top-level command with its subcommands and options. Slow: it loads the whole program. */
export const loadAllCommands = async (context: CliContext): Promise<Command[]> => {
  const commands: Command[] = [];
  for (const [name, { load }] of Object.entries(commandGroups)) {
    const program = new Command('lastro');
    try {
      (await load()).register(program, context);
    } catch (error) {
      // The container image has no sandbox.
      if (!(error instanceof ExpectedError)) throw error;
    }
    commands.push(...program.commands.filter((command) => command.name() === name));
  }
  return commands;
};
