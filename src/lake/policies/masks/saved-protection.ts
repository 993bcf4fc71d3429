/** Keeps each table's masks, and a loaded table's declaration, outside the table, so that they outlive a drop or a restore. */
import { type Backlog, bodiesOf, upsertRows } from '../../../platform/journal/replay.ts';
import type { Db } from '../../../platform/postgres/pool.ts';
import { formatTableName } from '../../iceberg/catalog.ts';
import {
  declaredPersonal,
  ownerProperty,
  type PersonalColumn,
  personalProperty,
  type TableProperties,
} from '../../iceberg/governance.ts';
import { masksAmong, masksChange, masksProperty, rememberedMasks } from '../../iceberg/remembered-masks.ts';
import type { Table } from '../../iceberg/table.ts';
import { mergePersonal } from '../table-policy.ts';

/** Other writers have a definition, which declares their columns again. */
const loadOwner = 'load';

const protectionOf = ({ metadata: { properties } }: Table): Record<string, string> | undefined => {
  const { dropped, listed, found } = rememberedMasks(properties);
  const declared = properties[personalProperty];
  if (declared === undefined && [dropped, listed, found].every((each) => Object.keys(each).length === 0))
    return undefined;

  return {
    [masksProperty]: JSON.stringify({ dropped, listed, found }),
    [personalProperty]: declared ?? '{}',
    [ownerProperty]: properties[ownerProperty] ?? '',
  };
};

/** Saves a table's protection, if it has any. The journal gets each change. */
export const saveProtection = async (db: Db, table: Table): Promise<void> => {
  const protection = protectionOf(table);
  if (!protection) return;

  await db.query(
    `INSERT INTO table_protections AS t (table_name, properties) VALUES ($1, $2)
     ON CONFLICT (table_name) DO UPDATE SET properties = excluded.properties, changed_at = excluded.changed_at
     WHERE t.properties <> excluded.properties`,
    [formatTableName(table.name), JSON.stringify(protection)],
  );
};

export const replayProtections = async (db: Db, backlog: Backlog): Promise<void> => {
  const table = {
    table: 'table_protections',
    key: 'table_name',
    updateIf: 't.changed_at <= excluded.changed_at',
  };
  await upsertRows(db, table, bodiesOf(backlog, 'lake.protection'));
};

type Unprotected = {
  readonly name: string;
  readonly columns: readonly { readonly name: string }[];
  readonly properties: TableProperties;
  /** Whether a saved declaration still applies. Otherwise only its mask does. */
  readonly applies?: (column: PersonalColumn) => boolean;
};

/** Returns the properties that give a new or a restored table the saved protection of its name. They lift no mask. */
export const savedProtection = async (
  db: Db | undefined,
  { name, columns, properties, applies = () => true }: Unprotected,
): Promise<Record<string, string>> => {
  const result = await db?.query<{ properties: TableProperties }>(
    'SELECT properties FROM table_protections WHERE table_name = $1',
    [name],
  );
  const saved = result?.rows[0]?.properties;
  if (!saved) return {};

  const isLoaded = [saved, properties].every((each) => each[ownerProperty] === loadOwner);
  const { redeclared = [], others = [] } = Object.groupBy(declaredPersonal(saved), ([column, declared]) =>
    isLoaded && applies(declared) && columns.some((each) => each.name === column) ? 'redeclared' : 'others',
  );
  const current = declaredPersonal(properties);
  const declaration = JSON.stringify(Object.fromEntries(mergePersonal([...current, ...redeclared])));
  const isRedeclared = declaration !== JSON.stringify(Object.fromEntries(mergePersonal(current)));

  const [masks, earlier] = [rememberedMasks(properties), rememberedMasks(saved)];
  return {
    ...(isRedeclared && { [personalProperty]: declaration }),
    ...masksChange(properties, {
      ...masks,
      dropped: {
        ...masks.dropped,
        ...earlier.dropped,
        ...masksAmong(others.filter(([column]) => !current.some(([own]) => own === column))),
      },
      listed: { ...masks.listed, ...earlier.listed },
      found: { ...earlier.found, ...masks.found },
    }),
  };
};
