import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice, type OnNotice } from '../../shared/notice.ts';
import { parsesDates } from '../plan/conversions.ts';
import { spellAlike } from '../plan/numbers.ts';
import type { Plan, PlanColumn, PlanTable } from '../plan/plan-file.ts';
import { quotedPath } from '../tsql/names.ts';

const targetTypeUsedNotice = defineNotice({
  code: 'migrate.target_type_used',
  harmlessBecause: 'The proof compares each value in the type that the target really has.',
  message: ({
    target,
    columnTarget,
    type,
    targetType,
  }: {
    target: string;
    columnTarget: string;
    type: string;
    targetType: string;
  }) =>
    `${target}.${columnTarget} is ${type} in the target, but ${targetType} in plan.json. The target's type is used. Correct plan.json, or apply it with \`lastro migrate plan --update\`.`,
});

/**
 * Returns the plan with the numeric and date types that the target's columns really have. The DDL decides them, so a `targetType`
 * that was edited in plan.json alone must not change how values are spelled.
 */
export const withRealTypes = async (db: Db, plan: Plan, notify?: OnNotice): Promise<Plan> => {
  const { rows } = await db.query<{ path: string; name: string; type: string }>(
    `SELECT path, attname AS name, format_type(atttypid, atttypmod) AS type
     FROM unnest($1::text[]) AS path JOIN pg_attribute ON attrelid = to_regclass(path)
     JOIN pg_type t ON t.oid = atttypid AND typtype = 'b' WHERE attnum > 0 AND NOT attisdropped`,
    [plan.tables.map(({ target }) => quotedPath(target))],
  );
  const types = new Map(rows.map(({ path, name, type }) => [`${path}.${name}`, type]));

  const realColumn = ({ target }: PlanTable, column: PlanColumn): PlanColumn => {
    const type = types.get(`${quotedPath(target)}.${column.target}`);
    const readsAlike = parsesDates(column) === parsesDates({ ...column, targetType: type ?? '' });
    if (type === undefined || (spellAlike(column, type) && readsAlike)) {
      return column;
    }

    notify?.(
      targetTypeUsedNotice({ target, columnTarget: column.target, type, targetType: column.targetType }),
    );
    return { ...column, targetType: type };
  };

  const tables = plan.tables.map((table) => ({
    ...table,
    columns: table.columns.map((column) => realColumn(table, column)),
  }));
  return { ...plan, tables };
};
