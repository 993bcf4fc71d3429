// Lastro reads parse trees in the form of DuckDB 1.5. Each rule here recognises a node of DuckDB 2.0 by its fields,
// and returns a node of 1.5 with the same meaning.

import { castType, typedConstant } from './literals.ts';
import { isNode, lower, type Node, nodes, text } from './node.ts';

/** Converts a node whose children are already converted, or returns undefined if the rule does not apply. */
type Rule = (node: Node) => Node | undefined;

const constant: Rule = (node) => ('literal' in node ? typedConstant(node) : undefined);

/** Every rule sees every node, so it copies one only once it applies. */
const without = (node: Node, field: string): Node => {
  const { [field]: _, ...rest } = node;
  return rest;
};

const cast: Rule = (node) =>
  isNode(node.type_expr) ? { ...without(node, 'type_expr'), cast_type: castType(node.type_expr) } : undefined;

/** The other fields hold up to three parts of a name. A longer name keeps this field, and is refused later. */
const qualifiedName: Rule = (node) => {
  const { qualified_name: name } = node;
  const isShort = isNode(name) && Array.isArray(name.path) && name.path.length <= 3;
  return isShort ? without(node, 'qualified_name') : undefined;
};

const callArguments: Rule = (node) => {
  if (!Array.isArray(node.arguments)) {
    return undefined;
  }

  const children = nodes(node.arguments).map(({ name, expression }) =>
    isNode(expression) && text(name) !== '' ? { ...expression, alias: name } : expression,
  );
  return { ...without(node, 'arguments'), children };
};

const windowOffsets: Rule = (node) => {
  const [value, offset, fallback = null] = nodes(node.children);
  const hasOffset = (node.type === 'WINDOW_LAG' || node.type === 'WINDOW_LEAD') && offset !== undefined;
  return hasOffset ? { ...node, children: [value], offset_expr: offset, default_expr: fallback } : undefined;
};

const ifCall: Rule = ({ class: kind, function_name: name, schema, children, alias, query_location }) => {
  const [condition, then, otherwise, ...more] = nodes(children);
  if (kind !== 'FUNCTION' || lower(name) !== 'if' || schema !== '' || !otherwise || more.length > 0) {
    return undefined;
  }

  const case_checks = [{ when_expr: condition, then_expr: then }];
  return { class: 'CASE', type: 'CASE_EXPR', alias, query_location, case_checks, else_expr: otherwise };
};

const opposites = new Map(
  [
    ['COMPARE_EQUAL', 'COMPARE_NOTEQUAL'],
    ['COMPARE_LESSTHAN', 'COMPARE_GREATERTHANOREQUALTO'],
    ['COMPARE_GREATERTHAN', 'COMPARE_LESSTHANOREQUALTO'],
  ].flatMap(([one, other]) => [
    [one, other],
    [other, one],
  ]),
).set('COMPARE_IN', 'COMPARE_NOT_IN');

const negatedComparison: Rule = ({ type, alias, children }) => {
  const [operand] = nodes(children);
  const opposite = type === 'OPERATOR_NOT' ? opposites.get(text(operand?.type)) : undefined;
  return opposite === undefined ? undefined : { ...operand, type: opposite, alias };
};

/** DuckDB 2.0 parses `json -> 'a' ->> 'b'` as `json -> ('a' ->> 'b')`, and regroups it when it binds the query. */
const jsonPath: Rule = (node) => {
  const call = node.syntax_type === 'SINGLE_ARROW' && isNode(node.expr) ? node.expr : {};
  const [first, second] = nodes(call.children);
  if (call.function_name !== '->>' || first?.class !== 'CONSTANT') {
    return undefined;
  }
  return { ...call, alias: node.alias, children: [{ ...node, alias: '', expr: first }, second] };
};

const commonTable: Rule = (node) =>
  isNode(node.query_node)
    ? { ...without(node, 'query_node'), query: { node: node.query_node, named_param_map: [] } }
    : undefined;

/** DuckDB 2.0 lists all operands of a UNION in one node. Halving the list keeps the tree shallow. */
const inHalves = (operation: Node, operands: readonly Node[]): Node => {
  const inner = { ...operation, modifiers: [], cte_map: { map: [] } };
  const middle = Math.ceil(operands.length / 2);
  const [left, right] = [operands.slice(0, middle), operands.slice(middle)].map((half) =>
    half.length === 1 ? half[0] : inHalves(inner, half),
  );
  return { ...operation, left, right };
};

const setOperation: Rule = (node) =>
  node.type === 'SET_OPERATION_NODE' && nodes(node.children).length > 1
    ? inHalves(without(node, 'children'), nodes(node.children))
    : undefined;

const percentLimit: Rule = (node) =>
  node.limit_type === 'PERCENTAGE' ? { ...node, type: 'LIMIT_PERCENT_MODIFIER' } : undefined;

const rules: Rule[] = [
  constant,
  cast,
  qualifiedName,
  callArguments,
  windowOffsets,
  ifCall,
  negatedComparison,
  jsonPath,
  commonTable,
  setOperation,
  percentLimit,
];

/** Converts a node whose children are already converted. */
export const fromVersion2 = ({ query_location_length: _, ...fields }: Node): Node =>
  rules.reduce<Node>((node, rule) => rule(node) ?? node, fields);
