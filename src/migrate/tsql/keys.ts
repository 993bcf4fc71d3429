import type { Expression } from './syntax.ts';
import { familyOf, type KeyPart, type Scope, type Typed } from './typed.ts';

// SQL Server ignores trailing blanks, so translated queries compare `rtrim` of strings, which no index serves. Keys need
// none: the source's unique key has no two values that differ only in blanks, and the target's foreign key admits only
// those values. Their columns also have the source's collation.

const partsOf = ({ sql, keys, isExplicit }: Typed): readonly KeyPart[] =>
  keys?.sql === sql && !isExplicit ? keys.parts : [];

/** The keys of a column when it is read as `sql`, through the alias in `prefix`. */
export const keysThrough = (column: Typed, prefix: string, sql: string): Typed['keys'] => ({
  sql,
  parts: partsOf(column).map((part) => ({ ...part, holder: `${prefix}${part.holder}` })),
});

/** Keeps the entries that, with the others of their holder, name every column of a key. */
const ofWholeKeys = <Entry extends KeyPart>(entries: readonly Entry[]): Entry[] =>
  [...Map.groupBy(entries, ({ holder }) => holder).values()]
    .filter((own) => new Set(own.map(({ column }) => column)).size === own[0]?.size)
    .flat();

/** The columns of a GROUP BY that together make a whole key. */
export const keyGroups = (groups: readonly Typed[]): (KeyPart & { readonly sql: string })[] =>
  ofWholeKeys(groups.flatMap((value) => partsOf(value).map((part) => ({ ...part, sql: value.sql })))).filter(
    ({ coversAllRows }) => coversAllRows,
  );

/** Whether these values include a whole unique key of each of a query's tables. */
export const coverKeys = (
  values: readonly Typed[],
  tables: readonly { readonly columns: readonly Typed[] }[],
): boolean => {
  const unique = keyGroups(values).filter(({ isForeign }) => !isForeign);
  return tables.every(({ columns }) =>
    columns.some((column) => unique.some(({ sql }) => sql === column.sql)),
  );
};

type Equality = { readonly node: Expression; readonly left: Typed; readonly right: Typed };

/** The equalities between two columns that must all hold for a condition to hold. */
const equalitiesIn = (scope: Scope, node: Expression): Equality[] => {
  if (node.kind !== 'operator') return [];

  const { operator, left, right } = node;
  if (operator === 'and') return [...equalitiesIn(scope, left), ...equalitiesIn(scope, right)];
  if (operator !== '=' || left.kind !== 'column' || right.kind !== 'column') return [];
  return [{ node, left: scope.column(left.path), right: scope.column(right.path) }];
};

/** The comparisons of text in an ON or WHERE clause that, with its others, match a whole key. */
export const keyJoins = (scope: Scope, condition: Expression): Set<Expression> => {
  const matches = equalitiesIn(scope, condition).flatMap(({ node, left, right }) =>
    partsOf(left).flatMap((one) =>
      partsOf(right)
        .filter((other) => one.key === other.key && one.column === other.column)
        .map((other) => ({
          ...one,
          holder: [one.holder, other.holder].sort().join(' = '),
          node,
          type: left.type,
        })),
    ),
  );

  return new Set(ofWholeKeys(matches).flatMap(({ node, type }) => (familyOf(type) === 'text' ? node : [])));
};
