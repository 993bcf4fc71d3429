import { quoteName } from '../../platform/duckdb/session.ts';
import type { OnNotice } from '../../shared/notice.ts';
import { tablesOfView } from '../catalog/views.ts';
import type { LakeView } from '../iceberg/catalog.ts';
import type { Lake } from '../iceberg/table.ts';
import { findTable } from '../iceberg/tables.ts';
import type { LakeEngine } from '../query/engine.ts';
import { viewSourceMissingNotice } from './notices.ts';

type Deps = { readonly lake: Lake; readonly engine: LakeEngine; readonly notice: OnNotice };

/** Without SECURITY INVOKER, the view would run with its creator's permissions. Athena always uses the reader's. */
export const trinoViewSql = ({ name, sql }: LakeView): string =>
  `CREATE OR REPLACE VIEW ${name} SECURITY INVOKER AS${sql};`;

/** Athena stores a view's columns as Hive types, whose only timestamp has milliseconds and no zone. */
export const athenaViewSql = async ({ lake, engine, notice }: Deps, view: LakeView): Promise<string> => {
  const create = (select: string): string => `CREATE OR REPLACE VIEW ${view.name} AS${select};`;

  for (const table of tablesOfView(view))
    if (!(await findTable(lake, table))) {
      notice(viewSourceMissingNotice({ name: view.name, table }));
      return create(view.sql);
    }

  const [batch] = await Array.fromAsync(engine.query(`FROM ${view.name} LIMIT 0`));
  const columns = batch?.columns ?? [];
  if (!columns.some(({ type }) => type.startsWith('timestamp'))) return create(view.sql);

  const values = columns.map(({ name, type }) => {
    const column = quoteName(name);
    const inUtc = type.endsWith('with time zone') ? `${column} AT TIME ZONE 'UTC'` : column;
    return type.startsWith('timestamp') ? `CAST(${inUtc} AS timestamp(3)) AS ${column}` : column;
  });
  return create(`\nSELECT ${values.join(', ')}\nFROM (${view.sql}\n) original`);
};
