import { ExpectedError } from '../../platform/errors.ts';
import type { SourceAccess, SourceSequence, SourceState } from '../plan/model.ts';
import type { SqlServer } from './connection.ts';
import { isTrue, select } from './select.ts';

// Reads database-wide information from the SQL Server catalog.

const unknownSource = (problem: string): ExpectedError =>
  new ExpectedError(
    `The source ${problem}, so masked columns and filtered rows cannot be ruled out. Connect directly to SQL Server or Azure SQL, as a user of the database`,
    1,
  );

/**
 * The major version of `@@VERSION`: 13 is SQL Server 2016. Azure SQL reports 12 and has every feature.
 * @throws ExpectedError if the text has no version
 */
export const majorVersion = (version: string): number => {
  if (version.includes('Azure')) return Number.POSITIVE_INFINITY;

  const [, major] = /(\d+)\.\d+\.\d+/.exec(version) ?? [];
  if (major === undefined) throw unknownSource(`reports an unknown version, ${JSON.stringify(version)}`);
  return Number(major);
};

/** SQL Server returns NULL for a property that it does not know. */
const property = (name: string): string =>
  `CONVERT(nvarchar(4000), DATABASEPROPERTYEX(DB_NAME(), '${name}'))`;

/** Name, version and current state of the database. */
export const readDatabase = async (
  server: SqlServer,
): Promise<{
  server: string;
  database: string;
  collation: string;
  state: SourceState;
  caveats: string[];
}> => {
  const [row] = await select(
    server,
    {
      ...{ version: '@@VERSION', database: 'DB_NAME()', offset: 'DATEPART(tz, SYSDATETIMEOFFSET())' },
      ...{ collation: property('Collation'), updateability: property('Updateability') },
      caveats: property('StandInCaveats'),
      ...{ setReadOnly: 'd.is_read_only', standby: 'd.is_in_standby', snapshotOf: 'd.source_database_id' },
      ...{ snapshot: 'd.snapshot_isolation_state', level: 'd.compatibility_level' },
    },
    // On Azure SQL Database, DB_ID() may differ from `database_id`.
    'FROM sys.databases d WHERE d.name = DB_NAME()',
  );
  if (!row) throw unknownSource('does not list its own database in sys.databases');

  const isReadOnly = row.updateability === 'READ_ONLY';
  // A secondary replica is read-only without having been set to READ_ONLY.
  const isSecondary = isReadOnly && !isTrue(row.setReadOnly);
  return {
    server: row.version.split('\n')[0] ?? '',
    database: row.database,
    collation: row.collation,
    caveats: row.caveats ? row.caveats.split('\n') : [],
    state: {
      isReadOnly,
      isReplica: isSecondary || isTrue(row.standby) || Boolean(row.snapshotOf),
      allowsSnapshots: isTrue(row.snapshot),
      compatibilityLevel: Number(row.level),
      utcOffset: Number(row.offset),
    },
  };
};

/**
 * Reads the login's database permissions. They must be checked because the catalog silently hides objects
 * that the login may not see.
 */
export const readAccess = async (server: SqlServer, major: number): Promise<SourceAccess> => {
  const onDatabase = (name: string): string =>
    `HAS_PERMS_BY_NAME(QUOTENAME(DB_NAME()), 'DATABASE', '${name}')`;
  const [row] = await select(server, {
    definitions: onDatabase('VIEW DEFINITION'),
    unmask: major >= 13 ? onDatabase('UNMASK') : '1',
    denials: `(SELECT COUNT(*) FROM sys.database_permissions p
      WHERE p.state = 'D' AND p.class IN (1, 3) AND p.permission_name IN ('VIEW DEFINITION', 'CONTROL')
        AND (p.grantee_principal_id = DATABASE_PRINCIPAL_ID() OR IS_MEMBER(USER_NAME(p.grantee_principal_id)) = 1))`,
  });
  return { seesDefinitions: isTrue(row?.definitions) && row?.denials === '0', unmasks: isTrue(row?.unmask) };
};

