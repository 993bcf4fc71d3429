import type { Erased, ReportedMention } from './erase.ts';

const maxListedMentions = 50;

const mentionText = ({ orderId, areaId, where, kind, outcome }: ReportedMention): string =>
  `  ${orderId} (${areaId}) ${kind} in ${where}: ${outcome}`;

/** Output lines for what an erasure found besides the person's archived orders: mentions, and orders in DynamoDB. */
export const otherCopiesText = ({
  mentions,
  completed,
  live,
}: Pick<Erased, 'mentions' | 'completed' | 'live'>): string[] => {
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
      `completed earlier erasures in ${completed} orders, where only the person's id had been replaced`,
    );
  if (live.length > 0)
    lines.push(`also in DynamoDB, where the order service must erase them: ${live.join(', ')}`);
  return lines;
};

/** Whether the person is still in the archive, or in DynamoDB, after an erasure. */
export const hasRemainingData = ({ retained, refs, live, mentions }: Erased): boolean =>
  retained.length + refs.length + live.length > 0 || mentions.some(({ outcome }) => outcome === 'kept');
