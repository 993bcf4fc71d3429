import { findTable, withLakeDeps } from '../../lake/lake.ts';
import { type CliContext, write, writeOutput } from '../../platform/cli/context.ts';
import { localUser } from '../../platform/cli/local-user.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { readTextFile } from '../../platform/io/text-file.ts';
import { DatabaseBehindError, isBehind } from '../../platform/journal/state.ts';
import { publishOrWarn } from '../../platform/journal/watch.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { readRetention, shortensPeriod } from '../../platform/privacy/retention.ts';
import { recordAudit } from '../../platform/security/audit.ts';
import { parsePublicJwks, publicJwks } from '../../platform/security/signing-keys.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskJsonText } from '../../shared/mask.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type OpenedArchive, withArchive } from '../dependencies.ts';
import { parseAge, parseMonth } from '../eligibility.ts';
import { changedText, findChangedOrder } from '../erasure/changed-orders.ts';
import { type AreaChange, changeArea } from '../erasure/retention.ts';
import { makeReceipt } from '../issue-receipt.ts';
import type { Item } from '../items/item.ts';
import { encodeMembers } from '../items/json-codec.ts';
import { maskShortCpfs } from '../items/party-ids.ts';
import { itemOf, partiesOf } from '../items/row-codec.ts';
import { listAreas } from '../journal/area-rules.ts';
import { deskSource, findBatch } from '../journal/batches.ts';
import type { Counts } from '../journal/runs.ts';
import { versionsOf } from '../journal/versions.ts';
import { receiptShape, type Statement, verifyReceipt } from '../receipts/receipt.ts';
import { restoreOrders } from '../run/restore.ts';
import { archiveStatus } from '../run/status.ts';
import { type StoragePrices, savingText } from '../saving.ts';
import { findArchivedOrders } from '../table/find-orders.ts';
import { currentVersions, readVersions } from '../table/read-versions.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import { compactArchive } from '../writing/compact.ts';
import type { OrderStore } from '../writing/dependencies.ts';
import { checkAgedArea, checkArea } from './area-check.ts';
import { notArchivedText, restoreDesk, showDeskOrder } from './desk.ts';
import { periodSparesDeskOrdersNotice } from './notices.ts';

type Json = { json?: boolean };

/** Identifies the local user for the audit trail. */
export const operator = (): string => `terminal:${localUser()}`;

/** Formats the counts of orders that cannot be archived until someone corrects them. */
const leftText = ({ unknown, unfit, unindexed }: Counts): string[] => {
  const left = [
    ...(unknown > 0 ? [`${unknown} in an unknown status`] : []),
    ...(unfit > 0 ? [`${unfit} invalid (unfit)`] : []),
    ...(unindexed > 0 ? [`about ${unindexed} not in the index`] : []),
  ];
  return left.length > 0 ? [`skipped    ${left.join(', ')}: see docs/desk/archive.md`] : [];
};

/** Implements `lastro archive status`. */
export const statusCommand = (
  context: CliContext,
  { json, check, ...prices }: Json & Partial<StoragePrices> & { check?: boolean },
): Promise<void> =>
  withArchive(context, async (archive) => {
    const status = await archiveStatus(
      { db: archive.pool, lake: archive.lake },
      archive.request.table,
      prices,
    );
    const databaseBehind = await isBehind(archive.journal);
    const { lastRun, batches, orders, waiting, holes, table, desk, lastScan, saving } = status;
    const counted = (counts: object): string =>
      Object.entries(counts)
        .map(
          ([name, count]) =>
            `${typeof count === 'number' ? count : `${count.batches} (${plainCount(count.orders, 'order')})`} ${name}`,
        )
        .join(', ') || 'none';
    const lines = [
      lastRun
        ? `last run   ${lastRun.runId} ${lastRun.state} since ${lastRun.startedAt}${lastRun.error ? `: ${lastRun.error}` : ''}`
        : 'last run   none',
      ...(lastRun?.counts ? leftText(lastRun.counts) : []),
      `batches    ${counted(batches)}`,
      `orders     ${counted(orders)}`,
      `waiting    ${waiting.orders} for deletion${waiting.next ? `, the next at ${waiting.next}` : ''}`,
      table
        ? `table      ${plainCount(table.rows, 'row')} in ${plainCount(table.files, 'file')} (${(table.bytes / 1e6).toFixed(1)} MB), ${table.smallFiles} below 128 KB`
        : 'table      not created yet',
      `desk       ${plainCount(desk.orders, 'order')} in ${plainCount(desk.files, 'file')} (${(desk.bytes / 1e6).toFixed(1)} MB), ${desk.waiting} waiting for removal`,
      `last scan  ${lastScan ?? 'none recorded'}`,
      saving.since
        ? `saving     ${savingText(saving)}; ${plainCount(saving.orders, 'order')} deleted since ${saving.since.slice(0, 10)}`
        : 'saving     none recorded',
      ...holes.map((hole) => `hole       ${hole.source} ${hole.from.slice(0, 7)}: ${hole.error}`),
      ...(databaseBehind ? ['database   older than the object store: run `lastro database restored`'] : []),
    ];
    await writeOutput(context, json, { ...status, databaseBehind }, lines.join('\n'));
    if (check && (databaseBehind || holes.length > 0 || lastRun?.state === 'failed')) context.setExitCode(1);
  });

