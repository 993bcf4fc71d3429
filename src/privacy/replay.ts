import { escapeIdentifier } from 'pg';
import { z } from 'zod';
import { declaredCpfs, readLinkGraph, requirePolicyFile, withLakeDeps } from '../lake/lake.ts';
import { eraseOrders, rememberFiles } from '../orders/orders.ts';
import {
  addJournalEntry,
  type Journal,
  publishJournal,
  subjectHasher,
  subjectHashes,
} from '../platform/journal/journal.ts';
import { type Backlog, bodiesOf, upsertRows } from '../platform/journal/replay.ts';
import { type Db, transaction } from '../platform/postgres/pool.ts';
import { idsOfPerson } from '../platform/privacy/person-ids.ts';
import { readErasedPeople } from '../platform/privacy/suppressions.ts';
import { expireReports } from '../reports/reports.ts';
import { cpfCandidatesPostgres, unknownCpf } from '../shared/cpf-mentions.ts';
import type { Search } from './contract.ts';
import { withLakeAliases } from './lake-aliases.ts';
import { lookUpPerson } from './lookup.ts';
import { places } from './places.ts';
import { declarationsOf, reopenReceipts } from './receipt/lost-declarations.ts';
import { eraseStage } from './stages.ts';
import { replaySuppressions } from './suppressions/suppressions.ts';

const entryKind = 'person.erasure';

const entryShape = z.object({
  /** The keyed hash of the CPF. */
  subject: z.string(),
  reference: z.string(),
  by: z.string(),
  at: z.coerce.date(),
  /**
   * The bank areas that were under a legal hold. Absent in journal entries from releases that did not erase
   * from the lake.
   */
  heldAreas: z.array(z.string()).readonly().optional(),
  heldKeys: z.record(z.string(), z.string()).default({}),
  personHold: z.string().optional(),
  broadHold: z.string().optional(),
  /**
   * The ids of the person's suppressions, which keep erased records from being loaded again. Replay uses them to find
   * identifiers such as customer numbers, even if no restored row has the person's CPF.
   */
  suppressionIds: z.array(z.string()).optional(),
  /** A hash of each lake table's privacy settings at the time of the erasure; see `declarationsOf`. */
  declarations: z.record(z.string(), z.string()).default({}),
  orders: z.array(z.string()),
  /** The orders that stayed. The restore may have lost the reason, such as a longer period in a mandates file. */
  keptOrders: z.array(z.string()).default([]),
  reports: z.array(z.string()),
  /** The ids of the e-mails that must never be sent. */
  mails: z.array(z.string()).default([]),
});

type Entry = z.output<typeof entryShape>;

/** An entry with `isHeld` and without `heldKeys` is from release 0.5.0 or earlier, in which every hold was broad. */
const parseEntry = (body: Record<string, unknown>): Entry => {
  const entry = entryShape.parse(body);
  const wasBroad = body['isHeld'] === true && !('heldKeys' in body);
  return wasBroad ? { ...entry, broadHold: entry.heldAreas?.[0] ?? 'an area' } : entry;
};

/**
 * Returns the function that journals a person's erasure, so that it is reapplied after a restore. Call this
 * before erasing: it throws if the journal's secret is not available.
 */
