import { changeArea, loadAreaCommands, parseAge } from '../archive/archive.ts';
import { findTable, isTableName, openConfiguredLake, periodText } from '../lake/lake.ts';
import { type RetentionEffect, retentionEffect } from '../orders/orders.ts';
import { type CliContext, withOpened, write, writeOutput } from '../platform/cli/context.ts';
import { localUser } from '../platform/cli/local-user.ts';
import { ExpectedError } from '../platform/errors.ts';
import { requireReconciled } from '../platform/journal/command-check.ts';
import { publishOrWarn } from '../platform/journal/watch.ts';
import { transaction } from '../platform/postgres/pool.ts';
import {
  type AreaRetention,
  deskEvidenceDays,
  monthsText,
  readRetention,
  shortensPeriod,
} from '../platform/privacy/retention.ts';
import { counted } from '../shared/wording/counted.ts';
import { configuredPeriods, loadRetentionCommands } from '../tables/tables.ts';

export type RetentionOptions = {
  period?: string;
  column?: string;
  apply?: boolean;
  confirm?: number;
  dryRun?: boolean;
  json?: boolean;
};

const parsePeriod = (text: string): number | null => {
  if (text === 'none') return null;
  if (!/^[1-9]\d{0,3}mo$|^[1-9]\d{0,2}y$/.test(text))
    throw new ExpectedError(
      `--period: expected years or months, such as 10y or 60mo, or "none"; found ${text}`,
    );
  return parseAge(text).count;
};

/** Says how long an area's desk orders are kept. */
export const deskPeriodText = (area: AreaRetention): string => {
  const { months, appliesToDesk, evidenceRetentionDays, source } = area;
  if (appliesToDesk && months !== null) return `${monthsText(months)} after the decision`;

  const days = deskEvidenceDays(area);
  const origin =
    source === 'partner' ? "the partner's" : evidenceRetentionDays === null ? 'the default' : "the area's";
  const own =
    days === null ? 'evidenceRetentionDays' : `${counted(days, 'day')} (${origin} evidenceRetentionDays)`;
  return `${own} after the decision, or until a later stored date${months === null ? '' : `, and at least ${monthsText(months)}`}`;
};

/** Says how long an area's archived DynamoDB orders are kept. */
export const archivePeriodText = ({ months }: AreaRetention): string =>
  months === null
    ? 'no period: none expires, and an erasure keeps them as long as desk orders'
    : `${monthsText(months)} after the last update`;

const areaText = (area: AreaRetention): string =>
  `${area.areaId}\n  desk orders               ${deskPeriodText(area)}\n  archived DynamoDB orders  ${archivePeriodText(area)}`;

const effectText = ({ longer, shorter, due }: RetentionEffect, verb: 'would be' | 'will be'): string =>
  `${counted(longer, 'desk order')} ${verb} kept longer, and ${shorter} for less time; of those, ${due} ${verb} deleted within the hour`;

/** Sets an area's period, unless it shortens that of an order and the operator has not agreed to as many deletions. */
const setPeriod = async (context: CliContext, areaId: string, period: string, options: RetentionOptions) => {
  const [config, db, months] = [context.config(), await context.postgres(), parsePeriod(period)];
  await requireReconciled(context, 'retention periods');
  const { checkArea } = await loadAreaCommands();
  const commandFor = (id: string) => `lastro retention ${id} --period ${period}`;
  const warning = await withOpened(openConfiguredLake({ config, pool: db }), ({ lake }) =>
    checkArea({ db, lake }, areaId, commandFor),
  );
  if (warning) await write(context.stderr, `warning: ${warning.message}\n`);

  const now = new Date();
  const effect = await retentionEffect(db, { areaId, months, now });
  const isShorter = effect.shorter > 0 || shortensPeriod((await readRetention(db, areaId))[0], months);
  const isAgreed = !isShorter || effect.due <= (options.confirm ?? -1);
  const changed = isAgreed && !options.dryRun;
  if (changed) {
    const change = { retentionMonths: months, appliesToDesk: true };
    await transaction(db, (tx) => changeArea(tx, areaId, change, { by: `terminal:${localUser()}`, now }));
    await publishOrWarn(context);
  }

  const areas = await readRetention(db, areaId);
  const lines = changed
    ? [...areas.map(areaText), effectText(effect, 'will be')]
    : [
        effectText(effect, 'would be'),
        isAgreed
          ? 'Dry run: nothing was changed.'
          : `Nothing was changed. To confirm, add --confirm ${effect.due}`,
      ];
  await writeOutput(context, options.json, { areas, changed, ...effect }, lines.join('\n'));
  if (!isAgreed && !options.dryRun) context.setExitCode(1);
};