/** Implements `lastro archive receipt ORDER`. */
export const receiptCommand = (
  context: CliContext,
  orderId: string,
  { out, json }: Json & { out?: string },
): Promise<void> =>
  withArchive(context, async (archive) => {
    const receipt = await makeReceipt({ db: archive.pool, lake: archive.lake }, { orderId });
    if (out === undefined) return write(context.stdout, `${JSON.stringify(receipt, null, 2)}\n`);
    await writeOutputFile(out, `${JSON.stringify(receipt, null, 2)}\n`);
    if (json) await writeOutput(context, json, { orderId, file: out }, '');
  });

const readText = (path: string): Promise<string> =>
  readTextFile(path).catch((error: unknown) => {
    throw new ExpectedError(`${path} cannot be read: ${messageOf(error)}`);
  });

const parseJson = (text: string, path: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    throw new ExpectedError(`${path}: expected JSON, found other text`);
  }
};

/** Parses an item in the output format of `aws dynamodb get-item`, which encodes binary values as base64. */
const itemFrom = (json: unknown): Item => {
  const typed = (value: unknown): unknown => {
    if (typeof value !== 'object' || value === null) return value;
    if (Array.isArray(value)) return value.map(typed);
    const [[type, inside] = []] = Object.entries(value);
    if (type === 'B') return { B: Buffer.from(String(inside), 'base64') };
    if (type === 'BS' && Array.isArray(inside))
      return { BS: inside.map((each) => Buffer.from(String(each), 'base64')) };
    return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, typed(each)]));
  };
  const found = typeof json === 'object' && json !== null && 'Item' in json ? json.Item : json;
  return typed(found) as Item;
};

/** `lastro archive verify FILE`: needs no database, no lake and no network. */
export const verifyCommand = async (
  context: CliContext,
  path: string,
  { keys, item, json }: Json & { keys?: string; item?: string },
): Promise<void> => {
  const parsed = receiptShape.safeParse(parseJson(await readText(path), path));
  if (!parsed.success) {
    throw new ExpectedError(
      `${path}: expected an archive receipt: ${parsed.error.issues.map((issue) => `/${issue.path.join('/')}: ${issue.message}`).join('; ')}`,
    );
  }
  const keysPath = keys ?? `${context.config().LASTRO_HOME}/signing-keys.json`;
  const jwks = parsePublicJwks(await readText(keysPath), keysPath);
  const given = item === undefined ? undefined : itemFrom(parseJson(await readText(item), item));
  const verdict = await verifyReceipt(parsed.data, { jwks, item: given });
  const text = verdict.valid
    ? `valid: ${archivedText(parsed.data.order.orderId, verdict.statement)}${given ? '; the item matches the archived version' : ''}`
    : `NOT valid: ${verdict.reason}`;
  await writeOutput(context, json, verdict, text);
  if (!verdict.valid) context.setExitCode(1);
};

const archivedText = (orderId: string, { archivedAt, batch, areaId, month, orders }: Statement): string =>
  `order ${orderId} was archived at ${archivedAt} in batch ${batch} (${areaId} ${month}, ${plainCount(orders, 'order')})`;

type RestoreOptions = Json & {
  order?: string[];
  area?: string;
  month?: string;
  fromTable?: string;
  desk?: boolean;
  keepDays: number;
  dryRun?: boolean;
};

const leftOutText = (table: string, count: number): string =>
  count === 1
    ? `1 order archived from table ${table} was left out; --from-table ${table} restores it\n`
    : `${plainCount(count, 'order')} archived from table ${table} were left out; --from-table ${table} restores them\n`;

