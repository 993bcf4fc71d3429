/** Screens rows in DuckDB. SQL only narrows them down to a few candidates, which are then judged one by one. */

import { randomUUID } from 'node:crypto';
import { allRows, type DuckSession, quoteName } from '../../../../platform/duckdb/session.ts';
import { openStream } from '../../../../platform/duckdb/stream.ts';
import { byRetention, type Screening, type Verdict } from '../../../../platform/privacy/screening.ts';
import type { ErasedPeople } from '../../../../platform/privacy/suppressions.ts';
import type { Lake } from '../../../iceberg/table.ts';
import { cpfColumns } from '../../../policies/cpf-columns.ts';
import { listSql } from '../mentions.ts';
import { registerWithoutParties } from '../parties-sql.ts';
import { anonymisingSql, needsExactCopy, rowHoldSql } from '../rules.ts';
import type { Subject } from '../subjects.ts';
import { isCandidateSql } from './candidates.ts';
import { type CodeOwners, codeOwners } from './code-owners.ts';
import { type Planned, type RecordShape, readShape } from './identity.ts';
import { retainedCandidatesSql } from './linked-periods.ts';
import { cellsOf, peopleInRow, rowSql, type Watched, watchedIn } from './row-identity.ts';
import { countVerdicts, holdsAgainstBlocks, judgeRecord, type WhyKept } from './verdicts.ts';

/**
 * Whether the table can keep an erased person's incoming row in anonymised form, instead of dropping it. Each column
 * that identifies the person must declare `erase: anonymise`, and their other columns must accept an empty value.
 *
 * Only customer codes and JSON documents qualify (`needsExactCopy`). A row found by a plain CPF column is dropped, as
 * in release 0.7.0.
 */
const isRedeclared = ({ columns }: RecordShape, subjects: readonly Subject[]): boolean => {
  const fixed = columns.filter(({ required, type }) => required && type !== 'string');
  const isAnonymised = (subject: Subject): boolean =>
    subject.erase === 'anonymise' && !fixed.some(({ name }) => subject.own.includes(name.toLowerCase()));
  return subjects.length > 0 && subjects.every(needsExactCopy) && subjects.every(isAnonymised);
};

/**
 * Adjusts what to do with an incoming row to what its table allows. `anonymise` becomes `delete` if it would empty a
 * key column, since the row could then not replace its stored version. It becomes `new` (store the row unchanged) if no
 * declared column identifies the person.
 */
export const feasible = (
  treatment: Verdict['treatment'],
  shape: RecordShape,
  subjects: readonly Subject[],
): Verdict['treatment'] => {
  const anonymises = treatment === 'anonymise' || (treatment === 'delete' && isRedeclared(shape, subjects));
  if (!anonymises) return treatment;
  if (subjects.length === 0) return 'new';
  return subjects.some(({ own }) => own.some((name) => shape.key.includes(name))) ? 'delete' : 'anonymise';
};

/** The digests of the rows to leave out, and of those to anonymise, by whose columns to empty. */
export type Judged = { readonly deleted: string[]; readonly anonymised: Map<Subject, string[]> };

const judgeCandidates = async (
  { lake, session, screening }: { lake: Lake; session: DuckSession; screening: Screening },
  people: ErasedPeople & CodeOwners,
  { shape, watched, candidates }: { shape: RecordShape; watched: readonly Watched[]; candidates: string },
): Promise<Judged> => {
  const { connection } = session;
  const judged: Judged = { deleted: [], anonymised: new Map(shape.subjects.map((subject) => [subject, []])) };
  if ((await allRows(connection, `SELECT 1 FROM ${candidates} LIMIT 1`)).length === 0) return judged;

  const hold = rowHoldSql(
    (shape.original ?? shape).policy,
    shape.columns,
    await holdsAgainstBlocks(lake, screening),
  );
  const stays = await retainedCandidatesSql({ lake, session, screening }, { shape, watched, candidates });
  await using found = await openStream(
    connection,
    `SELECT __row, md5(__row), __held, __retained FROM (
       SELECT ${rowSql(shape, watched)} AS __row, ${hold} AS __held, to_json([${stays}])::VARCHAR AS __retained
       FROM ${candidates})`,
  );

  for await (const batch of found.yieldRows())
    for (const [json, digest, heldBy, retained] of batch as [string, string, string | null, string][]) {
      const holders = peopleInRow(people, shape, watched, json);
      if (holders.length === 0) continue;

      const whyKept: WhyKept = (subject) => {
        const isRetained = JSON.parse(retained)[watched.findIndex((each) => each.subject === subject)];
        return heldBy ?? (isRetained ? byRetention : undefined);
      };
      const verdicts = judgeRecord(
        await screening.judgeIn(shape.table, shape.original?.table),
        holders,
        whyKept,
      ).map((verdict) => ({
        ...verdict,
        treatment: feasible(verdict.treatment, shape, verdict.subjects),
      }));
      if (countVerdicts(screening, shape.table, verdicts)) judged.deleted.push(digest);

      for (const verdict of verdicts) {
        if (verdict.isNew)
          await people.learn(shape.table, verdict, (column) => cellsOf(shape, json).get(column));
        if (verdict.treatment !== 'anonymise') continue;
        for (const subject of verdict.subjects)
          if (subject.erase !== 'keep') judged.anonymised.get(subject)?.push(digest);
      }
    }
  return judged;
};

