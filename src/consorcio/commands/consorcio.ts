import { z } from 'zod';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/cli/errors.ts';
import { Problem } from '../../platform/http/problem.ts';
import { addressOf } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { type Comparison, compareDatabases, type Difference } from '../compare.ts';
import { type OpenedDatabase, openDatabase } from '../database/open-database.ts';
import { quotaParamsSchema, simulationBodySchema } from '../http-schema.ts';
import { findQuota, simulateFor } from '../queries.ts';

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
  readonly json?: boolean;
};

type Simulation = Awaited<ReturnType<typeof simulateFor>>;

const lines = (rows: readonly (readonly [label: string, value: string | number])[]): string =>
  rows.map(([label, value]) => `  ${label.padEnd(28)}${String(value).padStart(12)}`).join('\n');

const simulationText = ({ parcela, reajuste, lance, ...plan }: Simulation): string =>
  [
    `${plan.bem} (${plan.segmento}), group ${plan.grupo}: R$ ${plan.credito} in ${plan.prazo} months`,
    lines([
      ['fundo comum', parcela.fundoComum],
      ['taxa de administração', parcela.taxaAdministracao],
      ['fundo de reserva', parcela.fundoReserva],
      ['seguro', parcela.seguro],
      ['parcela', parcela.total],
      ['última parcela', plan.ultimaParcela.total],
      ['total pago', plan.totalPago],
    ]),
    ...(reajuste.parcelas.length > 0
      ? [
          `With ${reajuste.indice} at ${reajuste.anual} % a year:`,
          lines(reajuste.parcelas.map(({ mes, parcela }) => [`parcela from month ${mes}`, parcela])),
        ]
      : []),
    ...(lance
      ? [
          `With a bid of R$ ${lance.valor} in month ${lance.mes}:`,
          lines([
            ['crédito líquido', lance.creditoLiquido],
            ['parcelas quitadas', lance.reduzindoPrazo.parcelasQuitadas],
            ['or parcela reduzida', lance.reduzindoParcela.parcela],
          ]),
        ]
      : []),
  ].join('\n');

/** Implements `lastro consorcio simulate`. */
export const simulateCommand = async (
  context: CliContext,
  { lance, embutido, json, ...criteria }: SimulateOptions,
): Promise<void> => {
  const bid =
    lance === undefined && embutido === undefined ? {} : { lance: { recursosProprios: lance, embutido } };
  const request = parse(simulationBodySchema, { ...criteria, ...bid });
  const answer = await withOpened(databaseOf(context), (base) =>
    simulateFor(base, request).catch(asExpected),
  );
  await writeOutput(context, json, answer, simulationText(answer));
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
    `${simulations} simulations and ${quotas} quotas compared: ${differences.length || 'no'} results differ`,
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
