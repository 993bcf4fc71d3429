import { quoteName } from '../../../platform/duckdb/session.ts';
import { readHolds, rowHolds } from '../../../platform/privacy/holds.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import { planFiles } from '../../iceberg/scan/scan.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { queryPlans } from '../../scan-groups.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { hasValueSql, subjectValueSql } from '../erasure/matching.ts';
import { anyOf } from '../erasure/mentions.ts';
import { retentionSql } from '../erasure/rules.ts';
import { parseTarget } from '../erasure/subjects.ts';
import { findHeldPseudonyms } from '../holds/held-pseudonyms.ts';
import { holdSql } from '../holds/held-rows.ts';
import { fieldsOf, type LinkGraph, ownSubjects, readLinkGraph } from './graph.ts';
import { resolveHeldCodes } from './held-codes.ts';
import { keptByLinksSql } from './retained-codes.ts';
import { targetCodeSql } from './scans.ts';

/**
 * Returns a SQL condition for the rows that are needed to tell who owns another table's rows. For example, a customer's
 * row maps `cod_cliente` to a CPF, so it is needed while any contract has that `cod_cliente`.
 */
const linkingSql = async (deps: LakeDeps, graph: LinkGraph, governed: GovernedTable): Promise<string> => {
  const conditions: string[] = [];

  for (const target of graph.targets.values().filter((each) => parseTarget(each).table === governed.name)) {
    const used = quoteName(`used codes of ${target}`);
    await deps.session.connection.run(`CREATE OR REPLACE TABLE ${used} (code VARCHAR)`);

    for (const other of graph.tables.values())
      for (const link of ownSubjects(other).filter((subject) => subject.target === target))
        await queryPlans(
          deps,
          [await planFiles(deps.lake, other.table)],
          (rows, fields) =>
            `INSERT INTO ${used} SELECT DISTINCT ${subjectValueSql(link, fields)} AS __code FROM ${rows} WHERE ${hasValueSql('__code')}`,
        );
    conditions.push(`coalesce(${targetCodeSql(target, fieldsOf(governed))} IN (FROM ${used}), false)`);
  }
  return anyOf(conditions);
};

/** Returns a SQL condition, valid in `deps.session`, for the rows that their own `retain` or a `linked` one keeps. */
export const retainedRowsSql = async (
  deps: LakeDeps,
  graph: LinkGraph,
  governed: GovernedTable,
  at: Date,
): Promise<string> => {
  const own = governed.policy.personal
    .values()
    .map((column) => retentionSql(column, fieldsOf(governed), at).keeps);
  return anyOf([...own, await keptByLinksSql({ deps, graph, at }, governed)]);
};

/**
 * Returns SQL conditions, valid in `deps.session` and never null, for the rows that must not be deleted by age: those
 * under a legal hold, those within `retain` at the time `at`, and those that link other rows to a person.
 */
export const protectedRowsSql = async (
  deps: LakeDeps,
  governed: GovernedTable,
  at: Date,
): Promise<{ held: string; retained: string; linking: string }> => {
  const schema = currentSchema(governed.table.metadata);
  const graph = await readLinkGraph(deps);
  const holds = await readHolds(deps.pool);
  const heldCodes = await resolveHeldCodes(deps, graph, rowHolds(holds));
  const heldPseudonyms = await findHeldPseudonyms(deps, holds, [governed.table]);

  return {
    held: `(${holdSql({ holds, heldCodes, heldPseudonyms }, governed.policy, schema)} IS NOT NULL)`,
    retained: await retainedRowsSql(deps, graph, governed, at),
    linking: await linkingSql(deps, graph, governed),
  };
};
