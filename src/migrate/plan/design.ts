import { escapeLiteral } from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { planCollations } from '../tsql/collations.ts';
import type { Language } from '../tsql/language.ts';
import { type Naming, quoted, quotedPath, targetPath } from '../tsql/names.ts';
import { unsupported } from '../tsql/syntax.ts';
import type { Environment } from '../tsql/typed.ts';
import { bigintColumns, type CollationChoice, hasCaseInsensitiveKey } from './columns.ts';
import { commentsFile, descriptionItems, tableComments } from './comments.ts';
import { addConstraints, sharedNames } from './constraints.ts';
import { type Decisions, decisionAbout } from './decisions.ts';
import { digitColumns } from './digit-keys.ts';
import { type Item, otherItems } from './finding.ts';
import { modelHash } from './fingerprint.ts';
import { nameOf, type SourceModel, type SourceSequence } from './model.ts';
import { viewLeftBehindNotice } from './notices.ts';
import { type Plan, schemasOf } from './plan-file.ts';
import { ddlFiles } from './plan-folder.ts';
import { matchesAny, type Selection, selectObjects } from './selection.ts';
import { designTable, type TableDesign } from './tables.ts';
import { designViews, type ViewDesign } from './views.ts';

export type DesignOptions = Selection &
  Naming & {
    /** Name of the migration and of its schema in the target. */
    readonly name: string;
    readonly collation?: CollationChoice | undefined;
    /** The IANA time zone of the source's host. Default: its current offset from UTC. */
    readonly timeZone?: string | undefined;
    /** The settings with which the source is read. Default: `us_english`, which the plan then does not record. */
    readonly language?: Language | undefined;
    /** The unique text columns that hold only digits and punctuation; see `findDigitKeys`. */
    readonly digitKeys?: readonly string[] | undefined;
    /** What to keep of the plan that is being updated. */
    readonly decisions?: Decisions | undefined;
  };

/** A draft migration: the plan, and how every source object is handled. */
export type Design = {
  readonly options: DesignOptions;
  readonly environment: Environment;
  readonly plan: Plan;
  readonly tables: readonly TableDesign[];
  readonly views: readonly ViewDesign[];
  readonly items: readonly Item[];
  /** The text columns that do not ignore case because they hold only digits, such as `dbo.Cliente.Cpf`. */
  readonly digits: ReadonlySet<string>;
  /** The SQL files of the plan, by path. */
  readonly files: Readonly<Record<string, string>>;
};

/** Formats a UTC offset: -180 minutes becomes `-03:00`. */
export const offsetText = (minutes: number): string => {
  const two = (value: number): string => String(value).padStart(2, '0');
  return `${minutes < 0 ? '-' : '+'}${two(Math.trunc(Math.abs(minutes) / 60))}:${two(Math.abs(minutes) % 60)}`;
};

const currentOffset = (timeZone: string): string => {
  try {
    const parts = new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' }).formatToParts();
    // PostgreSQL inverts the sign of a numeric time zone, so only names are accepted.
    if (/^[A-Za-z]/.test(timeZone))
      return parts.find(({ type }) => type === 'timeZoneName')?.value.slice(3) || '+00:00';
  } catch {
    // An invalid time zone is reported by the error below.
  }
  throw new ExpectedError(`--time-zone: expected a name such as America/Sao_Paulo, found ${timeZone}`);
};

const timeZoneSql = ({ state }: SourceModel, timeZone: string | undefined): string => {
  const offset = offsetText(state.utcOffset);
  if (timeZone === undefined) return `interval '${offset}'`;
  if (currentOffset(timeZone) === offset) return escapeLiteral(timeZone);
  throw new ExpectedError(
    `--time-zone: ${timeZone} is at UTC${currentOffset(timeZone)} now, but the source is at UTC${offset}`,
  );
};

/** Whether SQL that Lastro translated reads the local time at one UTC offset, because no time zone was named. */
export const readsLocalTime = (sql: string): boolean =>
  sql.includes("statement_timestamp() AT TIME ZONE interval '");

export const needsTimeZone = ({ files }: Design): boolean => Object.values(files).some(readsLocalTime);

const sequenceTarget = (
  { name: schema, keepCase, decisions }: DesignOptions,
  sequence: SourceSequence,
): string => decisions?.objects.get(nameOf(sequence))?.target ?? targetPath({ schema, keepCase }, sequence);

const environmentOf = (model: SourceModel, options: DesignOptions): Environment => ({
  schema: options.name,
  keepCase: options.keepCase,
  collation: model.collation,
  timeZone: timeZoneSql(model, options.timeZone),
  language: options.language,
  roundsDatetime: (model.state.compatibilityLevel ?? 130) < 130,
  sequence: (path) => {
    const name = (path.length === 1 ? ['dbo', ...path] : path).join('.').toLowerCase();
    const found = model.sequences.find((each) => nameOf(each).toLowerCase() === name);
    return found
      ? { target: quotedPath(sequenceTarget(options, found)), type: found.type }
      : unsupported(`the sequence ${path.join('.')}`);
  },
});

