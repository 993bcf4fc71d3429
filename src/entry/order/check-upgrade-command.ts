import type { Pool } from 'pg';
import {
  type ChangedPowers,
  changedPowers,
  changedPowersText,
  companyDoubtsText,
  daySchema,
  loadInstalledRelease,
  parseOption,
  storedDoubts,
} from '../../mandates/mandates.ts';
import { type ForecastOrder, forecastUpgrade, type UpgradeEffect } from '../../orders/orders.ts';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { openPool } from '../../platform/postgres/pool.ts';
import { version } from '../../platform/version.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { openCommandPostgres } from '../command-postgres.ts';
import { withRehearsal } from './rehearsal.ts';

export type CheckUpgradeOptions = { installed?: string; signedSince?: string; json?: boolean };

/** The columns that checking an order reads and release 0.5.0 lacks, with their values for its rows. */
const addedColumns = [
  { table: 'versoes_mandato', column: 'correcao', value: 'false' },
  { table: 'assinaturas', column: 'partes', value: 'NULL::integer[]' },
  { table: 'usos_de_limite', column: 'poderes', value: 'NULL::text[]' },
  { table: 'lost_limit_uses', column: 'poderes', value: 'NULL::text[]' },
];

/** Only the upgrade finds what orders have taken from approvals' ceilings, so before it there are no uses. */
const noApprovalUses = `CREATE TEMP VIEW approval_uses (envelope_id, company, fact, power, contract_id, amount_cents, used_at) AS
  SELECT '', '', '', '', '', 0::bigint, now() WHERE false`;

/** Returns the tables and columns of the database, as `table` and `table.column`. */
const readSchema = async (db: Pool): Promise<Set<string>> => {
  const { rows } = await db.query<{ table: string; column: string }>(
    `SELECT relname AS "table", attname AS "column" FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid
     WHERE relkind IN ('r', 'v') AND pg_table_is_visible(c.oid) AND attnum > 0`,
  );
  return new Set(rows.flatMap(({ table, column }) => [table, `${table}.${column}`]));
};

/**
 * Opens a pool whose sessions cannot write. Temporary views, which hide the tables of the same name, add the columns
 * that the upgrade would add.
 */
const openReadOnly = (url: string, schema: ReadonlySet<string>): Pool => {
  const views = addedColumns
    .filter(({ table, column }) => schema.has(table) && !schema.has(`${table}.${column}`))
    .map(
      ({ table, column, value }) =>
        `CREATE TEMP VIEW ${table} AS SELECT *, ${value} AS ${column} FROM ${table}`,
    );
  if (!schema.has('approval_uses')) views.push(noApprovalUses);
  const setUp = [...views, 'SET default_transaction_read_only = on'].join('; ');

  return openPool({ url, max: 4, setUp });
};

const effects: Record<UpgradeEffect, (people: string) => string> = {
  loses_quorum: () => 'open; loses its quorum, and goes on hold',
  loses_signer: (people) => `open; ${people} can no longer sign it, and it goes on hold`,
  loses_signature: (people) => `open; the signature of ${people} no longer counts, and it goes on hold`,
  other_signers: () => 'open; is decided again, and all who were invited can still sign',
  would_be_refused: (people) => `signed by ${people}, which ${version} would have refused; it stays signed`,
  unchecked: () => 'not checked, because it is archived or a partner is down',
};

const orderText = ({ orderKey, contractId, requester, effect, people }: ForecastOrder): string =>
  `${orderKey} (${[requester, contractId].filter(Boolean).join(', ')}): ${effects[effect](people.join(', '))}`;

/** Collects what is found. Without `json` it is also printed at once, because the check can take long. */
const collect = async <Item>(
  found: AsyncIterable<Item>,
  print: (text: string) => Promise<void>,
  textOf: (item: Item) => string,
): Promise<Item[]> => {
  const items: Item[] = [];
  for await (const item of found) {
    items.push(item);
    await print(textOf(item));
  }
  return items;
};

/** Runs `lastro mandates check-upgrade`. The exit code is 1 if something could not be checked. */
export const checkUpgradeCommand = async (
  context: CliContext,
  options: CheckUpgradeOptions,
): Promise<void> => {
  const { signedSince, json } = options;
  const since = new Date(signedSince ? startOfDay(parseOption('--signed-since', daySchema, signedSince)) : 0);
  const installed = await loadInstalledRelease(options.installed);
  const print = async (text: string): Promise<void> =>
    json ? undefined : write(context.stdout, `${text}\n`);

  await using opened = new AsyncDisposableStack();
  const keepSchema = async (): Promise<void> => {};
  const postgres = await openCommandPostgres(context.config(), context.stderr, keepSchema, {
    mustExist: true,
  });
  opened.defer(postgres.close);
  const schema = await readSchema(postgres.pool);
  if (!schema.has('versoes_mandato'))
    throw new ExpectedError("this database stores no mandates, so the upgrade changes nobody's powers", 1);
  const db = opened.adopt(openReadOnly(postgres.url, schema), (pool) => pool.end());

  const companies: ChangedPowers[] | null =
    installed && (await collect(changedPowers(db, installed, context.signal), print, changedPowersText));
  const doubts = await collect(storedDoubts(db, context.signal), print, companyDoubtsText);
  const orders = schema.has('archived_orders')
    ? await withRehearsal({ config: context.config, postgres: async () => db }, (deps) =>
        collect(forecastUpgrade(deps, since, context.signal), print, orderText),
      )
    : null;

  const gaps = [
    ...(companies
      ? []
      : ['companies were not compared: name the folder of the release in use with --installed']),
    ...(orders
      ? []
      : [
          'orders were not checked: that needs a database of release 0.5.0 or later. A worker checks the open ones after the upgrade',
        ]),
    ...(orders?.some(({ effect }) => effect === 'unchecked') ? ['some orders were not checked'] : []),
  ];
  await write(context.stderr, gaps.map((gap) => `lastro: warning: ${gap}\n`).join(''));
  const isWhole = gaps.length === 0;
  if (!isWhole) context.setExitCode(1);

  const result = { from: installed?.version ?? null, to: version, companies, doubts, orders, isWhole };
  if (json) await write(context.stdout, `${JSON.stringify(result)}\n`);
  await print(
    `Companies with other signers: ${companies?.length ?? 'not checked'}. Companies with doubts: ${doubts.length}. Orders concerned: ${orders?.length ?? 'not checked'}. Nothing was changed.`,
  );
};
