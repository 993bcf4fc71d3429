import { otherCopiesText, unprotectedText } from '../archive/archive.ts';
import { deletingColumnsText, unassignedText } from '../lake/lake.ts';
import { counted } from '../shared/wording/counted.ts';
import type { PersonErased } from './erase.ts';
import { expiringText } from './leftovers.ts';
import { type SummaryLine, summariseErasure } from './summary.ts';
import { possibleRowsText, unsearchedText } from './unsearched-text.ts';

const linkedAdvice = (table: string): string =>
  `if they must stay, add :linked to the --retain of ${table}, or "linked": true to its "retain"`;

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
  ...(lake.unassigned ?? []).map(
    ({ table, columns }) =>
      `check: ${unassignedText(table, columns)}. Rows that are already anonymised must then be loaded again`,
  ),
  ...(lake.linkedToRetained ?? []).map(
    ({ table, retainedIn }) =>
      `check: the retention period of ${retainedIn} does not keep the rows of ${table} that link to it; ${linkedAdvice(retainedIn)}`,
  ),
  ...[...Map.groupBy(lake.ownersOfRetained ?? [], ({ retainedIn }) => retainedIn)].map(
    ([retainedIn, owners]) =>
      `check: the retention period of ${retainedIn} does not keep the person's rows in ${owners.map(({ table }) => table).join(', ')}, which say whose the kept rows are; ${linkedAdvice(retainedIn)}`,
  ),
  ...[...Map.groupBy(lake.besideRetained ?? [], ({ retainedIn }) => retainedIn)].map(
    ([retainedIn, beside]) =>
      `check: the retention period of ${retainedIn} does not keep the rows of ${beside.map(({ table }) => table).join(', ')}, which do not link to it; if a table's rows must stay, as a loan's payments do, link it to ${retainedIn} or give it its own "retain"`,
  ),
  ...derivedAdvice(lake),
  ...unsearchedText(lake.unsearched),
];

/** The rows whose treatment may be wrong for this person: somebody else's that go, and theirs that may stay. */
const rowChecks = ({ sharedRows = [], possibleRows = [] }: PersonErased['lake']): string[] => [
  ...sharedRows.map(
    ({ table, rows, columns }) =>
      `check: ${table} loses ${counted(rows, 'row')} shared with somebody else: ${deletingColumnsText(columns)}`,
  ),
  ...possibleRows.map(
    (found) =>
      `check: ${found.table}: ${possibleRowsText(found)}. Such a row may be somebody else's, so it is not erased. If it is the person's, remove it in the source and with \`lastro table delete ${found.table} --where …\`; a later erasure may not find it again`,
  ),
];

const returnAdvice = ({ lake: { keyedByCpf }, isBlocked, dryRun }: PersonErased): string[] => {
  if (!keyedByCpf || isBlocked) {
    return [];
  }

  const remedy = dryRun ? 'add --block' : 'repeat this command with --block';
  return [
    `check: the key of ${keyedByCpf.join(', ')} has the CPF, so a load will store the person again if the source still sends them, with any value changed. To keep them out, ${remedy}`,
  ];
};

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
    ...rowChecks(result.lake),
    ...(archive ? unprotectedText(archive, dryRun) : []),
    // The copies in DynamoDB are under the headings.
    ...(archive ? otherCopiesText({ ...archive, copies: [] }) : []),
    ...returnAdvice(result),
    ...expiringText(result),
    ...uncertainText(result),
    'database backups and older snapshots of the lake keep the person until they expire; see docs/desk/erasure.md',
  ].join('\n');
};
