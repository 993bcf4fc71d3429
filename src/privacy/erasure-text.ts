import { otherCopiesText } from '../archive/archive.ts';
import type { PersonErased } from './erase.ts';
import { expiringText } from './leftovers.ts';
import { summariseErasure } from './summary.ts';
import type { SummaryLine } from './summary-line.ts';
import { possibleRowsText, unattributedText } from './unsearched-text.ts';

const derivedAdvice = ({ remaining, kept }: PersonErased['lake']): string[] => {
  const models = new Set(
    [...remaining, ...kept].flatMap(({ table, derivedFrom }) => (derivedFrom ? [table] : [])),
  );
  if (models.size === 0) return [];

  return [
    `check: kept rows still feed ${[...models].join(', ')}; if the person must leave one, such as a mailing list, see "Keeping a person out of a model" in docs/desk/customer-codes.md`,
  ];
};

const uncertainText = ({ texts: { toCheck }, lake, unsearchedOrders }: PersonErased): string[] => [
  ...(unsearchedOrders ? [`check: ${unsearchedOrders.place}: ${unsearchedOrders.why}`] : []),
  ...toCheck.map(
    (place) =>
      `check: ${place} has a value of the person's lake rows, which stays because it may mean somebody else`,
  ),
  ...[...Map.groupBy(lake.besideRetained ?? [], ({ retainedIn }) => retainedIn)].map(
    ([retainedIn, beside]) =>
      `check: the retention period of ${retainedIn} does not keep the rows of ${beside.map(({ table }) => table).join(', ')}, which do not link to it; if a table's rows must stay, as a loan's payments do, link it to ${retainedIn} or give it its own "retain"`,
  ),
  ...derivedAdvice(lake),
  ...unattributedText(lake.unsearched),
];

const namesakeChecks = ({ possibleRows = [] }: PersonErased['lake']): string[] =>
  possibleRows
    .filter(({ withAddress }) => !withAddress)
    .map(
      (found) =>
        `check: ${found.table}: ${possibleRowsText(found)}. Such a row may be a namesake's, so it is not erased. If it is the person's, remove it in the source and with \`lastro table delete ${found.table} --where …\`; a later erasure may not find it again`,
    );

const section = (heading: string, lines: readonly SummaryLine[]): string[] =>
  lines.length === 0
    ? [`${heading}: nothing`]
    : [`${heading}:`, ...lines.map(({ place, text }) => `  ${place}: ${text}`)];

/** The output of `lastro erase`. */
export const erasureText = (result: PersonErased): string => {
  const { dryRun, archive } = result;
  const { erased, kept, toDo } = summariseErasure(result);

  return [
    ...section(dryRun ? 'would be erased' : 'erased', erased),
    ...section(dryRun ? 'would be kept' : 'kept', kept),
    ...section(dryRun ? 'to do afterwards' : 'to do', toDo),
    '',
    ...namesakeChecks(result.lake),
    // The copies in DynamoDB are under the headings.
    ...(archive ? otherCopiesText({ ...archive, copies: [] }) : []),
    ...expiringText(result),
    ...uncertainText(result),
  ]
    .join('\n')
    .trimEnd();
};
