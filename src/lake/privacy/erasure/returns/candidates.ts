/** A cheap pre-filter that selects the incoming rows which may contain an erased person's CPF or code. */

import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows } from '../../../../platform/duckdb/session.ts';
import { personIdSql } from '../../../../platform/privacy/person-ids.ts';
import { bucketCount, type ErasedPeople } from '../../../../platform/privacy/suppressions.ts';
import { cpfCandidatesDuckDb } from '../../../../shared/cpf-mentions.ts';
import { candidateCodesSql } from '../../links/scans.ts';
import { isAmongSql } from '../matching.ts';
import { anyOf, listSql } from '../mentions.ts';
import type { CodeOwners } from './code-owners.ts';
import type { Watched } from './row-identity.ts';

/**
 * Returns SQL that casts a plain number or a formatted CPF to BIGINT, and gives null for other text. This fast path
 * avoids a regex search for most values.
 */
const numberSql = ({ text }: Watched): string => `CASE WHEN ${text} >= ':' OR ${text} < '0' THEN NULL
  WHEN ${text} LIKE '___.___.___-__' THEN TRY_CAST(replace(replace(${text}, '.', ''), '-', '') AS BIGINT)
  WHEN strlen(${text}) <= 11 AND NOT contains(${text}, '.') THEN TRY_CAST(${text} AS BIGINT) END`;

const numbersSql = ({ text }: Watched): string => cpfCandidatesDuckDb(text);

/** The sentinel bucket for a text with several possible CPFs. Such a text always passes the pre-filter. */
const unusual = -1;

const bucketSql = (column: Watched): string => `coalesce(${numberSql(column)} % ${bucketCount},
  CASE WHEN regexp_matches(${column.text}, '[0-9]{3}') THEN
    list_transform([${numbersSql(column)}], lambda __all: if(len(__all) > 1, ${unusual}, __all[1] % ${bucketCount}))[1] END)`;

/**
 * Returns a SQL condition that is true if the column has a CPF whose bucket (CPF % `bucketCount`) is in `buckets`.
 * False positives are possible, but rare.
 */
export const mayHaveCpfSql = (column: Watched, buckets: readonly number[]): string =>
  column.isDocument
    ? `list_has_any(list_transform(${numbersSql(column)}, lambda __n: __n % ${bucketCount}), '[${buckets}]'::BIGINT[])`
    : `${bucketSql(column)} IN ${listSql([unusual, ...buckets], 'BIGINT')}`;

/**
 * Returns the buckets (CPF % `bucketCount`) of the `unindexed` people who appear in `relation`. These people were
 * erased by a release that stored only a hash of the CPF, so finding them means hashing every CPF in `relation`.
 */
const unindexedBuckets = async (
  connection: DuckDBConnection,
  { unindexed, keys }: ErasedPeople,
  watched: readonly Watched[],
  relation: string,
): Promise<number[]> => {
  const buckets: number[] = [];
  for (const key of unindexed.length > 0 ? keys : []) {
    const { sql, parameters } = personIdSql(`lpad(n::VARCHAR, 11, '0')`, Buffer.from(key, 'hex'));
    const found = await connection.runAndReadAll(
      `SELECT n % ${bucketCount} FROM (SELECT DISTINCT unnest(flatten([${watched.map(numbersSql)}])) AS n FROM ${relation})
       WHERE ${sql} IN ${listSql(unindexed, 'VARCHAR')}`,
      parameters,
    );
    for (const [bucket] of found.getRows()) buckets.push(Number(bucket));
  }
  return buckets;
};

/** Returns a SQL condition that matches every row with an erased person's CPF or code, with few false positives. */
export const isCandidateSql = async (
  connection: DuckDBConnection,
  people: ErasedPeople & CodeOwners,
  watched: readonly Watched[],
  relation: string,
): Promise<string> => {
  const withCpfs = watched.filter(({ subject }) => !subject?.target);
  const unindexed = withCpfs.length > 0 ? await unindexedBuckets(connection, people, withCpfs, relation) : [];
  const conditions = withCpfs.map((column) => mayHaveCpfSql(column, [...people.buckets, ...unindexed]));

  for (const { subject, text } of watched) {
    const buckets = subject?.target && (await people.bucketsOf(subject.target));
    if (!subject?.target || !buckets || buckets.size === 0) continue;

    const found = await allRows(connection, candidateCodesSql(relation, text, buckets));
    conditions.push(
      isAmongSql(
        text,
        await people.lookUp(
          subject.target,
          found.map(({ code }) => String(code)),
        ),
      ),
    );
  }
  return anyOf(conditions);
};
