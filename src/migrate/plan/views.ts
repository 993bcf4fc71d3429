import { resultCollation } from '../tsql/collations.ts';
import { keysThrough } from '../tsql/keys.ts';
import { quoted, quotedPath, targetName, targetPath } from '../tsql/names.ts';
import { queryOf } from '../tsql/parse.ts';
import { type Relation, type TranslatedQuery, translateQuery } from '../tsql/query.ts';
import { attempt, type Query, UntranslatableError, unsupported } from '../tsql/syntax.ts';
import type { Environment, OutputColumn, Volatility } from '../tsql/typed.ts';
import { draftColumn, storedSql, typedColumn } from './columns.ts';
import { commentStatements } from './comments.ts';
import { type Decision, type Decisions, decidedColumns } from './decisions.ts';
import { differs, type Item } from './finding.ts';
import { objectHash } from './fingerprint.ts';
import { keyedColumns } from './keys.ts';
import { nameOf, type SourceColumn, type SourceModel, type SourceTable, type SourceView } from './model.ts';
import { isRespelled } from './numbers.ts';
import { type DraftedObject, isUnevaluated, type PlanColumn, type PlanView } from './plan-file.ts';
import { waitComment } from './plan-folder.ts';
import type { TableDesign } from './tables.ts';
import { comparisonFinding, staysExempt, withComparison } from './view-comparison.ts';
import { asComment, causeOf, draftOf, draftText, manualFinding, type Untranslated } from './view-drafts.ts';
import { viewFileNamer } from './view-files.ts';
import { inputResolver, missingInputAdvice, missingInputs } from './view-inputs.ts';

/** A table or view that a view reads. */
export type ViewInput = { readonly object: SourceTable | SourceView; readonly relation: Relation };

export type ViewDesign = {
  readonly item: Item;
  /** Why the view must be written by hand, if it must. */
  readonly untranslatedBecause?: string;
  /** The view's entry in the migration plan; undefined if the view is not migrated. */
  readonly view?: PlanView;
  readonly drafted?: DraftedObject;
  /** The view's SQL file in the plan folder. */
  readonly file?: { readonly path: string; readonly text: string };
  /** Files of the untranslated views that must be written before this view exists, including its own. */
  readonly unwritten?: readonly string[];
  /** This view's description for translating other views that select from it. */
  readonly relation?: Relation;
  readonly translated?: { readonly source: SourceView; readonly inputs: readonly ViewInput[] };
  /** The T-SQL of its equalities between text columns that follow no key. */
  readonly trimmedJoins?: ReadonlySet<string>;
  readonly volatility: ReadonlySet<Volatility>;
};

type Translated = TranslatedQuery & {
  readonly volatility: ReadonlySet<Volatility>;
  readonly trimmedJoins: ReadonlySet<string>;
  readonly inputs: readonly ViewInput[];
};

/**
 * Changes a view's `char` column to `varchar` if it comes from a table column created under SET ANSI_PADDING
 * OFF. The catalog does not report that for a view.
 */
const refined = (column: SourceColumn, found: string | undefined): SourceColumn =>
  column.type.startsWith('char') && found?.startsWith('varchar')
    ? { ...column, type: `var${column.type}` }
    : column;

/**
 * Checks that the view's columns in the catalog match those of the translated query, including the extra
 * columns that hold a UTC offset, base type or SRID.
 */
const requireSameColumns = (view: SourceView, { columns }: TranslatedQuery): void => {
  if (columns.length !== view.columns.length)
    unsupported('a view whose columns are out of date (see sp_refreshview)');
  for (const [at, column] of view.columns.entries())
    if (draftColumn(column).length > 1 !== (columns[at]?.companion !== undefined))
      unsupported(`the ${column.type} value of ${column.name}`);
};

/**
 * Returns a view's query, with a COLLATE clause for each column that PostgreSQL would give the database's collation, or
 * none at all because it is computed from columns with different ones, and a cast for each number that the plan gives another type.
 */
