import { ignoresCase } from '../tsql/collations.ts';
import { usEnglish } from '../tsql/language.ts';
import { maxNameBytes, type Naming, storedName, targetName } from '../tsql/names.ts';
import { targetType } from '../tsql/types.ts';
import { cannotSearchCollated, failingSearches } from './collation-advice.ts';
import { type Design, needsTimeZone, offsetText } from './design.ts';
import { differs, type Finding, refused } from './finding.ts';
import { languageDependents } from './language-dependents.ts';
import type { SourceColumn, SourceModel } from './model.ts';
import type { TableDesign } from './tables.ts';
import type { ViewDesign } from './views.ts';

const columnFindings = (table: string, column: SourceColumn, { access }: SourceModel): Finding[] => {
  const path = `${table}.${column.name}`;
  const findings: Finding[] = [];
  if (targetType(column.type) === undefined)
    findings.push({
      id: `converted:${path}`,
      kind: 'loses',
      words: `PostgreSQL has no ${column.type}: the values are moved as text`,
      advice: 'Review `read` of the column in plan.json, and accept this finding there',
    });
  if (column.type === 'rowversion')
    findings.push(
      differs(
        `rowversion:${path}`,
        'The values are kept as bytes, but are no longer set on insert or update',
        'Use a trigger or xmin for optimistic locking',
      ),
    );
  if (column.isMasked && access.unmasks)
    findings.push(
      differs(
        `mask:${path}`,
        'The real values are moved; the mask is not',
        'Restrict the column with privileges or a view',
      ),
    );
  if (column.type === 'xml')
    findings.push(
      differs(
        `xml:${path}`,
        'Stored as text: the target does not check that it is XML',
        'Cast it to xml where needed',
      ),
    );
  return findings;
};

/** Names that collide once they are in lower case and cut to PostgreSQL's limit. */
export const nameFindings = (where: string, names: readonly string[], naming?: Naming): Finding[] => {
  const groups = [...Map.groupBy(names, (name) => storedName(name, naming)).values()].filter(
    ({ length }) => length > 1,
  );
  const advice = 'Change its `target` in plan.json and its name in ddl/';
  return [
    ...groups.map((group) =>
      refused(
        `names:${where}.${group.join('+')}`,
        `${group.join(' and ')} would have one name in PostgreSQL, which keeps ${maxNameBytes} bytes`,
        advice,
      ),
    ),
    ...names
      .filter(
        (name) =>
          storedName(name, naming) !== targetName(name, naming) &&
          !groups.some((group) => group.includes(name)),
      )
      .map((name) =>
        differs(`long-name:${where}.${name}`, `PostgreSQL cuts the name after ${maxNameBytes} bytes`, advice),
      ),
  ];
};

const collationFindings = (
  { source, table, columns }: TableDesign,
  digits: Design['digits'],
  version: number | undefined,
): Finding[] => {
  const unique = source.indexes.filter(({ kind }) => kind !== 'index').flatMap((index) => index.columns);
  const insensitive = columns('').filter(
    ({ name, collation }) => ignoresCase(collation) && !digits.has(`${table.source}.${name}`),
  );
  const sensitive = insensitive.filter(({ isCollated }) => !isCollated).map(({ name }) => name);
  const findings = insensitive
    .filter(({ name, type }) => type.includes('var') && unique.some((column) => column.name === name))
    .map(({ name }) =>
      differs(
        `collation:${table.source}.${name}`,
        'The key stays case-insensitive, but trailing blanks become significant',
        'Trim values in the application',
      ),
    );

  const collated = insensitive.filter(({ isCollated }) => isCollated).map(({ name }) => name);
  if (collated.length > 0 && cannotSearchCollated(version)) {
    findings.push(
      differs(
        `search:${table.source}`,
        `On PostgreSQL ${version}, ${failingSearches} on these columns, which ignore case: ${collated.join(', ')}`,
        'Move to PostgreSQL 18, or write column COLLATE "und-x-icu" in those queries, with ILIKE for LIKE',
      ),
    );
  }

  if (sensitive.length === 0) return findings;
  return [
    ...findings,
    differs(
      `case:${table.source}`,
      `Queries compare these columns case-sensitively in the target, unlike in the source: ${sensitive.join(', ')}`,
      cannotSearchCollated(version)
        ? 'Compare them with lower() or ILIKE in the application, and accept this finding in plan.json'
        : 'Plan with --collation all to keep them case-insensitive (LIKE on them then needs PostgreSQL 18), or accept this finding in plan.json',
    ),
  ];
};

/** In `LIKE`, SQL Server ignores the blanks that pad a `char` value, though not those of an `nchar` one. */
const paddingFindings = ({ table }: TableDesign): Finding[] => {
  const padded = [...table.columns, ...table.computed].filter(({ type }) => /^char\((?!1\))/.test(type));
  if (padded.length === 0) return [];

  return [
    differs(
      `padding:${table.source}`,
      `LIKE 'abc' does not find a char value that is padded with blanks, unlike in the source: ${padded.map(({ source }) => source).join(', ')}`,
      "In the application's queries, write rtrim(column) LIKE, or use =",
    ),
  ];
};

