import { plainCount } from '../../shared/wording/counted.ts';
import type { Erased, ReportedMention } from './erase.ts';
import type { LiveCopy } from './live-copies.ts';

const maxListedMentions = 50;

const mentionText = ({ orderId, areaId, where, kind, outcome }: ReportedMention): string =>
  `  ${orderId} (${areaId}) ${kind} in ${where}: ${outcome}`;

const idsOf = (copies: readonly LiveCopy[]): string => copies.map(({ orderId }) => orderId).join(', ');

const dutyOf = ({ kept }: LiveCopy): string => {
  if (!kept) return 'erase them';
  if (kept.possibleHolds) return 'keep them while a legal hold may cover them';
  return kept.holds.length > 0 ? 'keep them under the legal hold' : 'keep them for the retention period';
};

/** Output lines for what an erasure found besides the person's archived orders: mentions, and orders in DynamoDB. */
export const otherCopiesText = ({
  mentions,
  completed,
  copies,
}: Pick<Erased, 'mentions' | 'completed' | 'copies'>): string[] => {
  const lines: string[] = [];
  if (mentions.length > 0) {
    // List the mentions that were not replaced first, because the list may be truncated.
    const listed = mentions.toSorted((a, b) => Number(b.outcome === 'kept') - Number(a.outcome === 'kept'));
    lines.push(`mentions in other people's orders:`, ...listed.slice(0, maxListedMentions).map(mentionText));
  }
  if (mentions.length > maxListedMentions)
    lines.push(`  and ${mentions.length - maxListedMentions} more; see --json`);
  if (completed > 0)
    lines.push(
      `completed earlier erasures in ${plainCount(completed, 'order')}, where only the person's id had been replaced`,
    );

  for (const [table, own] of Map.groupBy(copies, ({ table }) => table)) {
    const error = own[0]?.error;
    if (error) {
      lines.push(
        `may also be in DynamoDB table ${table}; erase again once it can be read: ${idsOf(own)}`,
        `  ${error}`,
      );
      continue;
    }

    for (const [duty, same] of Map.groupBy(own, dutyOf))
      lines.push(`also in DynamoDB, where the order service must ${duty}: ${idsOf(same)} (table ${table})`);
  }
  return lines;
};

/** What an officer must do about the archived orders whose party may be the person. */
export const ambiguousText = (orderIds: readonly string[]): string =>
  `the id in ${orderIds.join(', ')} has no leading zeros, and fits both the CPF and a CNPJ. Restore each order with \`lastro archive restore --order ID --keep-days 1\`, have the order service store the id as text with all its digits, and erase again once it is archived`;

/** Whether the person is still in the archive, or may be there or in DynamoDB, after an erasure. */
export const hasRemainingData = ({ retained, ambiguous, refs, copies, mentions }: Erased): boolean =>
  retained.length + ambiguous.length + refs.length + copies.length > 0 ||
  mentions.some(({ outcome }) => outcome === 'kept');
