/** Decides which quarantined rows a legal hold might cover had they reached their table. */

import { quoteText } from '../../../platform/duckdb/session.ts';
import type { RowHolds } from '../../../platform/privacy/holds.ts';
import type { HeldSource } from '../../iceberg/governance.ts';
import type { Table } from '../../iceberg/table.ts';
import { rawLayouts } from '../../layouts/layouts.ts';
import { rawKindOf } from '../../layouts/side-tables.ts';
import type { GovernedTable } from '../../policies/decide.ts';
import { holdsOnCopies } from '../erasure/rules.ts';
import { ownSubjects } from '../links/graph.ts';

/** Describes the table that quarantined rows were meant for, to decide which legal holds cover those rows. */
export type RejectedBy = HeldSource & {
  readonly isAboutPeople: boolean;
  /** The columns that the table refers to with `via`, such as `core.clientes.cod_cliente`. */
  readonly targets: readonly string[];
  /** The quarantine's columns that have the rejected text. */
  readonly content: readonly string[];
};

/**
 * The table property that stores `RejectedBy` on a legal hold's copy of quarantined rows. The copy may outlive both the
 * quarantine and the original table.
 */
export const rejectedByProperty = 'lastro.held-rejected-by';

export const describeRejecting = (original: GovernedTable, quarantine: Table): RejectedBy | undefined => {
  const kind = rawKindOf(quarantine);
  if (!kind) return undefined;

  const subjects = ownSubjects(original);
  return {
    readers: original.policy.readers,
    area: original.policy.area,
    isAboutPeople: subjects.length > 0,
    targets: subjects.flatMap(({ target }) => target ?? []),
    content: rawLayouts[kind].content,
  };
};

/**
 * Returns SQL for the id of a legal hold that covers a quarantined row, or null. The row's fields may be misaligned, so
 * its whole text is searched for each hold's identifiers.
 */
export const rejectHoldSql = (source: RejectedBy, holds: RowHolds): string => {
  const { heldKeys = {}, heldCodes = [], broadHold } = holds;
  const [onAllRows] = holdsOnCopies(source, {
    ...holds,
    broadHold: source.isAboutPeople ? broadHold : undefined,
  });
  if (onAllRows !== undefined) return quoteText(onAllRows);

  const codes = heldCodes.filter(({ target }) => source.targets.includes(target));
  const plain = (sql: string): string => `translate(${sql}, ' ./-', '')`;
  const cases = source.content.flatMap((column) => {
    // DuckDB casts a quote in a BLOB to `\x22`. Replace such escapes, or their digits would merge with the next word.
    const text = `regexp_replace(${column}::VARCHAR, '\\\\x[0-9A-F]{2}', ' ', 'g')`;
    return [
      ...Object.entries(heldKeys).map(
        ([key, id]) => `WHEN contains(${plain(text)}, ${plain(quoteText(key))}) THEN ${quoteText(id)}`,
      ),
      ...codes.map(
        ({ code, owner }) =>
          `WHEN regexp_matches(${text}, '(^|\\W)0*' || regexp_escape(${quoteText(code)}) || '($|\\W)') THEN ${quoteText(owner)}`,
      ),
    ];
  });
  return cases.length > 0 ? `CASE ${cases.join(' ')} END` : 'NULL::VARCHAR';
};
