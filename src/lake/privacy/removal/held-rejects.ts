import { readHolds, rowHolds } from '../../../platform/privacy/holds.ts';
import { currentSchema } from '../../iceberg/metadata.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import type { LakeDeps } from '../erasure/contract.ts';
import { findHeldPseudonyms } from '../holds/held-pseudonyms.ts';
import { holdSql } from '../holds/held-rows.ts';
import { describeRejecting } from '../holds/rejected-rows.ts';
import { readLinkGraph } from '../links/graph.ts';
import { resolveHeldCodes } from '../links/held-codes.ts';

/** Returns a SQL condition, never null, for the quarantined rows that a legal hold might cover had they reached their table. */
export const heldRejectsSql = async (
  deps: LakeDeps,
  original: GovernedTable,
  quarantine: GovernedTable,
): Promise<string> => {
  const holds = await readHolds(deps.pool);
  if (holds.length === 0) return 'false';

  const rejectedBy = describeRejecting(original, quarantine.table);
  if (!rejectedBy) return 'true';

  const heldCodes = await resolveHeldCodes(deps, await readLinkGraph(deps), rowHolds(holds));
  const heldPseudonyms = await findHeldPseudonyms(deps, holds, [quarantine.table]);
  const schema = currentSchema(quarantine.table.metadata);
  return `(${holdSql({ holds, heldCodes, heldPseudonyms }, quarantine.policy, schema, rejectedBy)} IS NOT NULL)`;
};
