import type { Pool } from 'pg';
import { hasScope, type Principal, visibleAreas } from '../../platform/http/auth.ts';
import { type Db, transaction } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { endOfDay } from '../../shared/local-days.ts';
import { mayApproveFromOutside } from '../access.ts';
import { visibleChangeSql } from '../changes/list-changes.ts';
import { addDays } from '../model/instruments.ts';
import { withRepresented } from '../store/history.ts';
import { describeItems, type ItemRow } from './describe.ts';
import { type List, lists, type WorkItem, type WorkSummary } from './schema.ts';

/**
 * The bank departments (areas) whose pending changes and orders a user may see; null means all departments.
 * All staff see all companies.
 */
export type Reader = { changeAreas: string[] | null; approvesOutside: boolean; orderAreas: string[] | null };

export const operator: Reader = { changeAreas: null, approvesOutside: true, orderAreas: null };

export const readerOf = (principal: Principal): Reader => ({
  changeAreas: visibleAreas(principal),
  approvesOutside: mayApproveFromOutside(principal),
  orderAreas: hasScope(principal, 'orders:read') ? visibleAreas(principal) : [],
});

const localDay = (instant: string): string => `(${instant} AT TIME ZONE 'America/Sao_Paulo')::date`;

/**
 * SQL for the items of one section of the work list, with the parameters from `parametersOf`. The `paging`
 * clause is repeated in the inner query, because the planner would otherwise sort every stored item instead
 * of scanning the primary key.
 */
const itemsSql = (paging = ''): string => `
  (SELECT list, day, cnpj, kind, ref, loses_quorum FROM mandate_work_items i
   WHERE list = $1 AND day BETWEEN $2::date AND $3::date ${paging && `AND ${paging}`})
  UNION ALL
  SELECT 'waiting', day, cnpj, kind, ref, loses_quorum FROM mandate_work_items WHERE $1 = 'waiting' AND list = 'questions'
  UNION ALL
  SELECT $1, day, cnpj, kind, ref, loses_quorum FROM mandate_work_items
  WHERE list = 'vacant' AND $1 = CASE kind WHEN 'quorum' THEN 'quorum' ELSE 'lapses' END
  UNION ALL
  SELECT 'lapses', ${localDay("(valida_ate - interval '1 millisecond')")}, parte, 'kept_answer', resposta_id, false
  FROM respostas_revisao
  WHERE $1 = 'lapses' AND valida_ate > $4 AND valida_ate <= $5 AND revogada_em IS NULL AND length(parte) = 14
    AND ($6::text[] IS NULL OR area_id = ANY ($6))
  UNION ALL
  SELECT 'waiting', ${localDay('since')}, cnpj, 'order', envelope_id, true
  FROM orders_held_by_upgrade WHERE $1 = 'waiting' AND ($6::text[] IS NULL OR area_id = ANY ($6))
  UNION ALL
  SELECT 'waiting', ${localDay('proposta_em')},
    CASE WHEN cardinality(chaves) = 1 AND chaves[1] LIKE 'companies %' THEN split_part(chaves[1], ' ', 2) ELSE '' END,
    'change', alteracao_id, false
  FROM alteracoes_mandato WHERE $1 = 'waiting' AND situacao = 'pending' AND ${visibleChangeSql('$7', '$8')}
  UNION ALL
  SELECT 'waiting', ${localDay('changed_at')}, chave, 'unconfirmed', '', NULL
  FROM unconfirmed_mandates WHERE $1 = 'waiting' AND tipo = 'companies'`;

const pagingSql =
  '(i.day, cnpj, kind, ref) > ($9::date, $10, $11, $12) ORDER BY i.day, cnpj, kind, ref LIMIT $13';

/** The work list of mandates as one user may see it at one instant. */
export type WorkList = {
  summary: () => Promise<WorkSummary>;
  page: (
    list: List,
    cursor: string | undefined,
    limit: number,
  ) => Promise<{ items: WorkItem[]; next: string | null }>;
  /** Yields every item of the `wanted` sections of the work list, in order. */
  all: (wanted?: readonly List[]) => AsyncGenerator<WorkItem & { list: List }>;
};

type Asked = { now: Date; days: number; reader: Reader };

const parametersOf = ({ now, days, reader }: Asked, list: List): unknown[] => {
  const today = dayInBrazil(now);
  const until = addDays(today, days);
  const changeAreas = reader.changeAreas?.map((area) => `areas ${area}`) ?? null;
  const range = list === 'waiting' ? ['-infinity', 'infinity'] : [today, until];
  return [list, ...range, now, endOfDay(until), reader.orderAreas, changeAreas, reader.approvesOutside];
};

const readSummary = async (db: Db, asked: Asked, unconfirmed: number): Promise<WorkSummary> => {
  const count = async (rows: string, values: unknown[]): Promise<number> =>
    (await db.query<{ n: number }>(`SELECT count(*)::int AS n FROM ${rows}`, values)).rows[0]?.n ?? 0;
  const day = dayInBrazil(asked.now);
  const counts = { lapses: 0, quorum: 0, waiting: 0 };
  for (const list of lists) counts[list] = await count(`(${itemsSql()}) i`, parametersOf(asked, list));
  const notAnalysed = await count('mandate_analyses WHERE due <= $1', [day]);
  return { day, until: addDays(day, asked.days), counts, notAnalysed, unconfirmed };
};

const openWorkList = async (db: Db, asked: Asked): Promise<WorkList> => {
  const { rows: undone } = await db.query<{ key: string }>(
    "SELECT chave AS key FROM unconfirmed_mandates WHERE tipo IN ('companies', 'people')",
  );
  const doubtful = new Set(
    undone.length > 0
      ? await withRepresented(
          db,
          undone.map(({ key }) => key),
        )
      : [],
  );
  const page: WorkList['page'] = async (list, cursor, limit) => {
    const { rows } = await db.query<ItemRow>(
      `SELECT to_char(day, 'YYYY-MM-DD') AS day, cnpj, kind, ref, loses_quorum AS "losesQuorum"
       FROM (${itemsSql(pagingSql)}) i WHERE ${pagingSql}`,
      [...parametersOf(asked, list), ...(cursor?.split('.') ?? ['-infinity', '', '', '']), limit + 1],
    );
    const shown = rows
      .slice(0, limit)
      .map((row) => (list !== 'waiting' && doubtful.has(row.cnpj) ? { ...row, losesQuorum: null } : row));
    const last = rows.length > limit ? shown.at(-1) : undefined;
    const next = last ? [last.day, last.cnpj, last.kind, last.ref].join('.') : null;
    return { items: await describeItems(db, shown, asked.now), next };
  };
  return {
    summary: () => readSummary(db, asked, undone.length),
    page,
    async *all(wanted = lists) {
      for (const list of wanted)
        for (let cursor: string | null | undefined; cursor !== null; ) {
          const { items, next } = await page(list, cursor, 1_000);
          yield* items.map((item) => ({ ...item, list }));
          cursor = next;
        }
    },
  };
};

/**
 * Reads the work list in one database snapshot, so that each item is described from the mandate version that
 * produced it.
 */
export const withWorkList = <Result>(
  db: Pool,
  asked: Asked,
  read: (workList: WorkList) => Promise<Result>,
): Promise<Result> =>
  transaction(db, async (tx) => {
    await tx.query('SET TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY');
    return read(await openWorkList(tx, asked));
  });
