import { escapeIdentifier } from 'pg';
import { z } from 'zod';
import { declaredCpfs, withLakeDeps } from '../lake/lake.ts';
import { eraseOrders, rememberFiles } from '../orders/orders.ts';
import {
  addJournalEntry,
  type Journal,
  publishJournal,
  subjectHasher,
  subjectHashes,
} from '../platform/journal/journal.ts';
import { type Backlog, bodiesOf } from '../platform/journal/replay.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { idsOfPerson } from '../platform/privacy/person-ids.ts';
import { expireReports } from '../reports/reports.ts';
import type { Search } from './contract.ts';
import { eraseStage, identifySubject } from './stages.ts';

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

type Entry = z.output<typeof entryShape>;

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

    const subject = await identifySubject(journal, { cpf, at: erasure.at, until: erasure.at });
    const { desk, mandates } = await eraseStage('database', { ...erasure, ...subject, dryRun: false });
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
  { journal, config, lake }: Pick<Search, 'config' | 'lake'> & { readonly journal: Journal },
  backlog: Backlog,
): Promise<() => Promise<void>> => {
  const erasures = bodiesOf(backlog, entryKind).map((body) => entryShape.parse(body));
  if (erasures.length === 0) return async () => {};

  const { db } = journal;
  const hashesOf = await subjectHashes(journal);
  const wanted = new Set(erasures.map(({ subject }) => subject));
  const cpfs = new Map<string, string>();
  await withLakeDeps({ config, pool: db, lake }, async (deps) => {
    for await (const batch of declaredCpfs(deps))
      for (const cpf of batch) for (const hash of hashesOf(cpf)) if (wanted.has(hash)) cpfs.set(hash, cpf);
  });

  const replay = async (keepsSnapshots: boolean): Promise<void> => {
    for (const { subject, at, heldAreas } of erasures) {
      const cpf = cpfs.get(subject);
      if (cpf && heldAreas)
        await eraseStage('lake', { config, db, lake, cpf, at, heldAreas, dryRun: false, keepsSnapshots });
    }
  };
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
