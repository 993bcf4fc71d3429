import { UntranslatableError } from '../tsql/syntax.ts';
import { type Environment, familyOf, lengthOf } from '../tsql/typed.ts';
import { differs, type Item } from './finding.ts';
import { parentOf, type SourceCheck, type SourceForeignKey, type SourceIndex } from './model.ts';
import { quoted, quotedPath, storedName, targetName } from './names.ts';
import { ddlFiles } from './plan-folder.ts';
import { manualItem, type TableDesign, translateFor } from './tables.ts';

const columnList = (columns: readonly string[]): string =>
  columns.map((name) => quoted(targetName(name))).join(', ');

const addConstraint = ({ table }: TableDesign, name?: string): string =>
  `ALTER TABLE ${quotedPath(table.target)} ADD${name === undefined ? '' : ` CONSTRAINT ${quoted(storedName(name))}`}`;

const leftBehind = (kind: string, name: string, reason: string, advice: string): Item => ({
  ...{ kind, name, status: 'left-behind' },
  finding: differs(`${kind}:${name}`, `Not created: ${reason}`, advice),
});

const disabled = (kind: string, name: string): Item =>
  leftBehind(kind, name, 'it is disabled in the source', 'Add it to ddl/ if it should apply in the target');

const untrusted = (name: string, reason: string) =>
  differs(
    `untrusted:${name}`,
    `Created as NOT VALID: ${reason}`,
    'Fix any rows that violate it, then VALIDATE CONSTRAINT. PostgreSQL rejects every update of a row that violates a check',
  );

/** An entry of a B-tree index holds about 2,700 bytes in PostgreSQL; SQL Server has no limit for included columns. */
const fitsInIndex = ({ columns }: TableDesign, names: readonly string[]): boolean => {
  const sizes = columns('')
    .filter(({ name }) => names.includes(name))
    .map(({ type }) =>
      /^(text|binary|other)$/.test(familyOf(type)) && type !== 'rowversion' ? 3 * lengthOf(type) : 16,
    );
  return names.length <= 32 && sizes.reduce((sum, size) => sum + size, 0) <= 2_600;
};

const indexItem = (environment: Environment, design: TableDesign, index: SourceIndex): Item => {
  const kind = index.kind === 'index' ? 'index' : 'key';
  const name = `${design.table.source}.${index.name}`;
  const keys = index.columns.map((column) => column.name);
  const present = new Set(design.columns('').map((column) => column.name));
  if (index.isDisabled) return disabled(kind, name);
  if (index.method)
    return leftBehind(
      kind,
      name,
      `PostgreSQL has no ${index.method} index`,
      'Index the queries that relied on it',
    );
  if (!keys.every((key) => present.has(key)))
    return leftBehind(kind, name, 'one of its columns is not created', 'Recreate it on other columns');
  const moved = (file: string, sql: string, finding?: Item['finding']): Item => ({
    ...{ kind, name, status: 'moved', ddl: { file, sql } },
    finding: index.ignoresDuplicates
      ? differs(
          `${kind}:${name}`,
          'IGNORE_DUP_KEY is lost: a duplicate is an error',
          'Insert with ON CONFLICT DO NOTHING',
        )
      : finding,
  });
  if (index.kind === 'primary key')
    return moved(ddlFiles.keys, `${addConstraint(design, index.name)} PRIMARY KEY (${columnList(keys)});`);
  // NULLS NOT DISTINCT is needed because SQL Server treats two NULLs as duplicates. The source's index name
  // is not reused, because such names are unique per table in SQL Server but per schema in PostgreSQL.
  if (index.kind === 'unique' && index.filter === null)
    return moved(ddlFiles.keys, `${addConstraint(design)} UNIQUE NULLS NOT DISTINCT (${columnList(keys)});`);
  const translation = { kind, name, definition: index.filter ?? '', type: undefined, isImmutable: true };
  const filter = index.filter === null ? undefined : translateFor(environment, design, translation);
  if (filter instanceof UntranslatableError)
    return manualItem(translation, filter, 'The index is not created');
  const isNarrowed = index.included.length > 0 && !fitsInIndex(design, [...keys, ...index.included]);
  const included = isNarrowed ? [] : index.included.filter((each) => present.has(each));
  const list = index.columns.map(
    (column) => `${columnList([column.name])}${column.descending ? ' DESC' : ''}`,
  );
  const clauses = [
    `CREATE ${kind === 'key' ? 'UNIQUE ' : ''}INDEX ON ${quotedPath(design.table.target)} (${list.join(', ')})`,
    included.length > 0 ? `INCLUDE (${columnList(included)})` : '',
    kind === 'key' ? 'NULLS NOT DISTINCT' : '',
    filter ? `WHERE ${filter.sql}` : '',
  ];
  const narrowed = differs(
    `${kind}:${name}`,
    "Created without its included columns, which could exceed PostgreSQL's limits for an index",
    'Add the narrow ones to ddl/ if queries need them',
  );
  return moved(ddlFiles.indexes, `${clauses.filter(Boolean).join(' ')};`, isNarrowed ? narrowed : undefined);
};

