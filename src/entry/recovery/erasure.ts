import { escapeIdentifier, type Pool } from 'pg';
import { z } from 'zod';
import { declaredCpfs, eraseFromLake, withLakeDeps } from '../../lake/lake.ts';
import { eraseFromMandates, type MandateErasure } from '../../mandates/mandates.ts';
import {
  eraseOrders,
  eraseOrphanedMessages,
  filesOfPerson,
  type OrderFiles,
  ordersOfPerson,
  type PersonsOrder,
  rememberFiles,
} from '../../orders/orders.ts';
import {
  addJournalEntry,
  type Journal,
  publishJournal,
  subjectHasher,
  subjectHashes,
} from '../../platform/journal/journal.ts';
import { type Backlog, bodiesOf } from '../../platform/journal/replay.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { idsOfPerson } from '../../platform/privacy/person-ids.ts';
import { redactMentions } from '../../platform/privacy/redact.ts';
import { identify } from '../../platform/privacy/search.ts';
import {
  blankReportsOnPerson,
  expireReports,
  reportsOnPerson,
  reportsThatMayContain,
} from '../../reports/reports.ts';

/** An erasure of a person from everything in the database. The archive is erased separately. */
export type PersonErasure = {
  readonly cpf: string;
  readonly reference: string;
  readonly by: string;
  readonly at: Date;
  readonly dryRun: boolean;
  /**
   * The time of the original erasure, set when it is replayed after a restore. Orders created later are not
   * erased.
   */
  readonly until?: Date;
  /** Ids of the generated reports that are already known to contain the person's data. */
  readonly reports: readonly string[];
};

export type PersonErased = {
  readonly desk: {
    readonly erased: readonly PersonsOrder[];
    readonly kept: readonly PersonsOrder[];
    readonly files: OrderFiles;
  };
  readonly mandates: MandateErasure;
  readonly reports: readonly string[];
};

const eraseFreeText = async (db: Pool, request: PersonErasure): Promise<void> => {
  const { cpf } = request;
  const { kept } = await eraseFromMandates(db, cpf, { ...request, isHeld: false, dryRun: true });
  await blankReportsOnPerson(db, cpf);
  await redactMentions(db, await identify(db, cpf), kept.length > 0 ? ['mandates'] : []);
};

/**
 * Erases a person from the database, for both `lastro erase` and its replay after a restore. Idempotent, and
 * writes only to the database.
 * @param request `isHeld` is true if any area was under a legal hold at the time, in which case all mandates
 * and free text are kept
 */
const eraseFromDatabase = async (
  journal: Journal,
  request: PersonErasure & { readonly isHeld: boolean },
): Promise<PersonErased> => {
  const { cpf, by, at, reference, dryRun } = request;
  const [{ db }, { until }] = [journal, request];
  const personIds = await idsOfPerson(journal, cpf);
  const [personId = ''] = personIds;
  const orders = (await ordersOfPerson(db, cpf, at)).filter(({ createdAt }) => !until || createdAt <= until);
  const erased = orders.filter(({ kept }) => kept === null);
  const reports = [
    ...new Set([
      ...(await reportsOnPerson(db, cpf)),
      ...(await reportsThatMayContain(db, orders)),
      ...request.reports,
    ]),
  ];
  if (!dryRun) {
    await expireReports(db, reports, at);
    // Redact the person's mentions in free text before deleting their orders and mandate records. Those
    // records hold the names to search for, so a rerun could not find the mentions without them.
    if (!request.isHeld) await eraseFreeText(db, request);
    await rememberFiles(db, personId, erased);
    await eraseOrders(db, erased, { by, at, reference });
    await eraseOrphanedMessages(db, cpf, at);
  }
  const mandates = await eraseFromMandates(db, cpf, { ...request, personId });
  const files = await filesOfPerson(db, personIds, erased);
  return { desk: { erased, kept: orders.filter(({ kept }) => kept !== null), files }, mandates, reports };
};

const entryKind = 'person.erasure';

const entryShape = z.object({
  /** The keyed hash of the CPF. */
  subject: z.string(),
  reference: z.string(),
  by: z.string(),
  at: z.coerce.date(),
  isHeld: z.boolean().default(false),
  /**
   * The bank areas that were under a legal hold. Absent in journal entries from releases that did not erase
   * from the lake.
   */
  heldAreas: z.array(z.string()).optional(),
  orders: z.array(z.string()),
  reports: z.array(z.string()),
});

/** Erases a person from the database, and journals the erasure so that it is reapplied after a restore. */
export const erasePerson = async (
  journal: Journal,
  request: PersonErasure & { readonly heldAreas: readonly string[] },
): Promise<PersonErased> => {
  const { heldAreas } = request;
  const isHeld = heldAreas.length > 0;
  if (request.dryRun) return eraseFromDatabase(journal, { ...request, isHeld });
  const subject = (await subjectHasher(journal))(request.cpf);
  const done = await eraseFromDatabase(journal, { ...request, isHeld });
  const { reference, by, at } = request;
  const orders = done.desk.erased.map(({ orderId }) => orderId);
  await addJournalEntry(journal.db, entryKind, {
    subject,
    reference,
    by,
    at,
    isHeld,
    heldAreas,
    orders,
    reports: done.reports,
  });
  await publishJournal(journal);
  return done;
};

