import { z } from 'zod';
import { ancestry } from '../metadata.ts';
import type { Table } from '../table.ts';

const summaryKey = 'lastro.replaced-properties';

/**
 * Returns the snapshot summary entry that records the previous values of the table properties that a commit
 * replaces, so that a rollback can restore them.
 */
export const replacesProperties = (before: Readonly<Record<string, string>>): Record<string, string> => ({
  [summaryKey]: JSON.stringify(before),
});

/** The properties that were replaced since a snapshot, with the values that they had then. */
export const restoredProperties = ({ metadata }: Table, snapshotId: string): Record<string, string> => {
  const history = ancestry(metadata, metadata['current-snapshot-id']);
  const at = history.findIndex((snapshot) => snapshot['snapshot-id'] === snapshotId);
  const replaced = history
    .slice(0, Math.max(at, 0))
    .map(({ summary }) => z.record(z.string(), z.string()).parse(JSON.parse(summary[summaryKey] ?? '{}')));
  return Object.fromEntries(replaced.flatMap((properties) => Object.entries(properties)));
};
