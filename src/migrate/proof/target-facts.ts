import type { Pool } from 'pg';
import { identityCounters } from '../copy/counters.ts';
import type { Plan } from '../plan/plan-file.ts';
import type { Certificate } from '../state/certificate.ts';
import { quotedPath } from '../tsql/names.ts';

/** Counts the target's keys, foreign keys and checks, and lists the constraints that are not validated. */
export const constraintsOf = async (pool: Pool, { tables }: Plan): Promise<Certificate['constraints']> => {
  const { rows } = await pool.query<{ type: string; name: string; validated: boolean }>(
    `SELECT contype AS type, conrelid::regclass || '.' || conname AS name, convalidated AS validated FROM pg_constraint
     WHERE conrelid IN (SELECT to_regclass(t)::oid FROM unnest($1::text[]) AS t) ORDER BY 2`,
    [tables.map(({ target }) => quotedPath(target))],
  );
  const count = (...types: string[]): number => rows.filter(({ type }) => types.includes(type)).length;
  return {
    keys: count('p', 'u'),
    foreignKeys: count('f'),
    checks: count('c'),
    notValidated: rows.filter(({ validated }) => !validated).map(({ name }) => name),
  };
};

/** The value that a sequence of the target generates next. */
export const nextOf = async (pool: Pool, sequence: string): Promise<string> => {
  const { rows } = await pool.query<{ next: string }>(
    `SELECT CASE WHEN seqcycle AND next > seqmax THEN seqmin WHEN seqcycle AND next < seqmin THEN seqmax ELSE next END::text AS next
     FROM ${sequence}, pg_sequence, LATERAL (SELECT last_value::numeric + is_called::integer * seqincrement AS next) AS stepped
     WHERE seqrelid = $1::regclass`,
    [sequence],
  );
  return rows[0]?.next ?? '';
};

/** The next value of every sequence. */
export const sequencesOf = async (
  pool: Pool,
  { sequences }: Plan,
): Promise<NonNullable<Certificate['sequences']>> => {
  const found: NonNullable<Certificate['sequences']> = [];
  for (const each of sequences) found.push({ ...each, next: await nextOf(pool, quotedPath(each.target)) });
  return found;
};

/** The next value of every identity. */
export const identitiesOf = async (pool: Pool, plan: Plan): Promise<Certificate['identities']> => {
  const found: Certificate['identities'] = [];
  for (const { table, column, sequence } of await identityCounters(pool, plan))
    found.push({ column: `${table}.${column}`, next: await nextOf(pool, sequence) });
  return found;
};
