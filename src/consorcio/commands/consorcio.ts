import { z } from 'zod';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { Problem } from '../../platform/http/problem.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Comparison, compareDatabases, type Difference } from '../compare.ts';
import { type OpenedDatabase, openDatabase } from '../database/open-database.ts';
import { quotaParamsSchema, simulationBodySchema } from '../http-schema.ts';
import { findQuota, listPlans, simulateFor } from '../queries.ts';
import { simulationText } from './simulation-text.ts';

/** Opens the same consórcio database as the API; see `CONSORCIO_URL`. */
const databaseOf = async (context: CliContext): Promise<OpenedDatabase> =>
  openDatabase(context.config().CONSORCIO_URL ?? addressOf(await context.postgres()));

/** Converts an API problem into an expected command-line error. */
const asExpected = (error: unknown): never => {
  if (!(error instanceof Problem)) throw error;
  const why = error.cause instanceof Error ? [error.cause.message] : [];
  const wrong = error.violations?.map(({ pointer, message }) => `${pointer}: ${message}`) ?? [];
  throw new ExpectedError(
    [error.message, ...why, ...wrong].join('\n  '),
    error.type === 'validation-failed' ? 2 : 1,
  );
};

const parse = <Output>(schema: z.ZodType<Output>, value: unknown): Output => {
  const { data, error } = schema.safeParse(value);
  if (error) throw new ExpectedError(`Invalid arguments:\n${z.prettifyError(error)}`);
  return data;
};

export type SimulateOptions = {
  readonly segmento?: string;
  readonly grupo?: string;
  readonly credito?: string;
  readonly parcela?: string;
  readonly prazo?: string;
  readonly reajusteAnual?: string;
  readonly lance?: string;
  readonly embutido?: string;
  readonly parcelaReduzida?: string;
  readonly mes?: number;
  readonly json?: boolean;
};

/** Converts `80.000,00` to the API's notation. Reais have two decimals, so `80.000` is eighty thousand. */
const amountOf = (text: string | undefined): string | undefined =>
  text && /^([1-9]\d{0,2}(\.\d{3})+|\d+)(,\d\d?)?$/.test(text)
    ? text.replaceAll('.', '').replace(',', '.')
    : text;

const percentOf = (text: string | undefined): string | undefined => text?.replace(',', '.').replace(/%$/, '');

const requestOf = ({ lance, embutido, parcelaReduzida, mes, ...criteria }: Omit<SimulateOptions, 'json'>) => {
  const hasBid = lance !== undefined || embutido !== undefined;
  if (mes !== undefined && !hasBid && parcelaReduzida === undefined)
    throw new ExpectedError('--mes needs --lance, --embutido or --parcela-reduzida');

  return parse(simulationBodySchema, {
    ...criteria,
    credito: amountOf(criteria.credito),
    parcela: amountOf(criteria.parcela),
    reajusteAnual: percentOf(criteria.reajusteAnual),
    lance: hasBid ? { recursosProprios: percentOf(lance), embutido: percentOf(embutido), mes } : undefined,
    parcelaReduzida:
      parcelaReduzida === undefined ? undefined : { percentual: percentOf(parcelaReduzida), mes },
  });
};

/** Number of plans shown, including the simulated one. */
const maxPlans = 6;

/** Implements `lastro consorcio simulate`. */
export const simulateCommand = async (
  context: CliContext,
  { json, ...options }: SimulateOptions,
): Promise<void> => {
  const request = requestOf(options);
  const criteria = { ...request, parcelaReduzida: request.parcelaReduzida?.percentual, limit: maxPlans };

  await withOpened(databaseOf(context), async (base) => {
    const simulation = await simulateFor(base, request).catch(asExpected);
    const { items } = await listPlans(base, criteria).catch(asExpected);
    await writeOutput(context, json, simulation, simulationText(simulation, items.slice(1)));
  });
};

/** Implements `lastro consorcio quota`. */
export const quotaCommand = async (context: CliContext, grupo: string, cota: string): Promise<void> => {
  const key = parse(quotaParamsSchema, { grupo, cota });
  const today = dayInBrazil(new Date());
  const answer = await withOpened(databaseOf(context), (base) =>
    findQuota(base, { ...key, today, documents: new Set() }).catch(asExpected),
  );
  await writeOutput(context, false, answer, JSON.stringify(answer, null, 2));
};

export type CompareOptions = {
  readonly old?: string;
  readonly new?: string;
  readonly quotas: string;
  readonly json?: boolean;
};

const differenceText = (answer: Difference): string =>
  `${answer.question}\n  old: ${answer.old ?? 'none'}\n  new: ${answer.new ?? 'none'}`;

const maxShown = 20;

const comparisonText = ({ simulations, quotas, differences }: Comparison): string =>
  [
    `${plainCount(simulations, 'simulation')} and ${quotas} quotas compared: ${differences.length || 'no'} results differ`,
    ...differences.slice(0, maxShown).map(differenceText),
    ...(differences.length > maxShown
      ? [`and ${differences.length - maxShown} more; use --json to list all`]
      : []),
  ].join('\n');

/** Implements `lastro consorcio compare`. @throws ExpectedError with exit code 1 if any result differs */
export const compareCommand = async (context: CliContext, options: CompareOptions): Promise<void> => {
  const quotas = Number(options.quotas);
  if (!(Number.isInteger(quotas) && quotas > 0))
    throw new ExpectedError(`--quotas: expected a positive integer, found ${options.quotas}`);
  const address = options.old ?? context.config().MIGRATE_SOURCE;
  if (!address)
    throw new ExpectedError(
      'The old database is not specified. Pass --old sqlserver://…, or set MIGRATE_SOURCE',
    );
  const found = await withOpened(Promise.resolve(openDatabase(address)), (old) =>
    withOpened(options.new ? Promise.resolve(openDatabase(options.new)) : databaseOf(context), (current) =>
      compareDatabases(old, current, { quotas, today: dayInBrazil(new Date()) }).catch(asExpected),
    ),
  );
  await writeOutput(context, options.json, found, comparisonText(found));
  if (found.differences.length > 0)
    throw new ExpectedError(
      'The two databases give different results. Do not switch the applications yet',
      1,
    );
};