/** Whether `id` names a lake table. If a department (area) has the same id, the department takes precedence. */
const isTable = async (context: CliContext, id: string | undefined): Promise<boolean> => {
  const [config, pool] = [context.config(), await context.postgres()];
  if (id === undefined || !isTableName(id) || (await readRetention(pool, id)).length > 0) return false;

  return (await withOpened(openConfiguredLake({ config, pool }), ({ lake }) => findTable(lake, id))) !== null;
};

/**
 * Throws unless the command removes a table's existing retention period (`--period none`). That is the only change to a
 * lake table that needs no `--column`.
 */
const requireRemoval = async (context: CliContext, table: string, period: string): Promise<void> => {
  const periods = await configuredPeriods({ config: context.config(), pool: await context.postgres() });
  if (period === 'none' && periods.some((each) => each.table === table)) return;

  const reason =
    period === 'none'
      ? 'it has no period'
      : 'its period needs the column that dates its rows; add --column COLUMN';
  throw new ExpectedError(`nothing was changed: ${table} is a lake table, and ${reason}`, 1);
};

const tableCommand = async (
  context: CliContext,
  table: string | undefined,
  { period, apply, ...options }: RetentionOptions,
): Promise<void> => {
  const { applyTablePeriods, setTablePeriod, showTablePeriods } = await loadRetentionCommands();
  if (period === undefined) {
    if (options.column !== undefined) throw new ExpectedError('--column needs --period');
    return (apply && !options.dryRun ? applyTablePeriods : showTablePeriods)(context, { ...options, table });
  }

  if (apply) throw new ExpectedError('set the period first, and then run the command with only --apply');
  if (table === undefined) throw new ExpectedError('expected the table whose period to set');
  if (options.column === undefined) await requireRemoval(context, table, period);
  return setTablePeriod(context, { ...options, table, months: parsePeriod(period) });
};

/** Implements `lastro retention`, for the area or the lake table `id`. */
export const retentionCommand = async (
  context: CliContext,
  id: string | undefined,
  options: RetentionOptions,
): Promise<void> => {
  const { period, confirm, column, apply, json } = options;
  if (confirm !== undefined && period === undefined) throw new ExpectedError('--confirm needs --period');
  if (apply || column !== undefined || (await isTable(context, id)))
    return tableCommand(context, id, options);

  if (period !== undefined) {
    if (id === undefined) throw new ExpectedError('expected the id of the area whose period to set');
    return setPeriod(context, id, period, options);
  }

  const [config, pool] = [context.config(), await context.postgres()];
  const areas = await readRetention(pool, id);
  if (id !== undefined && areas.length === 0)
    throw new ExpectedError('no area has that id; `lastro retention` lists them', 1);

  const tables = id === undefined ? await configuredPeriods({ config, pool }) : [];
  const lines = [...areas.map(areaText), ...tables.map((each) => `${each.table}: ${periodText(each)}`)];
  await writeOutput(
    context,
    json,
    { areas, ...(tables.length > 0 && { tables }) },
    lines.join('\n') || 'No areas yet.',
  );
};