/** Implements `lastro archive restore`. */
export const restoreCommand = (
  context: CliContext,
  options: RestoreOptions,
  orderStore: OrderStore,
): Promise<void> =>
  withArchive(context, async (archive) => {
    if (options.desk) return restoreDesk(context, { ...archive, orderStore }, { ...options, by: operator() });
    const { order, area, month, fromTable, keepDays } = options;
    if (!order && area === undefined && month === undefined)
      throw new ExpectedError('expected --order, --area or --month to select the orders to restore');
    if (order && (area !== undefined || month !== undefined))
      throw new ExpectedError('expected --order or --area and --month, found both');
    const counts: Record<string, number> = {};
    const leftOut = new Map<string, number>();
    const { table } = archive.request;
    const restored = restoreOrders(archive, {
      table,
      fromTable,
      by: operator(),
      keepDays,
      signal: context.signal,
      orderIds: order,
      areaId: area,
      dryRun: options.dryRun,
      month: month === undefined ? undefined : parseMonth(month),
    });
    for await (const { orderId, outcome, otherTable, itemsLeft } of restored) {
      counts[outcome] = (counts[outcome] ?? 0) + 1;
      if (order && outcome === 'newer') context.stderr.write(`${orderId}: ${outcome}\n`);
      if (outcome === 'older') {
        context.stderr.write(
          `${orderId}: DynamoDB has an older copy than the archive; delete that item, and restore again\n`,
        );
      }
      if (outcome === 'not archived')
        context.stderr.write(`${orderId}: ${await notArchivedText(archive, orderId)}\n`);
      if (itemsLeft) {
        context.stderr.write(
          `${orderId}: its newest version lacks ${itemsLeft} item(s) of earlier versions, which stay in ${archivedOrdersTable}\n`,
        );
      }
      if (otherTable === undefined) continue;
      if (order)
        context.stderr.write(
          `${orderId}: archived from table ${otherTable}, not from ${fromTable ?? table}\n`,
        );
      else leftOut.set(otherTable, (leftOut.get(otherTable) ?? 0) + 1);
    }
    for (const [otherTable, count] of leftOut) context.stderr.write(leftOutText(otherTable, count));
    const text = Object.entries(counts).map(([outcome, count]) => `${count} ${outcome}`);
    await writeOutput(context, options.json, counts, text.join(', ') || 'nothing to restore');
    // Only a restore by order id can set a failing exit code. When a whole area is restored, some orders are
    // expected to be newer in DynamoDB.
    if (order && (counts.newer || counts.older || counts['not archived'] || counts['of another table']))
      context.setExitCode(1);
  });

/** The error for an unknown order id. If it is a contract id, the error names the contract's orders. */
const notArchived = async (archive: OpenedArchive, name: string): Promise<ExpectedError> => {
  const orderIds = await withLakeDeps(archive, (deps) =>
    findArchivedOrders(deps, [{ kind: 'contrato', value: name }]),
  );

  const message =
    orderIds.length > 0
      ? `${name} is a contract id; name one of its archived orders: ${orderIds.join(', ')}`
      : `order ${name} is not in the archive`;
  return new ExpectedError(message, 1);
};

/**
 * Implements `lastro archive show ORDER`. Every access is audited, and personal data is masked unless a
 * reason is given.
 */
export const showCommand = (
  context: CliContext,
  orderId: string,
  { unmasked }: { unmasked?: string },
): Promise<void> =>
  withArchive(context, async (archive) => {
    const [version] = await currentVersions(archive.lake, [await versionsOf(archive.pool, orderId)]);
    const changed = version
      ? undefined
      : await findChangedOrder({ db: archive.pool, lake: archive.lake }, orderId);
    await recordAudit(archive.pool, {
      at: archive.clock(),
      by: operator(),
      action: 'archive.show',
      resource: orderId,
      detail: {
        found: (version ?? changed) !== undefined,
        ...(unmasked === undefined ? { masked: true } : { masked: false, reason: unmasked }),
      },
    });

    const print = (item: Item): Promise<void> => {
      const text = `{${encodeMembers(item)}}\n`;
      const ids = Object.values(partiesOf(item)).flatMap((id) => id ?? []);
      return write(context.stdout, unmasked === undefined ? maskJsonText(maskShortCpfs(text, ids)) : text);
    };
    if (changed) {
      await write(context.stderr, `order ${orderId} is not as it was archived: ${changedText}\n`);
      return print(itemOf(changed));
    }
    if (!version) throw await notArchived(archive, orderId);
    if ((await findBatch(archive.pool, version.batchId))?.source === deskSource)
      return showDeskOrder(context, archive, orderId, unmasked);
    for await (const { item } of readVersions(archive.lake, [version])) await print(item);
  });