const collatedSql = ({ sql, columns }: TranslatedQuery, planned: readonly PlanColumn[][]): string => {
  const clauses = columns.map((column) => {
    const collation = resultCollation(column);
    const isLost = (column.columnCollations?.length ?? 0) > 1 || column.sql.includes('COLLATE "default"');
    return collation && isLost ? ` COLLATE ${collation}` : '';
  });
  if (!clauses.some(Boolean) && !planned.flat().some(isRespelled)) return sql;

  const names = planned.flat().map(({ target }) => quoted(target));
  const valueSql = (column: PlanColumn): string =>
    isRespelled(column)
      ? `${storedSql(column, quoted(column.target))}::${column.targetType}`
      : quoted(column.target);
  const list = planned.flatMap((own, at) => own.map((column) => `${valueSql(column)}${clauses[at]}`));
  return `SELECT ${list.join(', ')} FROM (\n${sql}\n) AS result (${names.join(', ')})`;
};

/** A view's entry in the plan, all its columns in the target, and how other views read them. */
const shapeOf = (
  environment: Environment,
  source: SourceView,
  results: readonly OutputColumn[],
  decision: Decision | undefined,
) => {
  const target = decision?.target ?? targetPath(environment, source);
  const columns = source.columns.map((column, at) => refined(column, results[at]?.type));
  const usual = columns.map((column, at) =>
    draftColumn(column, environment).map((each) => withComparison(each, results[at])),
  );
  const planned = columns.map((column, at) => decidedColumns(column, usual[at] ?? [], decision));

  const view: PlanView = {
    source: nameOf(source),
    target,
    model: objectHash(source),
    columns: planned.flat().filter((column) => !decision?.omitted.includes(column.source)),
    ...(staysExempt(decision, usual.flat()) && { compare: false }),
  };
  const drafted = {
    columns: columns.map(({ name }) => name),
    inexact: usual.flat().flatMap((column) => (column.compare === undefined ? [] : column.source)),
  };
  const relation: Relation = {
    sql: quotedPath(target),
    columns: (prefix) =>
      columns.map((column, at) => {
        const result = results[at];
        const typed = typedColumn(column, planned[at] ?? [], {
          prefix,
          isCollated: false,
          collation: resultCollation(result),
        });
        return { ...typed, inexact: result?.inexact, keys: result && keysThrough(result, prefix, typed.sql) };
      }),
  };
  return { view, planned, drafted, relation };
};

const designOf = (
  environment: Environment,
  source: SourceView,
  { path, decision }: { path: string; decision: Decision | undefined },
  query: Translated | Untranslated,
): ViewDesign => {
  const name = nameOf(source);
  const results = 'error' in query ? [] : query.columns;
  const { view, planned, drafted, relation } = shapeOf(environment, source, results, decision);

  const hasNoRows = isUnevaluated({ ...view, manual: 'error' in query });
  // If the stand-in does not know a view's columns, its draft does.
  const drafts = 'error' in query ? (query.draft?.columns ?? []) : [];
  const names = hasNoRows
    ? drafts.map((column) => targetName(column, environment))
    : planned.flat().map(({ target }) => target);
  const head = `CREATE VIEW ${relation.sql}${names.length > 0 ? ` (${names.map(quoted).join(', ')})` : ''} AS`;
  const original = asComment(`In the source:\n${source.definition?.trim() ?? '(encrypted)'}`);

  const comments = commentStatements('VIEW', source, { ...view, columns: planned.flat() });

  if ('error' in query) {
    return {
      item: { kind: 'view', name, status: 'manual', finding: manualFinding(name, query, hasNoRows) },
      untranslatedBecause: causeOf(query),
      ...(view.columns.length > 0 && { view: { ...view, manual: true }, drafted }),
      file: { path, text: `${draftText(head, query, comments)}\n\n${original}\n` },
      volatility: new Set(),
      relation,
      unwritten: [path],
    };
  }
  const sql = `${head}\n${collatedSql(query, planned)};`;
  const isCompared = query.volatility.size === 0;
  return {
    item: {
      kind: 'view',
      name,
      status: 'moved',
      ddl: { file: path, sql },
      finding: comparisonFinding(name, view.columns, query.volatility),
    },
    view: isCompared ? view : { ...view, compare: false },
    drafted: isCompared ? drafted : { ...drafted, inexact: ['*', ...drafted.inexact] },
    file: { path, text: `${[sql, ...comments].join('\n')}\n\n${original}\n` },
    volatility: query.volatility,
    trimmedJoins: query.trimmedJoins,
    translated: { source, inputs: query.inputs },
    relation,
  };
};