export const openErasureJournal = async (
  journal: Journal,
  cpf: string,
): Promise<(entry: Omit<Entry, 'subject'>) => Promise<void>> => {
  const subject = (await subjectHasher(journal))(cpf);

  return async (entry) => {
    await addJournalEntry(journal.db, entryKind, { subject, ...entry });
    await publishJournal(journal);
  };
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

/** Reapplies what a restore undid of the holds, periods and receipts, as they were at `until` or else in the end. */
const replayRules = async (db: Db, backlog: Backlog, until?: string): Promise<void> => {
  const earlier = { ...backlog, entries: backlog.entries.filter(({ at }) => !until || at <= until) };

  await upsertRows(
    db,
    { table: 'legal_holds', key: 'hold_id', updateIf: 't.released_at IS NULL' },
    bodiesOf(earlier, 'privacy.hold'),
  );
  // The archive's reconciliation applies the last state of its areas.
  if (until)
    await upsertRows(db, { table: 'archive_areas', key: 'area_id' }, bodiesOf(earlier, 'archive.area'));
  else
    await upsertRows(
      db,
      { table: 'erasure_receipts', key: 'receipt_id' },
      bodiesOf(earlier, 'privacy.receipt'),
    );
};

/**
 * Reapplies the erasures and the legal holds that a restore undid. Each erasure sees the holds of its own time, so that
 * it keeps what it kept then, and a later hold does not keep what it had erased.
 */
export const replayErasures = async (journal: Journal, backlog: Backlog): Promise<ErasuresReplayed> => {
  const { db } = journal;
  await replaySuppressions(db, backlog);
  const suppressed = await readErasedPeople({ db, personIdKeys: () => journal.knownSecrets?.() ?? [] });

  const erasures = backlog.entries
    .filter(({ kind }) => kind === entryKind)
    .map(({ at, body }) => ({ ...parseEntry(body), journalledAt: at }));
  const cpfs = await findSubjects(journal, new Set(erasures.map(({ subject }) => subject)));
  let orders = 0;
  const keptByMandates = new Set<string>();
  for (const erasure of erasures) {
    await replayRules(db, backlog, erasure.journalledAt);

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

    const subject = await lookUpPerson(journal, { cpf, at: erasure.at, until: erasure.at });
    const isHeld = (erasure.personHold ?? erasure.broadHold) !== undefined;
    const stayed = { kept: { ground: 'retention', until: null } } as const;
    const found = subject.orders.map((order) =>
      erasure.keptOrders.includes(order.orderId) ? { ...order, ...stayed } : order,
    );
    const { desk, mandates } = await eraseStage('database', {
      ...erasure,
      ...subject,
      orders: found,
      suppressed: suppressed.find(cpf),
      db,
      isHeld,
      dryRun: false,
    });
    orders += desk.erased.length;
    if (mandates.kept.some(({ ground }) => ground !== 'legal_hold')) keptByMandates.add(erasure.reference);
  }
  await replayRules(db, backlog);
  await db.query(
    'DELETE FROM open_codes USING legal_holds WHERE owner_id = hold_id AND released_at IS NOT NULL',
  );

  const references = [...new Set(erasures.map(({ reference }) => reference))];
  return { references, orders, keptByMandates: [...keptByMandates] };
};

/**
 * Reapplies the erasures to the lake, which the restore also rolled back. No file may be deleted until the
 * replay is complete, so this keeps the tables' earlier snapshots and returns a function that expires them.
 */
export const replayLakeErasures = async (
  { journal, config, lake }: Pick<Search, 'config' | 'lake'> & { readonly journal: Journal },
  backlog: Backlog,
): Promise<() => Promise<void>> => {
  const erasures = bodiesOf(backlog, entryKind).map(parseEntry);
  if (erasures.length === 0) return async () => {};

  const { db } = journal;
  const hashesOf = await subjectHashes(journal);
  const wanted = new Set(erasures.map(({ subject }) => subject));
  const cpfs = new Map<string, string>();
  const graph = await withLakeDeps({ config, pool: db, lake }, async (deps) => {
    const read = await readLinkGraph(deps);
    for (const { table } of read.tables.values()) requirePolicyFile(deps.policies, table);

    for await (const batch of declaredCpfs(deps))
      for (const cpf of batch) for (const hash of hashesOf(cpf)) if (wanted.has(hash)) cpfs.set(hash, cpf);
    return read;
  });
  const hasLinks = graph.targets.size > 0;

  // Free text may have a name that only the restored lake knows.
  for (const erasure of erasures) {
    const cpf = cpfs.get(erasure.subject);
    if (!cpf || erasure.personHold || erasure.broadHold) continue;

    const subject = await withLakeAliases(
      { config, db, lake },
      await lookUpPerson(journal, { cpf, at: erasure.at }),
    );
    await places.database.freeText.erase({
      ...erasure,
      ...subject,
      db,
      suppressed: undefined,
      isHeld: false,
      dryRun: false,
    });
  }

  const replay = async (keepsSnapshots: boolean): Promise<void> => {
    for (const { subject, at, heldAreas, heldKeys, personHold, broadHold, suppressionIds } of erasures) {
      const cpf = cpfs.get(subject) ?? (hasLinks && suppressionIds ? unknownCpf : undefined);
      if (!cpf || !heldAreas) continue;

      const holds = { heldAreas, heldKeys, personHold, broadHold };
      await eraseStage('lake', {
        config,
        db,
        lake,
        cpf,
        suppressionIds,
        at,
        ...holds,
        dryRun: false,
        keepsSnapshots,
      });
    }
  };
  await replay(true);

  const restored = declarationsOf(graph);
  for (const erasure of erasures) await reopenReceipts(db, erasure, restored);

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
         SELECT candidate.cpf AS value
         FROM ${escapeIdentifier(name)} t, LATERAL (${cpfCandidatesPostgres('ROW(t.*)::text')}) candidate`,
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