const checkItem = (environment: Environment, design: TableDesign, check: SourceCheck): Item => {
  const name = `${design.table.source}.${check.name}`;
  if (check.isDisabled) return disabled('check', name);
  const translation = {
    kind: 'check',
    name,
    definition: check.definition,
    type: undefined,
    isImmutable: false,
  };
  const condition = translateFor(environment, design, translation);
  if (condition instanceof UntranslatableError)
    return manualItem(translation, condition, 'The check is not created');
  const doubt = condition.volatility.has('clock')
    ? 'it reads the clock, so older rows may violate it by now'
    : !check.trusted && 'the source never checked all rows';
  const sql = `${addConstraint(design, check.name)} CHECK ${condition.sql}${doubt ? ' NOT VALID' : ''};`;
  return {
    ...{ kind: 'check', name, status: 'moved', ddl: { file: ddlFiles.keys, sql } },
    finding: doubt ? untrusted(name, doubt) : undefined,
  };
};

const foreignKeyItem = (
  design: TableDesign,
  key: SourceForeignKey,
  parent: TableDesign | undefined,
): Item => {
  const [kind, name] = ['foreign-key', `${design.table.source}.${key.name}`];
  if (key.isDisabled) return disabled(kind, name);
  if (!parent)
    return leftBehind(kind, name, `${parentOf(key)} is not moved`, 'Include that table to keep the key');
  const actions = [
    ...(key.onDelete === 'NO ACTION' ? [] : [` ON DELETE ${key.onDelete}`]),
    ...(key.onUpdate === 'NO ACTION' ? [] : [` ON UPDATE ${key.onUpdate}`]),
    ...(key.trusted ? [] : [' NOT VALID']),
  ];
  const sql = `${addConstraint(design, key.name)}
  FOREIGN KEY (${columnList(key.columns)}) REFERENCES ${quotedPath(parent.table.target)} (${columnList(key.references.columns)})${actions.join('')};`;
  return {
    ...{ kind, name, status: 'moved', ddl: { file: ddlFiles.foreignKeys, sql } },
    finding: key.trusted ? undefined : untrusted(name, 'the source never checked all rows'),
  };
};

/** Adds the keys, indexes, checks, foreign keys and triggers of a table to its design. */
export const addConstraints = (
  environment: Environment,
  design: TableDesign,
  designs: ReadonlyMap<string, TableDesign>,
): void => {
  const { source, table } = design;
  design.items.push(
    ...source.indexes.map((index) => indexItem(environment, design, index)),
    ...source.checks.map((check) => checkItem(environment, design, check)),
    ...source.foreignKeys.map((key) => foreignKeyItem(design, key, designs.get(parentOf(key)))),
    ...source.triggers.map(({ name }): Item => {
      const path = `${table.source}.${name}`;
      const advice = 'If it is still needed, rewrite it in PL/pgSQL and create it after the cutover';
      return {
        kind: 'trigger',
        name: path,
        status: 'manual',
        finding: differs(`trigger:${path}`, 'Not moved: triggers', advice),
      };
    }),
  );
};
