import { replacedSql } from '../../platform/duckdb/mask-sql.ts';
import { quoteName, quoteText } from '../../platform/duckdb/session.ts';
import type { Principal } from '../../platform/http/auth.ts';
import type { Policies } from '../iceberg/policy-schema.ts';
import { duckType } from '../iceberg/schema/duckdb-types.ts';
import type { Field } from '../iceberg/schema/schema.ts';
import { QueryError } from '../query/engine.ts';
import type { Guard, TableAccess, TableRead } from '../query/guard.ts';
import { columnMaskSql, type RegexDialect } from './column-masks.ts';
import { loadPolicy } from './decide.ts';
import { builtInTables, missingColumnsMessage } from './policies.ts';
import {
  holdsCpfs,
  keyVariable,
  mayHoldOtherCodes,
  pseudonymArea,
  pseudonymColumns,
  pseudonymKey,
  pseudonymSql,
} from './pseudonyms.ts';
import { loadReaderPolicy } from './reader-policy.ts';
import { auditedColumns, mayRead, personalColumns, type TablePolicy } from './table-policy.ts';

/** The caller of a lake query. */
export type LakeReader = Pick<Principal, 'scopes' | 'areas'> & {
  /** Tables whose personal columns the reader is currently allowed to see unmasked. */
  readonly granted: Pick<ReadonlySet<string>, 'has'>;
  /**
   * True for someone with the installation's credentials, who may read every table. Masks and row filters
   * still apply.
   */
  readonly isOperator?: boolean;
  /** True for a credit model or a terminal, which read undeclared columns that are masked only for readers. */
  readonly readsUndeclared?: boolean;
};

/** Personal columns that a query reads, for the audit trail. */
export type PersonalRead = {
  readonly table: string;
  readonly columns: readonly string[];
  readonly clear: boolean;
};

const policyOfRead = async (
  policies: Policies,
  reader: LakeReader,
  read: TableRead,
): Promise<TablePolicy> => {
  const { table, current: schema, sequence } = read;
  if (reader.readsUndeclared)
    return loadPolicy(policies, [table, { schema, properties: read.properties, sequence }], read.find);

  const { properties, ...lookup } = (await read.examined?.(policies)) ?? read;
  return loadReaderPolicy(policies, [table, { schema, properties, sequence }], lookup);
};

/**
 * Returns a guard that enforces the policies on one reader's queries.
 * @param record called before each read of personal columns; if it throws, the query fails
 */
export const guardTables =
  (
    policies: Policies,
    reader: LakeReader,
    record: (read: PersonalRead, policy: TablePolicy) => Promise<void>,
  ): Guard =>
  async (read) => {
    const { table, schema, current, columns } = read;
    const policy = await policyOfRead(policies, reader, read);
    const areaReaders = policy.onlyArea === undefined ? 'lake' : { areas: [policy.onlyArea] };
    if (!mayRead(reader.isOperator ? { readers: areaReaders } : policy, reader)) {
      const readers = policy.readers === 'admin' ? 'administrators of all areas' : 'other areas';
      throw new QueryError(
        `${table} is restricted to ${readers}${policy.closed ? ` (${policy.closed})` : ''}; \`GET /v1/tables\` lists the tables that you can read`,
        { table },
      );
    }
    const rows = rowsOf(read, policy, reader);
    const personal = personalColumns(policy, schema, current);
    const clear = reader.granted.has(table);
    const missing = clear ? undefined : missingColumnsMessage(policies, table, current);
    if (missing) throw new QueryError(missing);

    const pseudonyms = pseudonymColumns(policy, schema, current);
    const used = [...pseudonyms].filter(([name]) => read.named?.has(name));
    const seen = auditedColumns(policy, schema, current).filter(
      (name) =>
        columns === 'all' || columns.has(name.toLowerCase()) || used.some(([, field]) => field.name === name),
    );
    if (policy.needsGrant && !clear && seen.some((name) => personal.has(name)))
      throw new QueryError(
        `${table} is closed (${policy.closed}); change its SQL, or request access to its personal data`,
      );
    if (seen.length > 0)
      await record(
        { table, columns: seen, clear: clear || seen.some((name) => !personal.has(name)) },
        policy,
      );

    const ofCodes = used.filter(([, field]) => mayHoldOtherCodes(field, policy));
    const isBuiltIn = ofCodes.length > 0 && (await builtInTables()).has(table);

    const area = pseudonymArea(reader.areas);
    const masked = clear ? [] : schema.fields;
    return {
      rows,
      hidden: masked.filter((field) => isNulled(field, personal.get(field.name))).map(({ name }) => name),
      pseudonyms: [...pseudonyms.keys()],
      maskedCpfs: clear
        ? []
        : [...pseudonyms.values()].filter((field) => holdsCpfs(field, policy)).map(({ name }) => name),
      pseudonymArea: area,
      nullPseudonyms: isBuiltIn ? [] : ofCodes.map(([name]) => name),
      added: new Map(used.map(([name, field]) => [name, pseudonymSql(field, area)])),
      variables: used.length > 0 ? { [keyVariable]: pseudonymKey(policies, area) } : undefined,
      masks: new Map(
        masked.flatMap((field) => {
          const shown = personal.get(field.name);
          return shown ? [[field.name, maskOf(policy, field, shown)] as const] : [];
        }),
      ),
    };
  };

const rowsOf = (
  { table, schema, current }: TableRead,
  { area }: TablePolicy,
  { areas }: LakeReader,
): TableAccess['rows'] => {
  if (area === undefined || areas.has('*')) return [];
  const id = current.fields.find(({ name }) => name === area)?.id;
  const column = schema.fields.find((field) => field.id === id);
  if (!column)
    throw new QueryError(
      `expected ${table} to have the column ${area}, which is used to filter rows by area`,
    );
  return [{ column: column.name, op: 'in', values: [...areas] }];
};

const duckDb: RegexDialect = {
  matches: (value, pattern) => `regexp_matches(${value}, ${quoteText(pattern)})`,
  replaced: replacedSql,
};

/** Whether a personal column is replaced by NULL. Only strings and lists of strings can be masked. */
const isNulled = ({ type }: Field, shown: 'masked' | 'hidden' | undefined): boolean => {
  const isText =
    type === 'string' || (typeof type !== 'string' && type.type === 'list' && type.element === 'string');
  return shown === 'hidden' || (shown === 'masked' && !isText);
};

/** Returns the SQL that replaces a personal column. */
const maskOf = (policy: TablePolicy, field: Field, shown: 'masked' | 'hidden'): string => {
  const { name, type } = field;
  if (isNulled(field, shown)) return `CAST(NULL AS ${duckType(type)})`;

  return type === 'string'
    ? columnMaskSql(duckDb, policy, name, quoteName(name))
    : `list_transform(${quoteName(name)}, lambda x: ${columnMaskSql(duckDb, policy, name, 'x')})`;
};