export type ErasuresReplayed = {
  readonly references: readonly string[];
  readonly orders: number;
  /**
   * Request references of the erasures that could not be fully reapplied, because in the restored database a
   * company's mandate still needs the person: the restore undid the end of their term of office.
   */
  readonly keptByMandates: readonly string[];
};

/** Reapplies the erasures that a restore undid. */
export const replayErasures = async (journal: Journal, backlog: Backlog): Promise<ErasuresReplayed> => {
  const { db } = journal;
  const erasures = bodiesOf(backlog, entryKind).map((body) => entryShape.parse(body));
  const cpfs = await findSubjects(journal, new Set(erasures.map(({ subject }) => subject)));
  let orders = 0;
  const keptByMandates = new Set<string>();
  for (const erasure of erasures) {
    // Erase by key the orders that the journal entry lists. In the restored database they may still be open
    // or under a legal hold, so a normal erasure would keep them.
    const { rows } = await db.query<{ orderId: string; areaId: string }>(
      'SELECT envelope_id AS "orderId", area_id AS "areaId" FROM envelopes WHERE envelope_id = ANY ($1)',
      [erasure.orders],
    );
    const cpf = cpfs.get(erasure.subject);
    const [personId] = cpf === undefined ? [] : await idsOfPerson(journal, cpf);
    if (personId) await rememberFiles(db, personId, rows);
    await eraseOrders(db, rows, erasure);
    await expireReports(db, erasure.reports, erasure.at);
    orders += rows.length;
    if (cpf === undefined) continue;
    const { desk, mandates } = await eraseFromDatabase(journal, {
      ...erasure,
      cpf,
      dryRun: false,
      until: erasure.at,
    });
    orders += desk.erased.length;
    if (mandates.kept.some(({ ground }) => ground !== 'legal_hold')) keptByMandates.add(erasure.reference);
  }
  const references = [...new Set(erasures.map(({ reference }) => reference))];
  return { references, orders, keptByMandates: [...keptByMandates] };
};

/**
 * Reapplies the erasures to the lake, which the restore also rolled back. No file may be deleted until the
 * replay is complete, so this keeps the tables' earlier snapshots and returns a function that expires them.
 */
export const replayLakeErasures = async (
  opened: Parameters<typeof withLakeDeps>[0] & { readonly journal: Journal },
  backlog: Backlog,
): Promise<() => Promise<void>> => {
  const erasures = bodiesOf(backlog, entryKind).map((body) => entryShape.parse(body));
  if (erasures.length === 0) return async () => {};
  const [hashesOf, wanted] = [
    await subjectHashes(opened.journal),
    new Set(erasures.map(({ subject }) => subject)),
  ];
  const cpfs = new Map<string, string>();
  await withLakeDeps(opened, async (deps) => {
    for await (const batch of declaredCpfs(deps))
      for (const cpf of batch) for (const hash of hashesOf(cpf)) if (wanted.has(hash)) cpfs.set(hash, cpf);
  });
  const replay = (keepsSnapshots: boolean): Promise<void> =>
    withLakeDeps(opened, async (deps) => {
      for (const { subject, at, heldAreas } of erasures) {
        const cpf = cpfs.get(subject);
        if (cpf && heldAreas)
          await eraseFromLake(deps, { cpf, at, heldAreas, dryRun: false, keepsSnapshots });
      }
    });
  await replay(true);
  return () => replay(false);
};

/**
 * Large tables that are skipped when looking for the CPFs of erased people, because erasures never search
 * them.
 */
const skippedTables = [
  'archive_receipts',
  'evidencias',
  'lake_unreferenced_files',
  'metric_readings',
  'trilha_auditoria',
];

/**
 * Finds the CPFs behind keyed hashes by hashing every value that is spelt like a CPF, small tables first. A person
 * who is not found is not in the database, so there is nothing to erase.
 */
const findSubjects = async (journal: Journal, wanted: ReadonlySet<string>): Promise<Map<string, string>> => {
  const found = new Map<string, string>();
  if (wanted.size === 0) return found;
  const hashesOf = await subjectHashes(journal);
  const { rows: tables } = await journal.db.query<{ name: string }>(
    `SELECT relname AS name FROM pg_class
     WHERE relkind = 'r' AND relnamespace = current_schema()::regnamespace AND relname <> ALL ($1)
       AND has_table_privilege(oid, 'SELECT')
     ORDER BY pg_table_size(oid)`,
    [skippedTables],
  );
  await transaction(journal.db, async (tx) => {
    for (const { name } of tables) {
      await tx.query(
        `DECLARE candidates NO SCROLL CURSOR FOR
         SELECT translate((regexp_matches(ROW(t.*)::text,
           '(?<![0-9])(?:000)?((?:[0-9]{3}[ ./-]?){3}[0-9]{2})(?![0-9])', 'g'))[1], ' ./-', '') AS value
         FROM ${escapeIdentifier(name)} t`,
      );
      while (found.size < wanted.size) {
        const { rows } = await tx.query<{ value: string }>('FETCH 50000 FROM candidates');
        if (rows.length === 0) break;
        for (const value of new Set(rows.map((row) => row.value)))
          for (const hash of hashesOf(value)) if (wanted.has(hash)) found.set(hash, value);
      }
      await tx.query('CLOSE candidates');
    }
  });
  return found;
};
