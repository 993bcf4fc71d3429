import { archivedOrdersTable } from '../archive/archive.ts';
import {
  aroundDamage,
  completeEarlierBuilds,
  damageOf,
  type FinishedTables,
  findDamagedTables,
  formatTableName,
  type Lake,
  listTables,
} from '../lake/lake.ts';
import { filesOfPerson } from '../orders/orders.ts';
import type { CliContext } from '../platform/cli/context.ts';
import { openJournal, publishJournal } from '../platform/journal/journal.ts';
import { requireCurrentDatabase } from '../platform/journal/state.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { readHolds, rowHolds } from '../platform/privacy/holds.ts';
import { importJournalledErasures } from '../platform/privacy/journalled-erasures.ts';
import {
  readErasedPeople,
  renewKeptRecords,
  startSuppression,
  suppressionDeps,
  suppressionIdsOf,
} from '../platform/privacy/suppressions.ts';
import { recordAudit } from '../platform/security/audit.ts';
import { completeReceipts } from '../publish/publish.ts';
import type { StageInputs } from './contract.ts';
import { watchLoads } from './final-loads.ts';
import { requireLinks, withLakeAliases } from './lake-aliases.ts';
import { leftoversOf } from './leftovers.ts';
import { lookUpPerson } from './lookup.ts';
import { declarationsOf } from './receipt/lost-declarations.ts';
import { generalHolds, type KeptByHold, keptByHolds, keptRecords, outcomeOf } from './receipt/outcome.ts';
import { storeReceipt } from './receipt/receipts.ts';
import { openErasureJournal } from './replay.ts';
import type { ErasureResult } from './result.ts';
import { eraseStage } from './stages.ts';
import { summariseErasure } from './summary.ts';
import type { SummaryLine } from './summary-line.ts';
import { setBlock } from './suppressions/suppressions.ts';
import { unarchivedLeftovers } from './unarchived-orders.ts';
import { withPeriodsInForce } from './wording.ts';

/** What `lastro erase --json` prints. */
export type PersonErased = ErasureResult & {
  readonly holds: readonly KeptByHold[];
  /** Whether the person's new lake rows stay out, or would after this dry run. */
  readonly isBlocked: boolean;
  /** Whether `toDo` has anything. Data that must be kept needs no action. */
  readonly needsAction: boolean;
  readonly toDo: readonly SummaryLine[];
};

/** Expiring snapshots would copy their held rows only after the copies were searched for the person. */
const updateHeldCopies = async (lake: Lake): Promise<void> => {
  for (const name of await listTables(lake)) await lake.holds?.keep(formatTableName(name));
};

/**
 * Erases a person from every data store, lists the data that remains, and stores a receipt. Safe to kill and to repeat.
 * @param request `client` is the person's client id in the archive. `block` also filters out their future lake rows.
 */