export type ScreenedRows = {
  /** The relation to write. */
  readonly rows: string;
  readonly leftOut: number;
  /** A small relation of the rows that were left out (`__left_out`) or anonymised, as they arrived. Undefined if none. */
  readonly suppressed?: string;
};

/** `candidates`: a table of the session with the rows that were judged. `digest`: SQL for a row's digest. */
type Examined = Pick<RecordShape, 'columns'> & Readonly<Record<'relation' | 'candidates' | 'digest', string>>;

export const applyJudged = async (
  { session: { connection }, screening }: { session: DuckSession; screening: Screening },
  { deleted, anonymised }: Judged,
  { relation, columns, candidates, digest }: Examined,
): Promise<ScreenedRows> => {
  const changed = [deleted, ...anonymised.values()].flat();
  if (changed.length === 0) {
    await connection.run(`DROP TABLE ${candidates}`);
    return { rows: relation, leftOut: 0 };
  }

  const digested = (rows: string): string => `(SELECT *, ${digest} AS __digest FROM ${rows})`;
  const isAmong = (digests: readonly string[]): string => `(__digest IN ${listSql(digests, 'VARCHAR')})`;
  const anonymising = [...anonymised].flatMap(([subject, digests]) =>
    digests.length > 0 ? [{ ...subject, condition: isAmong(digests) }] : [],
  );
  if (anonymising.some(({ parts }) => parts)) registerWithoutParties(connection, screening.isNameOf);

  const replacements = columns.flatMap((column) => anonymisingSql(column, anonymising));
  const replace = replacements.length > 0 ? `REPLACE (${replacements.join(', ')})` : '';

  return {
    rows: `(SELECT * EXCLUDE (__digest) ${replace} FROM ${digested(relation)} WHERE NOT ${isAmong(deleted)})`,
    leftOut: deleted.length,
    suppressed: `(SELECT *, ${isAmong(deleted)} AS __left_out FROM ${digested(candidates)} WHERE ${isAmong(changed)})`,
  };
};

/**
 * Drops or anonymises incoming rows that were previously erased from `table`, and counts erased people's new rows. This
 * costs an extra scan of `relation`, but only if somebody was erased and a column holds CPFs or codes.
 * @param planned its `columns` describe `relation`, and default to the table's columns
 */
export const screenRows = async (
  { lake, session, screening }: { lake: Lake; session: DuckSession; screening: Screening },
  table: string,
  relation: string,
  planned: Planned = {},
): Promise<ScreenedRows> => {
  const { connection } = session;
  const unchanged = { rows: relation, leftOut: 0 };
  const erased = await screening.withEnded();
  if (erased.ids.length === 0 || !lake.erasures) return unchanged;

  const shape = await readShape(lake, await lake.erasures.policies(), table, planned);
  const isUndeclared = (name: string): boolean =>
    shape.content.includes(name) && !shape.personal.includes(name);
  const undeclared = shape.columns.filter(({ name }) => isUndeclared(name.toLowerCase()));
  const withCpfs = (await cpfColumns(session, relation, undeclared)).map((name) => name.toLowerCase());
  const watched = watchedIn(shape, [...shape.personal, ...withCpfs]);
  if (watched.length === 0) return unchanged;

  const people = { ...erased, ...codeOwners(lake, lake.erasures, screening, erased) };
  const isCandidate = await isCandidateSql(connection, people, watched, relation);
  const candidates = quoteName(`candidates_${randomUUID()}`);
  await connection.run(`CREATE TABLE ${candidates} AS FROM ${relation} WHERE ${isCandidate}`);

  const judged = await judgeCandidates({ lake, session, screening }, people, { shape, watched, candidates });

  // The write finds the candidates again by a hash, which costs less than a second search of their texts.
  const texts = `hash(${watched.map(({ text }) => text)})`;
  const digest = `CASE WHEN ${texts} IN (SELECT ${texts} FROM ${candidates}) THEN md5(${rowSql(shape, watched)}) ELSE '-' END`;
  return applyJudged({ session, screening }, judged, {
    relation,
    columns: shape.columns,
    candidates,
    digest,
  });
};
