import type { Db } from '../../platform/postgres/pool.ts';
import { counted } from '../../shared/wording/counted.ts';
import { fieldOf } from '../file/read.ts';
import { areaWarnings } from '../model/area-warnings.ts';
import type { Area } from '../model/schema.ts';
import { isKeptByOrders, isLimit, type ParameterChange } from './area-parameters.ts';
import type { InForceDeps } from './in-force.ts';
import type { Preview } from './schema.ts';

type Findings = Preview['findings'];

/** Says which edited settings do not reach the area's open orders, and how many those are. */
const openOrderFindings = async (
  db: Db,
  { id }: Area,
  changes: readonly ParameterChange[],
): Promise<Findings> => {
  const kept = changes.filter(isKeptByOrders);
  if (kept.length === 0) {
    return [];
  }

  // Two counts can each use an index, so that the area's closed orders are not read.
  const { rows } = await db.query<{ undecided: number; decided: number }>(
    `SELECT (SELECT count(*) FROM order_states WHERE area_id = $1 AND is_undecided)::int AS undecided,
       (SELECT count(*) FROM order_states WHERE area_id = $1 AND is_open)::int AS decided`,
    [id],
  );
  const { undecided = 0, decided = 0 } = rows[0] ?? {};

  const decidedStates = 'awaiting_signatures,outdated,on_hold';
  const unreached = [
    {
      edits: kept.filter(isLimit),
      openOrders: decided,
      states: decidedStates,
      why: 'an order that has its quorum stays open',
    },
    {
      edits: kept.filter((change) => !isLimit(change)),
      openOrders: undecided + decided,
      states: `deciding,needs_review,${decidedStates}`,
      why: 'an order keeps the settings with which it was placed, also when it is decided again',
    },
  ].filter(({ edits, openOrders }) => edits.length > 0 && openOrders > 0);

  return unreached.map(({ edits, openOrders, states, why }) => {
    const parameters = edits.map(({ name }) => name);
    const message = `the edit of ${parameters.join(', ')} does not reach ${counted(openOrders, 'open order')}, because ${why}. If an order must follow the edit, cancel or withdraw it and place it again. To list them, run \`lastro order list --area ${id} --state ${states}\``;
    return { severity: 'warning', code: 'open_orders_unchanged', field: '', parameters, openOrders, message };
  });
};

/** Warns of a new area whose id differs from a stored one's only in case. */
const similarIdFindings = async (db: Db, { id }: Area): Promise<Findings> => {
  const { rows } = await db.query<{ other: string }>(
    `SELECT chave AS other FROM mandatos WHERE tipo = 'areas' AND lower(chave) = lower($1) AND chave <> $1`,
    [id],
  );

  return rows.map(({ other }) => ({
    severity: 'warning',
    code: 'area_id_similar',
    field: 'id',
    message: `"${id}" is a new area, and the area "${other}" stays as it is, because ids are case-sensitive; to edit that area, write "${other}"`,
  }));
};

/** Returns the findings of a change to a bank department (area) that is yet to be stored. */
export const areaFindings = async (
  { db, usesStored }: InForceDeps,
  area: Area,
  { isNew, parameters }: { isNew: boolean; parameters: readonly ParameterChange[] },
): Promise<Findings> => [
  ...(usesStored('parameters') ? await openOrderFindings(db, area, parameters) : []),
  ...(isNew ? await similarIdFindings(db, area) : []),
  ...areaWarnings(area).map(({ code, path, message }) => ({
    severity: 'warning' as const,
    code,
    field: fieldOf(path),
    message,
  })),
];
