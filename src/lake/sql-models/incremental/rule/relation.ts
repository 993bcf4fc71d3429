/** What the parts of the analysis share: relations, their columns, and how names refer to those. */
import type { Query } from '../../translation/syntax.ts';
import { fieldTerm, type Names, type Slot, type Term } from './terms.ts';

/**
 * What a query needs of a relation. Either each row can only affect the partition `key`, and only if it passes
 * `filters`, or `reason` says why a row may affect any partition. A reason continues "its SQL …".
 */
export type Need = Keyed | Untraced;

/** `isUnjoined`: the table is joined without the partition, which is ordinary for a lookup table. */
export type Untraced = { readonly reason: string; readonly isUnjoined?: true };

export type Keyed = { readonly key: Term; readonly filters: readonly Term[] };

/** A column's `name` is in lower case. It is empty if nothing can refer to the column. */
export type Column = { readonly name: string; readonly slot: Slot };

export type Relation = {
  readonly columns: readonly Column[];
  /** True if more columns may follow, whose names and number are unknown. */
  readonly isOpen: boolean;
  /** Passes a need, whose terms are over `columns`, down to the tables that the relation reads. Call it once. */
  readonly need: (need: Need) => Promise<void>;
};

/** The query has a construct whose effect is unknown. The message continues "its SQL …". */
export class Unprovable extends Error {}

export type Scope = {
  /** The name of the partition column, for reasons. */
  readonly partition: string;
  readonly isScalar: Names['isScalar'];
  readonly newSlot: (type: Slot['type']) => Slot;
  /** The type of one term, or that of a UNION of several. Undefined if it is unknown. */
  readonly typeOf: (...terms: readonly Term[]) => Promise<string | undefined>;
  /** Each call gives a new relation, since each reference to a table or a CTE has needs of its own. */
  readonly table: (namespace: string, name: string) => Relation;
  readonly ctes: ReadonlyMap<string, () => Promise<Relation>>;
  readonly query: (scope: Scope, node: Query) => Promise<Relation>;
};

/** A column as a SELECT sees it in its FROM clause. */
export type Visible = {
  readonly name: string;
  readonly term: Term;
  /** The names that may precede the column's, such as `vendas` and `silver.vendas`. */
  readonly qualifiers: readonly string[];
  /** True for a key of USING, which only a qualified name can reach. */
  readonly isHidden?: boolean;
};

/** Two terms that are equal in every row. */
export type Equality = readonly [Term, Term];

export type From = {
  readonly columns: readonly Visible[];
  readonly isOpen: boolean;
  readonly equalities: readonly Equality[];
  /** `known` has further equalities that hold in every row that the query keeps. */
  readonly need: (need: Need, known: readonly Equality[]) => Promise<void>;
};

/** Finds the column, or the field of a column, that a dotted name refers to. */
export const findColumn = ({ columns }: Pick<From, 'columns'>, path: readonly string[]): Term | undefined => {
  const parts = path.map((part) => part.toLowerCase());

  // DuckDB prefers the longest qualifier.
  for (let at = Math.min(2, parts.length - 1); at >= 0; at--) {
    const qualifier = parts.slice(0, at).join('.');
    const found = columns.find(
      ({ name, qualifiers, isHidden }) =>
        name === parts[at] && (at === 0 ? !isHidden : qualifiers.includes(qualifier)),
    );
    if (found) return path.slice(at + 1).reduce(fieldTerm, found.term);
  }
  return undefined;
};

/** Applies column aliases, as in `t (a, b)`. */
export const renamed = (relation: Relation, aliases: readonly string[] = []): Relation => ({
  ...relation,
  columns: relation.columns.map(({ name, slot }, at) => ({ name: aliases[at]?.toLowerCase() ?? name, slot })),
});

/** Moves a need to a relation's input. `move` returns undefined for a term that cannot pass. */
export const movedNeed = async (
  need: Need,
  move: (term: Term) => Promise<Term | undefined>,
  reason: string,
): Promise<Need> => {
  if ('reason' in need) return need;

  const key = await move(need.key);
  if (!key) return { reason };

  const filters = await Array.fromAsync(need.filters, move);
  return { key, filters: filters.filter((filter) => filter !== undefined) };
};