/** Postpones a translated view until the untranslated views that it reads are written. */
const postponed = (
  { translated, ...design }: ViewDesign,
  awaited: readonly string[],
  names: readonly string[],
): ViewDesign => {
  const {
    item: { kind, name },
    view,
    file,
  } = design;
  if (!translated || !view || !file)
    return { ...design, unwritten: [...awaited, ...(design.unwritten ?? [])] };

  const finding = differs(
    `view:${name}`,
    `Translated, but not created yet: it waits for ${names.join(' and ')}, which is not translated`,
    `Write ${awaited.join(' and ')}. The next run then creates this view too`,
  );
  return {
    ...design,
    item: { kind, name, status: 'manual', finding },
    view: { ...view, manual: true },
    file: { ...file, text: [...awaited.map(waitComment), file.text].join('\n') },
    unwritten: awaited,
  };
};

const leftBehind = (view: SourceView, missing: readonly string[]): ViewDesign => ({
  item: {
    ...{ kind: 'view', name: nameOf(view), status: 'left-behind' },
    finding: differs(
      `view:${nameOf(view)}`,
      `Not created: ${missing.join(', ')} ${missing.length > 1 ? 'are' : 'is'} not moved`,
      missingInputAdvice,
    ),
  },
  volatility: new Set(),
});

/** Translates the selected views. Each comes after the views that it reads. */
export const designViews = (
  environment: Environment,
  model: SourceModel,
  selected: { readonly tables: ReadonlyMap<string, TableDesign>; readonly views: readonly SourceView[] },
  decisions?: Decisions,
): ViewDesign[] => {
  const nameFile = viewFileNamer(decisions?.viewFiles);
  const resolve = inputResolver(model);
  const designs = new Map<SourceView, ViewDesign>();
  const begun = new Set<SourceView>();
  const design = (view: SourceView): ViewDesign | undefined => {
    if (begun.has(view) || !selected.views.includes(view)) return designs.get(view);
    begun.add(view);
    let missing: string | undefined;
    const inherited = new Set<Volatility>();
    const awaited = new Set<string>();
    const inputFiles: string[] = [];
    const inputs = new Map<ViewInput['object'], ViewInput>();
    const reading = (object: ViewInput['object'], found: Relation): Relation => {
      inputs.set(object, { object, relation: found });
      return found;
    };
    const relation = (path: readonly string[]): Relation => {
      const object = resolve(view, path);
      if (!object) return unsupported(`the reference to ${path.join('.')}`);
      const table = selected.tables.get(nameOf(object));
      if (table)
        return reading(object, {
          sql: quotedPath(table.table.target),
          columns: (prefix) => keyedColumns(table, prefix),
        });
      const other = 'definition' in object ? design(object) : undefined;
      for (const each of other?.volatility ?? []) inherited.add(each);
      for (const each of other?.unwritten ?? []) awaited.add(each);
      if (other?.file) inputFiles.push(other.file.path);
      if (!other || other.item.status === 'left-behind') missing = nameOf(object);
      return reading(object, other?.relation ?? unsupported(`the view ${nameOf(object)}, which it reads,`));
    };
    const catalog = { ...environment, relation, equatesNulls: view.equatesNulls };
    const parse = (): Query => queryOf(view.definition ?? unsupported('an encrypted view'));
    const query = attempt((): Translated => {
      const translated = translateQuery(catalog, parse());
      requireSameColumns(view, translated);
      return {
        ...translated,
        inputs: [...inputs.values()],
        volatility: new Set([...translated.volatility, ...inherited]),
      };
    });
    const draft = query instanceof UntranslatableError ? draftOf(catalog, parse) : undefined;
    const awaitedViews = [...designs.values()].filter(({ file }) => file && awaited.has(file.path));
    const names = awaitedViews.map(({ item }) => item.name);
    const lacksColumns = awaitedViews.some((each) => each.view && isUnevaluated(each.view));

    const isOrphan = query instanceof UntranslatableError && missing !== undefined;
    const result =
      query instanceof UntranslatableError ? { error: query, draft, awaited: names, lacksColumns } : query;
    const place = { path: nameFile(view.name, inputFiles), decision: decisions?.objects.get(nameOf(view)) };
    const unselected = isOrphan ? missingInputs(resolve, view, selected) : [];
    const causes = unselected.length > 0 ? unselected : [missing ?? ''];
    const own = isOrphan ? leftBehind(view, causes) : designOf(environment, view, place, result);
    designs.set(view, awaited.size > 0 ? postponed(own, [...awaited], names) : own);
    return designs.get(view);
  };
  for (const view of selected.views) design(view);
  return [...designs.values()];
};
