/** Tells from DuckDB's bound plan, which has the type of every value, whether a query depends on the session's time zone. */
import type { DuckDBConnection } from '@duckdb/node-api';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';
import { isNode, type Node, visit } from './parse-tree/node.ts';

/** The functions that give the same result for an instant in every zone. */
const neutralFunctions = new Set([
  ...['epoch', 'epoch_ms', 'epoch_us', 'epoch_ns', 'isfinite', 'isinf', 'hash', 'least', 'greatest'],
  ...['list_value', 'list_extract', 'array_extract', 'struct_pack', 'struct_extract', 'row', 'len'],
]);

/** The functions that read the zone although they take no instant. */
const localFunctions = new Set([
  ...['current_date', 'today', 'get_current_time', 'current_localtime', 'current_localtimestamp'],
  ...['age', 'ago', 'make_timestamptz'],
]);

const withOffset = /\d:\d\d(\.\d+)?\s*(Z|UTC|[+-]\d\d(:?\d\d)?)$/i;

const nameOf = ({ qname }: Node): string =>
  String(isNode(qname) && Array.isArray(qname.path) ? qname.path.at(-1) : '');

const typeOf = (node: Node): string =>
  JSON.stringify(node.return_type ?? (isNode(node.value) ? node.value.type : null));

const isZoned = (node: Node): boolean => typeOf(node).includes('WITH TIME ZONE');

/** Unlike a day, such an interval always has the same length. */
const isClockInterval = (node: Node): boolean => {
  const constant = isNode(node.value) ? node.value.value : undefined;
  return isNode(constant)
    ? constant.months === 0 && constant.days === 0
    : /^to_(hours|minutes|seconds|milliseconds|microseconds)$/.test(nameOf(node));
};

const castUsesZone = (cast: Node, operand: Node): boolean => {
  const { value } = operand;
  const isAbsolute = isNode(value) && (value.is_null === true || withOffset.test(String(value.value)));
  return isZoned(cast) !== isZoned(operand) && !isAbsolute;
};

const callUsesZone = (call: Node): boolean => {
  const name = nameOf(call);
  const operands = Array.isArray(call.children) ? call.children.filter(isNode) : [];
  if (call.type === 'OPERATOR_CAST') return operands.some((operand) => castUsesZone(call, operand));
  if (call.type !== 'BOUND_FUNCTION' || neutralFunctions.has(name)) return false;

  const namesZone = name === 'timezone' && operands.length === 2;
  const addsClockTime = ['+', '-'].includes(name) && operands.some(isClockInterval);
  return localFunctions.has(name) || (operands.some(isZoned) && !namesZone && !addsClockTime);
};

/**
 * The query's tables must exist in the session. A function that is not known to ignore the zone counts as using it.
 * @returns undefined if DuckDB cannot plan the query
 */
export const queryUsesZone = async (
  connection: DuckDBConnection,
  sql: string,
): Promise<boolean | undefined> => {
  const [row] = await allRows(
    connection,
    `SELECT json_serialize_plan(${quoteText(sql)}, optimize := false)::VARCHAR AS plan`,
  );
  const plan: Node = JSON.parse(String(row?.['plan']));
  if (plan.error) return undefined;

  let usesZone = false;
  visit(plan, (node) => {
    // A table function such as `range` gets its arguments as values.
    const takesInstant =
      node.type === 'LOGICAL_GET' && JSON.stringify(node.parameters ?? []).includes('WITH TIME ZONE');
    usesZone ||= takesInstant || (node.expression_class === 'BOUND_FUNCTION' && callUsesZone(node));
  });
  return usesZone;
};
