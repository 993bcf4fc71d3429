import { erasureAdvice } from '../../lake/lake.ts';
import type { Config } from '../../platform/config.ts';
import { bankNameOf } from '../../platform/settings/documents.ts';
import { counted } from '../../shared/wording/counted.ts';
import type { Holdings } from '../stages.ts';
import type { SummaryLine } from '../summary-line.ts';
import { dynamoDbPlace, incompleteItemsText } from '../unarchived-orders.ts';
import { codeRowsText, possibleRowsText } from '../unsearched-text.ts';
import { banksTables } from './banks-tables.ts';

type Holding = Holdings['lake'][number];

const missingValues = ({
  rows,
  records,
  columns,
  personal,
  isIndirect,
  withheldColumns,
}: Holding): string[] => {
  if (withheldColumns) {
    return [
      `the answer leaves out ${withheldColumns.join(', ')}, which its SQL may have taken from somebody else's row or columns; read the values with \`lastro sql\`, and add those that are the person's`,
    ];
  }
  if (isIndirect || rows <= records.length) {
    return [];
  }

  const missing = `the answer lacks the values of ${counted(rows - records.length, 'row')}`;
  return records.length > 0
    ? [`${missing}; read them with \`lastro sql\`, and add those that are the person's`]
    : [
        `${missing}. If they are the person's, load the table with ${erasureAdvice(columns, Object.values(personal))}, and repeat this command`,
      ];
};

const missingColumns = ({ unattributedColumns }: Holding): string[] =>
  unattributedColumns
    ? [
        `the answer leaves out ${unattributedColumns.join(', ')}, because the row may also be about somebody else. Give each CPF or code column a "with" that lists all of that person's own columns, as in --personal COLUMN:with=A+B (docs/desk/two-people.md), and repeat this command`,
      ]
    : [];

const missingGround = ({ personal, sourceGrounds }: Holding): string[] =>
  sourceGrounds || Object.values(personal).some(({ ground }) => ground)
    ? []
    : [
        'the answer says "Base legal: Não declarada"; give its CPF column a "ground" (docs/reference/access-policies.md)',
      ];

type Found = Pick<Holdings, 'lake' | 'unreadable' | 'possibleRows' | 'codeRows' | 'archive'>;

const linesOf = ({ lake }: Found, textsOf: (holding: Holding) => string[]): SummaryLine[] =>
  banksTables(lake).flatMap((holding) => textsOf(holding).map((text) => ({ place: holding.table, text })));

const possibleLine = (found: NonNullable<Found['possibleRows']>[number]): SummaryLine => ({
  place: found.table,
  text: `${possibleRowsText(found)}; read them with \`lastro sql\`, and add those that are the person's`,
});

/**
 * The records that an answer is known to lack.
 * @param unreadOrders why DynamoDB was not searched, if it should have been
 */
export const answerToDo = (found: Found, config: Config, unreadOrders: string | undefined): SummaryLine[] => {
  const { unreadable = [], possibleRows = [], codeRows = [] } = found;
  const { skipped } = found.archive;
  const incomplete =
    skipped && incompleteItemsText(skipped.count, skipped.items?.map(({ key }) => key) ?? []);

  return [
    ...linesOf(found, (holding) => [...missingValues(holding), ...missingColumns(holding)]),
    ...possibleRows.filter(({ withAddress }) => withAddress).map(possibleLine),
    ...codeRows.map((each) => ({ place: each.table, text: codeRowsText(each) })),
    ...unreadable.map(({ table, problem }) => ({
      place: table,
      text: `not searched, because ${problem}; repair the unreadable table, or search it with the engine that writes it`,
    })),
    ...[unreadOrders ?? [], incomplete ?? []]
      .flat()
      .map((text) => ({ place: dynamoDbPlace + config.LASTRO_ORDERS_TABLE, text })),
  ];
};

/** What the officer should look at before sending an answer, although it lacks no record that is known to be the person's. */
export const answerChecks = (found: Found, config: Config): SummaryLine[] => {
  const unnamed = {
    place: 'BANK_NAME',
    text: `it is not set, so the answer names ${config.BANK_NAME} as the controller`,
  };

  return [
    ...linesOf(found, missingGround),
    ...(found.possibleRows ?? []).filter(({ withAddress }) => !withAddress).map(possibleLine),
    ...(bankNameOf(config) === undefined ? [unnamed] : []),
  ];
};
