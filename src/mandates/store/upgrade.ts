import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { addDays } from '../model/instruments.ts';

/** Release 0.5.0 reads some records differently. Its first migration tells when the installation was upgraded. */
const upgradedAtSql = '(SELECT applied_at FROM lastro_migrations WHERE number = 56)';

const noticeDays = 30;

export type RecordAge = {
  changedOn: string;
  /** The days on which a new reading is reported. Absent after them, and once the record has changed. */
  notice?: { from: string; until: string };
};

/** Returns when the given companies' records last changed, or those of all companies. */
export const readRecordAges = async (
  db: Db,
  cnpjs: string[] | null,
  now: Date,
): Promise<Map<string, RecordAge>> => {
  const { rows } = await db.query<{ cnpj: string; changed: Date; upgraded: Date }>(
    `SELECT chave AS cnpj, alterado_em AS changed, ${upgradedAtSql} AS upgraded
     FROM mandatos WHERE tipo = 'companies' AND ($1::text[] IS NULL OR chave = ANY ($1))`,
    [cnpjs],
  );

  const from = dayInBrazil(rows[0]?.upgraded ?? now);
  const notice = { from, until: addDays(from, noticeDays) };
  const isRecent = dayInBrazil(now) <= notice.until;
  return new Map(
    rows.map(({ cnpj, changed, upgraded }) => [
      cnpj,
      { changedOn: dayInBrazil(changed), ...(isRecent && changed < upgraded && { notice }) },
    ]),
  );
};

/** Queues the records of earlier releases for the work list, once. A row in a list that nobody reads records that. */
export const requestAnalysesAfterUpgrade = async (db: Db): Promise<void> => {
  await db.query(
    `WITH earlier AS (SELECT chave FROM mandatos WHERE tipo = 'companies' AND alterado_em < ${upgradedAtSql}),
       marked AS (
         INSERT INTO mandate_work_items (list, day, cnpj, kind, ref)
         SELECT 'upgrades', 'epoch', '', 'release', '0.5.0' WHERE EXISTS (SELECT FROM earlier)
         ON CONFLICT DO NOTHING RETURNING ref)
     SELECT request_mandate_analyses(ARRAY(SELECT chave FROM earlier)) FROM marked`,
  );
};