const tableFindings = (
  design: TableDesign,
  model: SourceModel,
  { options: naming, digits }: Design,
  version: number | undefined,
): Finding[] => {
  const { source, table } = design;
  const findings = [
    ...source.columns.flatMap((column) => columnFindings(table.source, column, model)),
    ...nameFindings(
      table.source,
      source.columns.map(({ name }) => name),
      naming,
    ),
    ...collationFindings(design, digits, version),
    ...paddingFindings(design),
  ];
  if (source.temporal === 'current')
    findings.push(
      differs(
        `temporal:${table.source}`,
        'The table and its history move as ordinary tables: the target records no further history',
        'Maintain the period columns and the history with a trigger',
      ),
    );
  if (source.isMemoryOptimized)
    findings.push(
      differs(
        `memory-optimized:${table.source}`,
        'It moves as an ordinary table. A snapshot cannot read it, so cutover compares the whole source without one',
        'Expect a longer freeze, or leave the table out with --exclude',
      ),
    );
  if (source.tracking === 'denied')
    findings.push(
      differs(
        `tracking:${table.source}`,
        'The login cannot read its change tracking, so every run reads the whole table',
        'GRANT VIEW CHANGE TRACKING on it',
      ),
    );
  return findings;
};

const joinFindings = ({ item, trimmedJoins = new Set() }: ViewDesign): Finding[] => {
  if (trimmedJoins.size === 0) return [];

  return [
    differs(
      `text-join:${item.name}`,
      `No ordinary index serves these joins, which follow no validated foreign key and so must ignore trailing blanks: ${[...trimmedJoins].join(', ')}`,
      'Add the foreign key in the source, or index the rtrim expression that the view has in views/',
    ),
  ];
};

const digitFindings = ({ options: { digitKeys = [] }, digits }: Design): Finding[] =>
  digitKeys
    .filter((column) => digits.has(column))
    .map((column) =>
      differs(
        `digits:${column}`,
        'This key holds only digits and punctuation, and is assumed to keep doing so. It and its foreign keys get an ordinary collation, so that LIKE and regular expressions work. Case and trailing blanks would count in it',
        'If it may get letters, as a CNPJ may, remove it from options.digitKeys in plan.json, and run `lastro migrate plan --update`',
      ),
    );

const languageFindings = ({ plan }: Design, model: SourceModel): Finding[] =>
  languageDependents(plan, model).map(({ name, what }) =>
    differs(
      `language:${name}`,
      `Its result depends on the session's language, and is taken as in ${(plan.source.language ?? usEnglish).name}: ${what}`,
      "If the applications' logins have another language, pass it with --source-language",
    ),
  );

const databaseFindings = (design: Design, { database, state }: SourceModel): Finding[] => {
  const findings: Finding[] = [];
  if (needsTimeZone(design))
    findings.push(
      differs(
        `time-zone:${database}`,
        `Expressions read the local time, and the source's current offset, UTC${offsetText(state.utcOffset)}, may not hold all year`,
        'Name the time zone of the source with --time-zone, which `plan` requires',
      ),
    );
  if (state.isReplica)
    findings.push(
      differs(
        `replica:${database}`,
        'The source is a replica: every run reads whole tables',
        'Run cutover against the primary',
      ),
    );
  else if (!state.allowsSnapshots && design.tables.some(({ source }) => source.tracking === 'on'))
    findings.push(
      differs(
        `snapshot:${database}`,
        'Without snapshot isolation, whatever changes while cutover compares it is read again during the freeze',
        'ALTER DATABASE … SET ALLOW_SNAPSHOT_ISOLATION ON',
      ),
    );
  return findings;
};

/** Returns the migration obstacles that the source's catalog reveals, without reading any rows. */
export const findingsOf = (design: Design, model: SourceModel, targetVersion?: number): Finding[] => {
  const planned = new Set([...design.plan.tables, ...design.plan.views].map(({ source }) => source));
  const objects = [...model.tables, ...model.views].filter(({ schema, name }) =>
    planned.has(`${schema}.${name}`),
  );
  return [
    ...design.tables.flatMap((table) => tableFindings(table, model, design, targetVersion)),
    ...[...Map.groupBy(objects, ({ schema }) => schema)].flatMap(([schema, each]) =>
      nameFindings(
        schema,
        each.map(({ name }) => name),
        design.options,
      ),
    ),
    ...design.items.flatMap(({ finding }) => finding ?? []),
    ...design.views.flatMap(joinFindings),
    ...digitFindings(design),
    ...languageFindings(design, model),
    ...databaseFindings(design, model),
  ];
};
