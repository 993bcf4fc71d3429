import { canonicalJson } from '../../shared/canonical-json.ts';
import type { Preview } from './schema.ts';

type Item = Record<string, unknown>;
type Difference = Preview['differences'][number];

/** The record with the differences applied, and how many of them were left out. */
type Reapplied = { content: Item; skipped: number };

const isSame = (one: unknown, other: unknown): boolean =>
  canonicalJson(one ?? null) === canonicalJson(other ?? null);

const withFields = (record: Item, { before, after }: Difference): Reapplied => {
  const names = [...new Set([...Object.keys(before ?? {}), ...Object.keys(after ?? {})])];
  const differing = names.filter((name) => !isSame(record[name], after?.[name]));
  const untouched = differing.filter((name) => isSame(record[name], before?.[name]));

  const fields = { ...record, ...Object.fromEntries(untouched.map((name) => [name, after?.[name]])) };
  return {
    content: Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)),
    skipped: differing.length - untouched.length,
  };
};

const withItem = (record: Item, section: string, { before, after }: Difference): Reapplied => {
  const items = (record[section] ?? []) as Item[];
  const index = before ? items.findIndex((item) => isSame(item, before)) : items.length;
  const isApplied = items.some((item) => isSame(item, after));
  if (index < 0) return { content: record, skipped: isApplied ? 0 : 1 };

  const added = after && !isApplied ? [after] : [];
  return { content: { ...record, [section]: items.toSpliced(index, 1, ...added) }, skipped: 0 };
};

/**
 * Applies a proposal's differences to a later version of its record. A field or an entry that has changed since the
 * proposal keeps its later value, so that correcting a proposal cannot undo a revocation.
 */
export const reapply = (record: Item, differences: readonly Difference[]): Reapplied =>
  differences.reduce<Reapplied>(
    ({ content, skipped }, difference) => {
      const { section } = difference;
      const next =
        section === null ? withFields(content, difference) : withItem(content, section, difference);
      return { content: next.content, skipped: skipped + next.skipped };
    },
    { content: record, skipped: 0 },
  );