/** Every sequence with its current value. */
export const readSequences = async (server: SqlServer, major: number): Promise<SourceSequence[]> => {
  const whole = (column: string): string => `CONVERT(decimal(38, 0), q.${column})`;
  const rows = await select(
    server,
    {
      ...{
        schema: 's.name',
        name: 'q.name',
        type: 't.name',
        precision: 'q.precision',
        cycles: 'q.is_cycling',
      },
      ...{ start: whole('start_value'), increment: whole('increment'), current: whole('current_value') },
      ...{ min: whole('minimum_value'), max: whole('maximum_value') },
      // Before SQL Server 2017 an unused sequence cannot be told from one that was used once. It is treated
      // as used, since skipping one value is harmless.
      used: whole(major >= 14 ? 'last_used_value' : 'current_value'),
    },
    `FROM sys.sequences q JOIN sys.schemas s ON s.schema_id = q.schema_id
     JOIN sys.types t ON t.user_type_id = q.system_type_id ORDER BY s.name, q.name`,
  );
  return rows.map(({ type, precision, cycles, used, ...row }) => ({
    ...row,
    type: /^(decimal|numeric)$/.test(type) ? `${type}(${precision},0)` : type,
    cycles: isTrue(cycles),
    isUsed: used !== '' || row.current !== row.start,
  }));
};

/** Kinds of objects by their `type` in sys.objects. */
export const objectKinds: Readonly<Record<string, string>> = {
  ...{ P: 'procedures', PC: 'procedures', X: 'procedures', RF: 'procedures' },
  ...{ FN: 'functions', IF: 'functions', TF: 'functions', FS: 'functions', FT: 'functions', AF: 'functions' },
  ...{ SN: 'synonyms', R: 'rules', D: 'bound-defaults', SQ: 'queues', PG: 'plan-guides' },
  ...{ SP: 'security-policies', TR: 'triggers', TA: 'triggers', SO: 'sequences' },
};

/** SQL condition: the object `o` belongs to Management Studio, as `sysdiagrams` and its procedures do. */
export const isToolObjectSql = `o.object_id IN (SELECT e.major_id FROM sys.extended_properties e
  WHERE e.class = 1 AND e.minor_id = 0 AND e.name = 'microsoft_database_tools_support')`;

/** Queries for the kinds of objects that sys.objects does not list. */
const furtherObjects: Readonly<Record<string, string>> = {
  triggers: 'SELECT name FROM sys.triggers WHERE parent_class = 0 AND is_ms_shipped = 0',
  'table-types': 'SELECT name FROM sys.types WHERE is_table_type = 1 AND is_user_defined = 1',
  assemblies: 'SELECT name FROM sys.assemblies WHERE is_user_defined = 1',
  'xml-schemas': 'SELECT name FROM sys.xml_schema_collections WHERE xml_collection_id > 1',
  'partition-schemes': "SELECT name FROM sys.data_spaces WHERE type = 'PS'",
  // Principals 0 to 4 are public, dbo, guest, INFORMATION_SCHEMA and sys.
  'users-and-roles': 'SELECT name FROM sys.database_principals WHERE principal_id > 4 AND is_fixed_role = 0',
  'full-text-indexes': `SELECT CONCAT(s.name, '.', o.name) FROM sys.fulltext_indexes f
    JOIN sys.objects o ON o.object_id = f.object_id JOIN sys.schemas s ON s.schema_id = o.schema_id`,
  // An object is listed once, for its own description and those of its columns.
  descriptions: `SELECT CONCAT(s.name, '.', o.name) FROM sys.objects o JOIN sys.schemas s ON s.schema_id = o.schema_id
    WHERE o.object_id IN (SELECT e.major_id FROM sys.extended_properties e WHERE e.class = 1 AND e.name = 'MS_Description')`,
  'view-indexes': `SELECT CONCAT(s.name, '.', o.name, '.', i.name) FROM sys.indexes i
    JOIN sys.objects o ON o.object_id = i.object_id JOIN sys.schemas s ON s.schema_id = o.schema_id WHERE o.type = 'V'`,
};

/**
 * Lists the source objects that are never migrated, by kind. `objects` holds the rows of sys.objects that no
 * other part of the source's model describes.
 */
export const readOthers = async (
  server: SqlServer,
  objects: readonly { readonly type: string; readonly schema: string; readonly name: string }[],
): Promise<Record<string, string[]>> => {
  const others: Record<string, string[]> = {};
  const add = (kind: string, name: string): void => {
    others[kind] ??= [];
    others[kind].push(name);
  };
  for (const { type, schema, name } of objects) add(objectKinds[type] ?? 'objects', `${schema}.${name}`);
  for (const [kind, sql] of Object.entries(furtherObjects))
    for (const [name] of await server.query(`${sql} ORDER BY 1`)) add(kind, name ?? '');
  return others;
};
