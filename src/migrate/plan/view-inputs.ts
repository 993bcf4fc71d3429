import { queryOf } from '../tsql/parse.ts';
import { attempt, type FromItem, type Query, UntranslatableError } from '../tsql/syntax.ts';
import { nameOf, type SourceModel, type SourceTable, type SourceView } from './model.ts';

// Finds the tables and views that a view of the source reads.

type SourceObject = SourceTable | SourceView;

/** Returns the object that a name in a view's query refers to. */
export type InputResolver = (view: SourceView, path: readonly string[]) => SourceObject | undefined;

export const inputResolver = ({ database, tables, views }: SourceModel): InputResolver => {
  const objects = new Map([...tables, ...views].map((each) => [nameOf(each).toLowerCase(), each]));

  return (view, path) => {
    const own = path.length === 3 && path[0]?.toLowerCase() === database.toLowerCase() ? path.slice(1) : path;
    const names = own.length === 1 ? [`${view.schema}.${own[0]}`, `dbo.${own[0]}`] : [own.join('.')];
    return names.map((name) => objects.get(name.toLowerCase())).find(Boolean);
  };
};

/** The names in all FROM clauses of a parsed query or of a part of it, without those that WITH defines. */
const pathsIn = (part: unknown): (readonly string[])[] => {
  if (typeof part !== 'object' || part === null) {
    return [];
  }

  const node = part as FromItem | Query;
  if (node.kind === 'table') {
    return [node.path];
  }
  const defined = node.kind === 'with' ? node.tables.map(({ alias }) => alias.toLowerCase()) : [];
  return Object.values(node)
    .flatMap(pathsIn)
    .filter((path) => !defined.includes(path.join('.').toLowerCase()));
};

/** The names of the objects that a view reads, also through other views, and that are not selected. */
export const missingInputs = (
  resolve: InputResolver,
  view: SourceView,
  selected: { readonly tables: ReadonlyMap<string, unknown>; readonly views: readonly SourceView[] },
): string[] => {
  const reached = new Set<SourceObject>([view]);

  // Iterating a Set also visits the entries that are added during the loop.
  for (const object of reached) {
    if (!('definition' in object) || selected.tables.has(nameOf(object))) {
      continue;
    }

    const query = attempt(() => queryOf(object.definition ?? ''));
    const paths = query instanceof UntranslatableError ? [] : pathsIn(query);
    for (const input of paths.flatMap((path) => resolve(object, path) ?? [])) {
      reached.add(input);
    }
  }

  return [...reached]
    .filter(
      (object) => !selected.tables.has(nameOf(object)) && !selected.views.some((each) => each === object),
    )
    .map(nameOf);
};

export const missingInputAdvice =
  "Include what it reads, or copy only the view's rows with --views-as-tables";
