import { join } from 'node:path';
import { openParts } from '../../src/entry/services.ts';
import { ExpectedError } from '../../src/platform/errors.ts';
import { addressOf } from '../../src/platform/postgres/pool.ts';
import { demoPerson } from '../demo-people.ts';
import { sandboxAddress } from '../sandbox-address.ts';
import { instalmentsTable, runDataFlows } from './data-flows.ts';
import { placePastOrders } from './history.ts';
import { type Demo, lastro } from './run-command.ts';
import { signIn } from './session.ts';
import { lastContract, placeTodaysOrders, requestReports } from './today.ts';

/** One part of the demo. Returns a summary of what it created, or null if the data already exists. */
type Step = (demo: Demo) => Promise<string | null>;

const exists = async ({ db }: Demo, sql: string, ...values: unknown[]): Promise<boolean> =>
  ((await db.query(`${sql} LIMIT 1`, values)).rowCount ?? 0) > 0;

const pastOrders = async ({ context, db, days }: Demo): Promise<number> => {
  const sandbox = sandboxAddress(context);
  const listed = (await (await fetch(`${sandbox}/sandbox/companies`)).json()) as {
    cnpj: string;
    demo: string | null;
  }[];
  const generated = listed.filter(({ demo }) => demo === null).slice(0, 80);
  const companies = [...(demoPerson('davi.cliente')?.clients ?? []), ...generated.map(({ cnpj }) => cnpj)];
  const config = {
    ...context.config(),
    PARTNERS_URL: sandbox,
    OIDC_ISSUER: `${sandbox}/oidc`,
    ALERT_RULES: 'off',
    LASTRO_LOG_LEVEL: 'error' as const,
  };
  const parts = await openParts({ config, databaseUrl: addressOf(db) }, { service: 'demo', works: false });
  try {
    return await placePastOrders(parts, { days, companies, signal: context.signal });
  } finally {
    await parts.close();
  }
};

const orders: Step = async (demo) => {
  if (await exists(demo, 'SELECT FROM envelopes WHERE contrato_id = $1', lastContract)) return null;
  await lastro(demo, ['dashboard', 'apply', join(demo.examples, 'dashboards/ordens.yaml')]);
  // Signing in stores each user's display name, which the order history pages show.
  const ana = await signIn(demo, 'ana.operadora');
  await signIn(demo, 'bruno.revisor');
  const hasPast = await exists(demo, `SELECT FROM envelopes WHERE contrato_id LIKE 'CCB-20__-41__'`);
  const past = hasPast ? 0 : await pastOrders(demo);
  const callbackUrl = `${sandboxAddress(demo.context)}/sandbox/webhooks/demo`;
  return `${past} orders over ${demo.days} days, and ${await placeTodaysOrders(ana, callbackUrl)} today`;
};

const reports: Step = async (demo) => {
  const davi = await signIn(demo, 'davi.cliente');
  if ((await davi<{ items: unknown[] }>('GET', '/v1/reports')).items.length > 0) return null;
  return `${await requestReports(await signIn(demo, 'ana.operadora'), davi)} reports requested`;
};

const companies: Step = async (demo) => {
  await lastro(demo, ['mandates', 'apply', join(demo.examples, 'mandates/padaria.yaml')]);
  return 'the example mandates file applied';
};

const data: Step = async (demo) => {
  if (await exists(demo, `SELECT FROM runs WHERE kind = 'load' AND subject = $1`, instalmentsTable))
    return null;

  await runDataFlows(demo);
  return 'a pipeline with a failed check, a failed load, and a load with quarantined rows';
};

const withCreditExample = (demo: Demo, line: string): Promise<string> =>
  lastro(demo, line.split(' '), {
    LASTRO_PIPELINES: join(demo.examples, 'models/pipelines'),
    LASTRO_MODELS: join(demo.examples, 'models'),
    LASTRO_TRANSFORMS: join(demo.examples, 'transforms'),
  });

/** Loads the sample portfolio, then trains and promotes `giro_pj`. Returns the output of the training. */
export const trainCreditModel = async (demo: Demo): Promise<string> => {
  await withCreditExample(demo, 'pipeline run bureau_credito contas_credito eventos_credito');
  await withCreditExample(demo, 'pipeline run propostas_credito contratos_credito');

  const output = await withCreditExample(demo, 'model train giro_pj --as-of 2025-10-01');
  await withCreditExample(demo, 'model promote giro_pj 1 --reason Demonstração');
  return output;
};

/** Applies the example dashboard over the sample portfolio, and returns its id. */
export const applyCreditDashboard = async (demo: Demo): Promise<string> => {
  await lastro(demo, ['dashboard', 'apply', join(demo.examples, 'dashboards/credito.yaml')]);
  return 'credito';
};

/** Runs the example transform on the sample credit data, which triggers its alert. Returns the command's output. */
export const runCreditTransform = (demo: Demo): Promise<string> => withCreditExample(demo, 'transform run');

export const monitorCreditModel = (demo: Demo): Promise<string> =>
  withCreditExample(demo, 'model monitor giro_pj --as-of 2026-06-01');

const models: Step = async (demo) => {
  const clara = await signIn(demo, 'clara.supervisora');
  const { items } = await clara<{ items: { model: string; champion: number | null }[] }>('GET', '/v1/models');
  if (items.some(({ model, champion }) => model === 'giro_pj' && champion !== null)) return null;

  await trainCreditModel(demo);
  await monitorCreditModel(demo);
  await applyCreditDashboard(demo);
  await runCreditTransform(demo);
  return 'five pipelines run; the credit model giro_pj trained, promoted and monitored; the credit dashboard applied; an alert on the approval rate';
};

/** Migrates the sample database from a SQL Server stand-in, and returns the output of its validation. */
export const migrateConsorcio = async (demo: Demo): Promise<string> => {
  const { startConsorcioSource } = await import('../consorcio/source.ts');
  // The example migration plan refers to the database by this name.
  const database = 'sandbox_consorcio';
  if (await exists(demo, 'SELECT FROM pg_stat_activity WHERE datname = $1', database))
    throw new ExpectedError(
      'the demo needs the database of "lastro sandbox consorcio --serve": stop that first',
    );

  const drop = () => demo.db.query(`DROP DATABASE IF EXISTS ${database} WITH (FORCE)`);
  await drop();
  await demo.db.query(`CREATE DATABASE ${database}`);

  const url = Object.assign(new URL(addressOf(demo.db)), { pathname: `/${database}` }).href;
  const source = await startConsorcioSource({ parcelas: 20_000, seed: 1, url, port: 0 });
  try {
    const [plan, env] = [join(demo.examples, 'consorcio/plan'), { MIGRATE_SOURCE: source.url }];
    // Each attempt serves the source on another port.
    await lastro(demo, ['migrate', 'run', plan, '--accept-source'], env);
    return await lastro(demo, ['migrate', 'validate', plan], env);
  } finally {
    await source.close();
    await drop();
  }
};

const migration: Step = async (demo) => {
  const renata = await signIn(demo, 'renata.plantao');
  const { migrations } = await renata<{ migrations: { id: string; certifiedAt: string | null }[] }>(
    'GET',
    '/v1/migrations',
  );
  if (migrations.some(({ id, certifiedAt }) => id === 'consorcio' && certifiedAt !== null)) return null;

  await migrateConsorcio(demo);
  return 'the consórcio database migrated and validated';
};

/** The demo's steps in execution order, with the slow ones last. */
export const steps = { orders, reports, companies, data, migration, models } satisfies Record<string, Step>;