export const erasePerson = async (
  context: CliContext,
  lake: Lake,
  request: Omit<StageInputs['archive'], 'context'> &
    Pick<StageInputs['lake'], 'notTheirs'> & { readonly block?: boolean | undefined },
): Promise<PersonErased> => {
  const { cpf, reference, by, dryRun } = request;
  const [config, db] = [context.config(), await context.postgres()];
  const journal = openJournal(config, db, lake.store);
  await requireCurrentDatabase(journal);
  const graph = await requireLinks({ config, db, lake });
  if (!dryRun) await importJournalledErasures(journal);

  await findDamagedTables(lake);
  const { archive } = await aroundDamage(lake, async () =>
    damageOf(lake).has(archivedOrdersTable)
      ? { archive: null }
      : eraseStage('archive', { ...request, context }),
  );

  const at = new Date();
  const inForce = await readHolds(db);
  const holds = rowHolds(inForce, cpf);
  const isHeld = (holds.personHold ?? holds.broadHold) !== undefined;
  const known = await lookUpPerson(journal, { cpf, at });
  const subject = await aroundDamage(lake, () => withLakeAliases({ config, db, lake }, known));
  const erasure = { ...request, ...subject, ...holds, db, at, config, lake, isHeld };

  const record = dryRun ? undefined : await openErasureJournal(journal, cpf);
  if (!dryRun)
    await startSuppression(suppressionDeps(config, db), { cpf, reference, at, key: await journal.secret() });
  const suppressed = (await readErasedPeople(suppressionDeps(config, db))).find(cpf);
  if (request.block && suppressed && !dryRun)
    await setBlock(journal, suppressed.suppressions[0].id, true, { by, at });

  const { desk, mandates, mail, reports, freeText } = await eraseStage('database', {
    ...erasure,
    suppressed,
    reports: archive?.reports ?? [],
  });
  const files = await filesOfPerson(db, subject.personIds, desk.erased);
  const orders = desk.erased.map(({ orderId }) => orderId);
  const keptOrders = desk.kept.map(({ orderId }) => orderId);
  await record?.({
    reference,
    by,
    at,
    ...holds,
    suppressionIds: await suppressionIdsOf(suppressionDeps(config, db), cpf),
    declarations: declarationsOf(graph),
    orders,
    keptOrders,
    reports: [...reports],
    mails: mail.dropped,
  });

  if (!dryRun) await aroundDamage(lake, () => updateHeldCopies(lake));
  const finalLoadsOf = await watchLoads(db, lake);
  const finished: FinishedTables = new Map();
  const eraseLake = () => aroundDamage(lake, () => eraseStage('lake', { ...erasure, finished }));
  const lakeStage = await (dryRun ? eraseLake() : renewKeptRecords(db, suppressed, eraseLake));
  const { tables: inLake, queryResults } = lakeStage.lake;
  for (const { table: resource, rows, files } of dryRun ? [] : inLake.erased)
    await recordAudit(db, { at, by, action: 'lake.erase', resource, detail: { reference, rows, files } });

  const rest = await eraseStage('rest', { ...erasure, inLake });
  const leftovers = leftoversOf({
    ...erasure,
    archive,
    desk,
    files,
    mandates,
    ...lakeStage,
    lake: inLake,
    ...rest,
  });
  const unarchived = await unarchivedLeftovers(
    { db, config },
    {
      clientIds: [cpf, request.client],
      copies: archive?.copies ?? [],
      isHeld,
      signal: context.signal,
    },
  );

  const result: ErasureResult = {
    dryRun,
    desk: { erased: orders, kept: desk.kept },
    archive,
    mandates,
    mail: { unsent: mail.unsent, sent: mail.sent },
    reports: [...new Set([...reports, ...queryResults])],
    texts: freeText,
    lake: inLake,
    finalLoads: finalLoadsOf(inLake),
    database: withPeriodsInForce(rest.columns.found, config),
    ...leftovers,
    ...unarchived,
    remaining: [...leftovers.remaining, ...unarchived.remaining],
  };
  const general = generalHolds(inForce, result, cpf);
  const kept = keptRecords(result, general);
  const byHold = keptByHolds(inForce, kept, general);
  const { toDo } = summariseErasure({ ...result, holds: byHold });

  if (!dryRun) {
    const [holdIds, outcome] = [byHold.map(({ id }) => id), { ...outcomeOf(result, kept, isHeld), toDo }];
    const run = { reference, personIds: subject.personIds, erasedBy: by, erasedAt: at, holdIds, outcome };
    await transaction(db, (tx) => storeReceipt(tx, run));
    // A worker may have built a model or refreshed a copy before the receipt was stored.
    await completeEarlierBuilds(db, outcome.awaitedBuilds ?? []);
    for (const each of rest.publications) await completeReceipts(db, each, subject.personIds);
    await publishJournal(journal);
  }

  const isBlocked = Boolean(request.block || suppressed?.suppressions[0].isBlocked);
  return { ...result, holds: byHold, isBlocked, needsAction: toDo.length > 0, toDo };
};
