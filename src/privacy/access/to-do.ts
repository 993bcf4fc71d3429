import { erasureAdvice } from '../../lake/lake.ts';
import type { Config } from '../../platform/config.ts';
import { bankNameOf } from '../../platform/settings/documents.ts';
import { counted } from '../../shared/wording/counted.ts';
import { dynamoDbPlace, incompleteItemsText } from '../unarchived-orders.ts';
import { possibleRowsText } from '../unsearched-text.ts';
import type { SubjectReport } from './answer.ts';
import { banksTables } from './document.ts';

type ToDo = { readonly place: string; readonly text: string };
type Holding = SubjectReport['lake'][number];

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

/** What the officer must fix or add before sending an answer. */
export const answerToDo = (
  { lake, unreadable = [], possibleRows = [], archive: { skipped } }: SubjectReport,
  config: Config,
): ToDo[] => {
  const lines = banksTables(lake).flatMap((holding) =>
    [...missingValues(holding), ...missingColumns(holding), ...missingGround(holding)].map((text) => ({
      place: holding.table,
      text,
    })),
  );

  for (const found of possibleRows) {
    lines.push({
      place: found.table,
      text: `${possibleRowsText(found)}; read them with \`lastro sql\`, and add those that are the person's`,
    });
  }
  for (const { table, problem } of unreadable) {
    lines.push({
      place: table,
      text: `not searched, because ${problem}; search it with the engine that writes it`,
    });
  }
  if (skipped) {
    const keys = skipped.items?.map(({ key }) => key) ?? [];
    lines.push({
      place: dynamoDbPlace + config.LASTRO_ORDERS_TABLE,
      text: incompleteItemsText(skipped.count, keys),
    });
  }
  if (bankNameOf(config) === undefined) {
    lines.push({
      place: 'BANK_NAME',
      text: `it is not set, so the answer names ${config.BANK_NAME} as the controller`,
    });
  }
  return lines;
};
