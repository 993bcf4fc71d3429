/** Screens rows that lack the column that says whose they are, such as those of a partial update, by their key alone. */
import { randomUUID } from 'node:crypto';
import { allRows, type DuckSession, quoteName, quoteText } from '../../../../platform/duckdb/session.ts';
import { personIdSql } from '../../../../platform/privacy/person-ids.ts';
import type { Screening } from '../../../../platform/privacy/screening.ts';
import { type ErasedKey, readErasedKeys } from '../../../../platform/privacy/suppressions.ts';
import { currentSchema } from '../../../iceberg/metadata.ts';
import { planFiles } from '../../../iceberg/scan/scan.ts';
import type { Table } from '../../../iceberg/table.ts';
import { findTable } from '../../../iceberg/tables.ts';
import { type ScanDeps, scanGroups } from '../../../scan.ts';
import { inGroups } from '../../../scan-groups.ts';
import { anyOf, listSql } from '../mentions.ts';
import { anonymised, type Subject } from '../subjects.ts';
import { keyPrefix, type Planned, type RecordShape, type ShapeColumn, shapeOf } from './identity.ts';
import { keySql } from './row-identity.ts';
import { applyJudged, feasible, type Judged, type ScreenedRows } from './rows.ts';

type Deps = ScanDeps & { readonly session: DuckSession; readonly screening: Screening };
type Relation = { readonly rows: string; readonly columns: readonly ShapeColumn[] };

/** @property earlier what the same write stores before these rows */
type Write = Planned & Relation & { readonly earlier: readonly Relation[] };

/** A row under an erased key. `digest` is that of the key; `namesOther`: it has a person in another column. */
type Match = ErasedKey & { readonly subject: Subject; readonly digest: string; readonly namesOther: boolean };

const hasColumn = ({ columns }: Pick<Relation, 'columns'>, wanted: string): boolean =>
  columns.some(({ name }) => name.toLowerCase() === wanted);

const isFilledSql = (relation: Relation, { column }: Subject): string =>
  hasColumn(relation, column)
    ? `coalesce(${quoteName(column)}::VARCHAR NOT IN ('', ${quoteText(anonymised)}), false)`
    : 'false';

const digestSql = ({ key }: RecordShape, { columns }: Relation): string => `md5(${keySql({ key, columns })})`;

async function* findMatches(
  { session, screening }: Deps,
  shape: RecordShape,
  write: Write,
  erased: ReadonlyMap<string, ErasedKey>,
): AsyncGenerator<Match> {
  const namesOther = anyOf(shape.subjects.map((subject) => isFilledSql(write, subject)));

  for (const subject of shape.subjects.filter(({ column }) => !hasColumn(write, column)))
    for (const secret of screening.keys) {
      const text = `${quoteText(keyPrefix(shape, subject))} || ${keySql(shape)}`;
      const { sql, parameters } = personIdSql(text, Buffer.from(secret, 'hex'));
      const found = await session.connection.runAndReadAll(
        `FROM (SELECT ${sql} AS __hash, ${digestSql(shape, write)}, ${namesOther} FROM ${write.rows})
         WHERE __hash IN ${listSql(erased.keys(), 'VARCHAR')}`,
        parameters,
      );

      for (const [hash, digest, isNamed] of found.getRows()) {
        const key = erased.get(String(hash));
        if (key) yield { ...key, subject, digest: String(digest), namesOther: isNamed === true };
      }
    }
}

async function* storedRows(deps: Deps, table: Table, { earlier }: Write): AsyncGenerator<Relation> {
  yield* earlier;

  const plan = await planFiles(deps.lake, table);
  for await (const rows of scanGroups(deps, plan, inGroups(deps, plan.files))) {
    yield { rows, columns: plan.schema.fields };
  }
}