const sequenceItem = (options: DesignOptions, sequence: SourceSequence): Item => {
  const limit = 2n ** 63n;
  const min = BigInt(sequence.min) < -limit ? -limit : sequence.min;
  const max = BigInt(sequence.max) >= limit ? limit - 1n : sequence.max;
  const sql = `CREATE SEQUENCE ${quotedPath(sequenceTarget(options, sequence))} START WITH ${sequence.start} INCREMENT BY ${sequence.increment} MINVALUE ${min} MAXVALUE ${max}${sequence.cycles ? ' CYCLE' : ''};`;
  return { kind: 'sequence', name: nameOf(sequence), status: 'moved', ddl: { file: ddlFiles.tables, sql } };
};

/** Builds the SQL that creates the plan's schemas and collations, on which all other objects depend. */
export const foundationSql = (plan: Plan): string =>
  [
    ...schemasOf(plan).map((schema) => `CREATE SCHEMA IF NOT EXISTS ${quoted(schema)};`),
    ...Object.entries(planCollations).map(
      ([name, locale]) =>
        `CREATE COLLATION ${quoted(plan.name)}.${name} (provider = icu, locale = '${locale}', deterministic = false);`,
    ),
  ].join('\n');

const headings: Readonly<Record<string, string>> = {
  [ddlFiles.tables]: 'Schemas, sequences and tables. Runs before the load.',
  [ddlFiles.keys]: 'Keys and checks. Runs after the load.',
  [ddlFiles.indexes]: 'Indexes. Runs after the load.',
  [ddlFiles.foreignKeys]: 'Foreign keys. Runs last.',
};

const ddlOf = (plan: Plan, items: readonly Item[]): [path: string, text: string][] =>
  Object.entries(headings).map(([file, heading]) => {
    const statements = items.flatMap(({ ddl }) => (ddl?.file === file ? ddl.sql : []));
    const text =
      file === ddlFiles.tables ? [foundationSql(plan), ...statements].join('\n\n') : statements.join('\n');
    return [file, `-- ${heading} Written by \`lastro migrate plan\`; edit as needed.\n\n${text}\n`];
  });

/** Drafts a migration. The same model and options give the same design. @throws ExpectedError for invalid options */
export const designMigration = (model: SourceModel, options: DesignOptions): Design => {
  const { name, collation = 'keys', decisions } = options;
  const selected = selectObjects(model, options, decisions);
  const environment = environmentOf({ ...model, ...selected }, options);
  const hasTextKeys = model.tables.some(hasCaseInsensitiveKey);
  const digits = digitColumns(model.tables, options.digitKeys);
  const drafting = { environment, collation, hasTextKeys, digits, bigints: bigintColumns(selected.tables) };
  const tables = selected.tables.map((table) =>
    designTable(drafting, table, decisions && decisionAbout(table, decisions)),
  );
  const designs = new Map(tables.map((design) => [design.table.source, design]));
  const isShared = sharedNames(environment, selected);
  for (const design of tables) addConstraints(environment, design, { designs, isShared });
  const views = designViews(environment, model, { tables: designs, views: selected.views }, decisions);
  const plan: Plan = {
    ...{ version: 1, name },
    source: {
      server: model.server,
      database: model.database,
      collation: model.collation,
      model: modelHash(selected),
      ...(options.language && { language: options.language }),
    },
    tables: tables.map(({ table }) => table),
    views: selected.views.flatMap((each) => views.find(({ item }) => item.name === nameOf(each))?.view ?? []),
    sequences: selected.sequences.map((each) => ({
      source: nameOf(each),
      target: sequenceTarget(options, each),
    })),
    accepted: [],
  };
  const excluded = (kind: 'table' | 'view'): Item[] =>
    model[`${kind}s`]
      .filter((object) => !designs.has(nameOf(object)) && !selected.views.some((each) => each === object))
      .map((object) => ({ kind, name: nameOf(object), status: 'left-behind' }));
  const items = [
    ...selected.sequences.map((sequence) => sequenceItem(options, sequence)),
    ...tables.flatMap((table) => table.items),
    ...views.map(({ item }) => item),
    ...excluded('table'),
    ...excluded('view'),
    ...descriptionItems(plan, otherItems(model.others)),
  ];
  const comments = tables.flatMap(tableComments);
  return {
    ...{ options, environment, plan, tables, views, items, digits },
    files: Object.fromEntries([
      ...ddlOf(plan, items),
      ...(comments.length > 0 ? [commentsFile(comments)] : []),
      ...views.flatMap(({ file }) => (file ? [[file.path, file.text]] : [])),
    ]),
  };
};

/** Warns of the views that `include` names, but that are left behind. */
export const includedViewNotices = ({ options, views }: Design, model: SourceModel): Notice[] => {
  const named = model.views.filter((view) => matchesAny(view, options.include)).map(nameOf);

  return views.flatMap(({ item: { name, status, finding } }) =>
    status === 'left-behind' && finding && named.includes(name)
      ? viewLeftBehindNotice({ name, words: finding.words, advice: finding.advice })
      : [],
  );
};
