import type { Db } from '../../platform/postgres/pool.ts';
import type { Versioned } from '../model/holdings.ts';
import type { Area, Company } from '../model/schema.ts';
import { readVersionAt } from '../store/records.ts';
import { readParty, readProducts } from './evidence.ts';
import { openDoubts, type Setting } from './open-doubts.ts';
import type { OpenDoubt } from './schema.ts';

/** Examines every company of a file that is about to be stored. Only the number of doubts that are kept is limited. */

export type StagedDoubt = OpenDoubt & { line: number; cnpj: string; name: string };

/** So that a frequent doubt does not hide a rare one. */
const maxOfOneKind = 20;

const batchSize = 500;

type Row = { content: Company; line: number; basedOn: number };

const stagedSql = `SELECT conteudo::json AS content, linha AS line, coalesce(versao, 0) AS "basedOn"
  FROM staged LEFT JOIN mandatos USING (tipo, chave) WHERE tipo = 'companies'`;

async function* stagedCompanies(db: Db): AsyncGenerator<Row> {
  for (let after = ''; ; ) {
    const { rows } = await db.query<Row>(`${stagedSql} AND chave > $1 ORDER BY chave LIMIT ${batchSize}`, [
      after,
    ]);
    yield* rows;
    if (rows.length < batchSize) return;
    after = rows.at(-1)?.content.cnpj ?? '';
  }
}

export const stagedDoubts = async (
  db: Db,
  setting: Setting,
  { isCorrection, signal }: { isCorrection?: boolean | undefined; signal?: AbortSignal },
): Promise<{ doubts: StagedDoubt[]; doubtCount: number }> => {
  await db.query('CREATE INDEX ON staged (tipo, chave)');
  const areas = await db.query<{ area: Area }>(
    "SELECT conteudo::json AS area FROM staged WHERE tipo = 'areas'",
  );
  const products = await readProducts(
    db,
    areas.rows.map(({ area }) => area),
  );

  const readOther = async (cnpj: string): Promise<Versioned | null> => {
    const { rows } = await db.query<Row>(`${stagedSql} AND chave = $1`, [cnpj]);
    return rows[0] ? { content: rows[0].content, version: 0 } : readVersionAt(db, cnpj, null);
  };

  const byCode = new Map<OpenDoubt['code'], StagedDoubt[]>();
  let doubtCount = 0;
  for await (const { content, line, basedOn } of stagedCompanies(db)) {
    signal?.throwIfAborted();
    const { cnpj, name } = content;
    const party = await readParty(
      db,
      cnpj,
      async (key) => (key === cnpj ? { content, version: 0 } : readOther(key)),
      (key) => ({ at: setting.now, isCorrection, products, ...(key === cnpj && { basedOn }) }),
    );

    for (const doubt of party ? await openDoubts(party, setting) : []) {
      const kept = byCode.get(doubt.code) ?? [];
      if (kept.length < maxOfOneKind) byCode.set(doubt.code, [...kept, { line, cnpj, name, ...doubt }]);
      doubtCount += 1;
    }
  }
  return { doubts: [...byCode.values()].flat().sort((one, other) => one.line - other.line), doubtCount };
};