/** Implements `lastro archive compact`. */
export const compactCommand = (
  context: CliContext,
  { json, dryRun }: Json & { dryRun?: boolean },
): Promise<void> =>
  withArchive(context, async (archive) => {
    if (dryRun) {
      const { table } = await archiveStatus({ db: archive.pool, lake: archive.lake }, archive.request.table);
      const { files = 0, smallFiles = 0 } = table ?? {};
      return writeOutput(
        context,
        json,
        { files, smallFiles },
        `${plainCount(files, 'file')}, ${smallFiles} of them below 128 KB`,
      );
    }
    if (!(await findTable(archive.lake, archivedOrdersTable)))
      throw new ExpectedError('nothing was archived yet', 1);
    const done = await compactArchive(
      { ...archive, table: archive.request.table },
      {
        which: 'all',
        signal: context.signal,
        onProgress: ({ partitions }) =>
          void context.stderr.write(`${plainCount(partitions, 'partition')} compacted\n`),
      },
    );
    const { committed: _committed, ...counts } = done;
    const text = `${plainCount(done.filesBefore, 'file')} compacted into ${done.filesAfter} in ${plainCount(done.partitions, 'partition')}`;
    await writeOutput(context, json, counts, text);
  });

type AreaOptions = Json & {
  olderThan?: string;
  retentionMonths?: string;
  dryRun?: boolean;
};

const areaChange = (options: AreaOptions): AreaChange => {
  const { olderThan, retentionMonths } = options;
  if (olderThan !== undefined && olderThan !== 'default') parseAge(olderThan);
  if (retentionMonths !== undefined && !/^([1-9]\d{0,3}|none)$/.test(retentionMonths)) {
    throw new ExpectedError(`expected months or "none" for --retention-months, found ${retentionMonths}`);
  }
  const months = retentionMonths === undefined ? undefined : Number(retentionMonths);
  return {
    olderThan: olderThan === 'default' ? null : olderThan,
    retentionMonths: retentionMonths === 'none' ? null : months,
  };
};

/** Only `lastro retention` shortens a period, because it shows what that would delete and asks for a confirmation. */
const refuseShorterPeriod = async (
  db: Db,
  areaId: string,
  months: number | null | undefined,
): Promise<void> => {
  const [area] = await readRetention(db, areaId);
  if (months === undefined || !shortensPeriod(area, months)) return;

  const period = months === null ? 'none' : `${months}mo`;
  throw new ExpectedError(
    `nothing was changed: ${areaId} keeps its orders for ${area?.months} months, and a shorter period needs a confirmation. Run \`lastro retention ${areaId} --period ${period}\``,
    1,
  );
};

/** Implements `lastro archive area [ID]`. */
export const areaCommand = (
  context: CliContext,
  areaId: string | undefined,
  options: AreaOptions,
): Promise<void> =>
  withArchive(context, async ({ pool, lake, clock, journal }) => {
    const change = areaChange(options);
    const commandFor = (id: string): string =>
      `lastro archive area ${id} --retention-months ${change.retentionMonths}`;
    // The id is not checked when a period is removed, so that a mistake can be undone.
    const warning =
      areaId !== undefined &&
      (change.retentionMonths
        ? await checkArea({ db: pool, lake }, areaId, commandFor)
        : change.olderThan && (await checkAgedArea(pool, areaId)));
    if (Object.values(change).some((value) => value !== undefined)) {
      if (areaId === undefined) throw new ExpectedError('expected the id of an area to change');
      await refuseShorterPeriod(pool, areaId, change.retentionMonths);
      if (!options.dryRun) {
        // Refuse the change if the database was restored and is behind the journal, since its area rules are
        // outdated. If the object store is unavailable, skip that check, so that a retention period can still
        // be set.
        if (await isBehind(journal).catch(() => false)) throw new DatabaseBehindError();
        await transaction(pool, (tx) => changeArea(tx, areaId, change, { by: operator(), now: clock() }));
        await publishOrWarn(context);
      }
    }
    const areas = (await listAreas(pool)).filter((rules) => areaId === undefined || rules.areaId === areaId);
    const lines = areas.map(
      ({ areaId: id, olderThan, retentionMonths, hold }) =>
        `${id.padEnd(14)} age ${olderThan ?? 'default'}, retention ${retentionMonths === null ? 'none' : plainCount(retentionMonths, 'month')}${hold ? `, LEGAL HOLD since ${hold.since.toISOString().slice(0, 10)}: ${hold.reason}` : ''}`,
    );
    await writeOutput(context, options.json, areas, lines.join('\n') || 'No area-specific rules.');
    if (warning) await write(context.stderr, `warning: ${warning.message}\n`);
    if (
      change.retentionMonths &&
      areaId !== undefined &&
      !(await readRetention(pool, areaId))[0]?.appliesToDesk
    )
      await write(
        context.stderr,
        `note: ${periodSparesDeskOrdersNotice({ areaId, retentionMonths: change.retentionMonths }).message}\n`,
      );
  });

/** Prints the public keys that verify receipts: `lastro archive keys > keys.json`. */
export const keysCommand = (context: CliContext): Promise<void> =>
  withArchive(context, async ({ keys }) =>
    write(context.stdout, `${JSON.stringify(publicJwks(keys), null, 2)}\n`),
  );