/** Drops the matches whose key is in use again: a deleted row exists, or an anonymised one names a person. */
const withoutReused = async (
  { session }: Deps,
  shape: RecordShape,
  stored: Relation,
  matches: readonly Match[],
): Promise<Match[]> => {
  const digests = matches.map(({ digest }) => digest);
  const filled = shape.subjects.map((subject, at) => `bool_or(${isFilledSql(stored, subject)}) AS __${at}`);
  const rows = await allRows(
    session.connection,
    `SELECT ${digestSql(shape, stored)} AS __digest, ${filled} FROM ${stored.rows}
     WHERE __digest IN ${listSql(digests, 'VARCHAR')} GROUP BY 1`,
  );
  const byDigest = new Map(rows.map((row) => [row['__digest'], row]));

  return matches.filter(({ digest, treatment, subject }) => {
    const row = byDigest.get(digest);
    return !row || (treatment === 'anonymise' && !row[`__${shape.subjects.indexOf(subject)}`]);
  });
};

const judgeMatches = (
  { screening }: Deps,
  shape: RecordShape,
  write: Write,
  matches: readonly Match[],
): Judged => {
  const judged: Judged = { deleted: [], anonymised: new Map(shape.subjects.map((subject) => [subject, []])) };

  for (const [digest, ofKey] of Map.groupBy(matches, (match) => match.digest)) {
    const verdicts = ofKey.map((match) => ({
      ...match,
      treatment: feasible(match.treatment, shape, [match.subject]),
    }));
    const deleting = verdicts.find(({ treatment }) => treatment === 'delete');
    // A row that names somebody else may be theirs by now, so it is only announced.
    const isShared = ofKey.some(({ namesOther }) => namesOther);

    for (const verdict of verdicts) {
      const { subject, hash } = verdict;
      if (hash === deleting?.hash) {
        screening.count(shape.table, { ...verdict, treatment: isShared ? 'new' : 'delete' });
        if (!isShared) judged.deleted.push(digest);
      } else if (!deleting && subject.own.some((name) => hasColumn(write, name))) {
        screening.count(shape.table, verdict);
        judged.anonymised.get(subject)?.push(digest);
      }
    }
  }
  return judged;
};

/** Treats the rows under an erased key as the erasure did. It reads no rows if they have every person's column. */
export const screenPartialRows = async (deps: Deps, name: string, write: Write): Promise<ScreenedRows> => {
  const { lake, session, screening } = deps;
  const unchanged = { rows: write.rows, leftOut: 0 };
  const table = screening.isIdle ? null : await findTable(lake, name);
  if (!table || !lake.erasures) return unchanged;

  const lacking = currentSchema(table.metadata).fields.filter(
    (field) => !hasColumn(write, field.name.toLowerCase()),
  );
  if (lacking.length === 0) return unchanged;

  const columns = [...write.columns, ...lacking];
  const shape = shapeOf(await lake.erasures.policies(), name, table, { ...write, columns });
  const hasKey = shape.key.length > 0 && shape.key.every((column) => hasColumn(write, column));
  if (!hasKey) return unchanged;

  const erased = await readErasedKeys(lake.erasures.db, name);
  let matches = erased.size > 0 ? await Array.fromAsync(findMatches(deps, shape, write, erased)) : [];
  if (matches.length === 0) return unchanged;

  for await (const stored of storedRows(deps, table, write))
    matches = await withoutReused(deps, shape, stored, matches);
  if (matches.length === 0) return unchanged;

  const [digest, digests] = [digestSql(shape, write), matches.map((match) => match.digest)];
  const candidates = quoteName(`candidates_${randomUUID()}`);
  await session.connection.run(
    `CREATE TABLE ${candidates} AS FROM ${write.rows} WHERE ${digest} IN ${listSql(digests, 'VARCHAR')}`,
  );

  const judged = judgeMatches(deps, shape, write, matches);
  return applyJudged(deps, judged, {
    relation: write.rows,
    columns: write.columns,
    candidates,
    digest,
  });
};
