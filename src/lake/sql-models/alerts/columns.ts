/**
 * Decides which columns of an alert query's result are safe to show in a notification, and which ones split the result
 * into separate alerts (for example, one alert for each `uf`).
 */

import { allRows } from '../../../platform/duckdb/session.ts';
import { defineNotice } from '../../../shared/notice.ts';
import { ModelError, type SqlModel } from '../../model-registry/model.ts';
import { cpfColumns } from '../../policies/cpf-columns.ts';
import { lower } from '../../query/parse-tree/node.ts';
import { impersonalColumns } from '../protection.ts';
import type { ModelDeps } from '../result.ts';
import type { AlertQuery } from '../sql-file/sections.ts';

/** A SQL file's model, and the alerts on its table. */
export type Alerting = { readonly model: SqlModel; readonly alerts: readonly AlertQuery[] };

const maxShownColumns = 8;

const numberOrDate =
  /^(U?(TINY|SMALL|BIG|HUGE)INT|U?INTEGER|FLOAT|DOUBLE|DECIMAL\(\d+,\d+\)|DATE|TIMESTAMP[\w ]*)$/;

export type Column = { readonly name: string; readonly type: string };

export type AlertColumns = {
  /** The columns whose values appear in the notification. */
  readonly shown: readonly Column[];
  /** Each combination of these columns' values is an alert of its own. */
  readonly key: readonly Column[];
};

const has = (names: readonly string[], name: string): boolean => names.map(lower).includes(lower(name));

/** The columns that neither are personal, nor are computed from a personal column, nor look like CPFs. */
const safeColumns = async (deps: ModelDeps, sql: string, columns: readonly Column[]): Promise<Column[]> => {
  const names = columns.map(({ name }) => name);
  const impersonal = await impersonalColumns(deps, sql, names);
  const asText = names.map((name) => ({ name, type: 'string' }));
  const cpfs = await cpfColumns(deps.session, 'alert_rows', asText);

  return columns.filter(({ name }) => impersonal.includes(name) && !cpfs.includes(name));
};

const alertColumnWithheldNotice = defineNotice({
  code: 'lake.alert_column_withheld',
  harmlessBecause: 'The alert still fires, and only withholds a value that may be personal.',
  message: ({ place, name }: { place: string; name: string }) =>
    `${place}: the alert leaves out ${name}, which may be personal data`,
});

const alertKeyWithheldNotice = defineNotice({
  code: 'lake.alert_key_withheld',
  harmlessBecause:
    'The alert still fires and counts every row, and only withholds a value that may be personal.',
  message: ({ place, name }: { place: string; name: string }) =>
    `${place}: the alert does not show ${name}, and does not notify again for another ${name}. If ${name} is not personal data, add \`-- label: ${name}\` below that line`,
});

/**
 * Picks the shown and key columns from `alert_rows`, the result of `sql`. A text column may hold undeclared personal
 * data, so it is shown only if `-- show:` or `-- label:` lists it.
 * @throws ModelError if a listed column is not in the query's result
 */
export const alertColumns = async (
  deps: ModelDeps,
  { model }: Alerting,
  alert: AlertQuery,
  sql: string,
): Promise<AlertColumns> => {
  const place = `${model.label}:${alert.line}`;
  const described = await allRows(deps.session.connection, 'DESCRIBE alert_rows');
  const columns = described.map((row) => ({
    name: String(row['column_name']),
    type: String(row['column_type']),
  }));

  const names = columns.map(({ name }) => name);
  const requested = [...alert.label, ...alert.show];
  const missing = requested.filter((name) => !has(names, name));
  if (missing.length > 0)
    throw new ModelError({ label: place }, `expected the column ${missing.join(', ')} in the alert's SELECT`);

  const safe = await safeColumns(deps, sql, columns);
  const allowed = safe.filter(({ name, type }) => numberOrDate.test(type) || has(requested, name));
  const keyNames = alert.label.length > 0 ? alert.label : model.key;

  for (const column of columns.filter((each) => !allowed.includes(each))) {
    const { name } = column;
    if (has(requested, name)) deps.notice?.(alertColumnWithheldNotice({ place, name }));
    else if (has(keyNames, name) && safe.includes(column))
      deps.notice?.(alertKeyWithheldNotice({ place, name }));
  }

  return { shown: allowed.slice(0, maxShownColumns), key: allowed.filter(({ name }) => has(keyNames, name)) };
};
