// Access checks and lineage must understand every node of a query. A new version of DuckDB may add syntax that reads
// a table or a column in a way that they would miss, so only these kinds of node are accepted.

import { violation } from '../../../shared/wording/violations/violations.ts';
import { QueryError } from '../engine.ts';
import { type Node, text, visit } from './node.ts';

// A CTE may also hold DELETE, INSERT or COPY.
const queries = new Set(['SELECT_NODE', 'SET_OPERATION_NODE', 'RECURSIVE_CTE_NODE', 'CTE_NODE']);

const sources = new Set([
  'BASE_TABLE',
  'EMPTY',
  'EXPRESSION_LIST',
  'JOIN',
  'PIVOT',
  'SHOW_REF',
  'SUBQUERY',
  'TABLE_FUNCTION',
]);

const joins = new Set(['ASOF', 'CROSS', 'DEPENDENT', 'NATURAL', 'POSITIONAL', 'REGULAR']);

const expressions = new Set([
  'BETWEEN',
  'CASE',
  'CAST',
  'COLLATE',
  'COLUMN_REF',
  'COMPARISON',
  'CONJUNCTION',
  'CONSTANT',
  'DEFAULT',
  'FUNCTION',
  'LAMBDA',
  'OPERATOR',
  'PARAMETER',
  'POSITIONAL_REFERENCE',
  'STAR',
  'SUBQUERY',
  'WINDOW',
]);

const modifiers = new Set([
  'DISTINCT_MODIFIER',
  'LIMIT_MODIFIER',
  'LIMIT_PERCENT_MODIFIER',
  'ORDER_MODIFIER',
]);

/** Describes a node of an unknown kind. */
const unknownConstruct = (node: Node): string | undefined => {
  const type = text(node.type);

  if ('qualified_name' in node) {
    return 'a name of more than three parts';
  }
  if ('class' in node) {
    const isKnown = expressions.has(text(node.class)) && !('literal' in node);
    return isKnown ? undefined : `an expression of the kind ${text(node.class)}`;
  }
  if ('sample' in node && 'alias' in node && !sources.has(type)) {
    return `a source of the kind ${type}`;
  }
  if (type === 'JOIN' && !joins.has(text(node.ref_type))) {
    return `a ${text(node.ref_type)} join`;
  }
  return type.endsWith('_MODIFIER') && !modifiers.has(type) ? `the clause ${type}` : undefined;
};

/** @throws QueryError */
export const refuseUnknownNodes = (tree: Node): void =>
  visit(tree, (node) => {
    const isQuery = 'cte_map' in node || text(node.type).endsWith('_NODE');
    if (isQuery && !queries.has(text(node.type))) {
      throw new QueryError(violation('not_a_query'));
    }

    const construct = unknownConstruct(node);
    if (construct !== undefined) {
      throw new QueryError(
        `the query has ${construct}, which Lastro cannot check; write the query without it`,
      );
    }
  });
