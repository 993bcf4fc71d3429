import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { isText, partsOf } from '../tsql/types.ts';
import { textNotConvertedNotice } from './notices.ts';
import type { Plan, PlanColumn } from './plan-file.ts';

// A `targetType` only declares the column: Lastro does not convert text, and PostgreSQL parses it by its own rules.

const conversionAdvice =
  'Give the column a text type in plan.json, run `lastro migrate plan --update`, and convert it in transform/';

const dateTypes = /^(date|timestamp)/;

const otherTypes = /^(time|interval|bool|(small|big)?int|numeric|decimal|real|double|float|money|uuid|jsonb)/;

/** Whether PostgreSQL parses the text of a source column as a date. */
export const parsesDates = ({ type, targetType }: PlanColumn): boolean =>
  isText(type) && dateTypes.test(targetType.trim().toLowerCase());

/** The text columns without a `read` expression, which would set its own spelling, that meet a condition. */
const textColumns = ({ tables }: Plan, condition: (column: PlanColumn) => boolean) =>
  tables.flatMap(({ source, columns }) =>
    columns
      .filter((column) => column.read === undefined && isText(column.type) && condition(column))
      .map((column) => ({ name: `${source}.${column.source}`, type: column.targetType })),
  );

/** @throws ExpectedError if the plan stores text as a date, because PostgreSQL would read 01/02/2026 month first */
export const requireNoParsedDates = (plan: Plan): void => {
  const [column] = textColumns(plan, parsesDates);
  if (column) {
    throw new ExpectedError(
      `${column.name} is text, and cannot be copied into a ${column.type}: nothing says whether 01/02/2026 is in January or February. ${conversionAdvice}`,
      1,
    );
  }
};

/** Warns of the text columns to which the plan gives a type that is neither text nor a date. */
export const conversionNotices = (plan: Plan): Notice[] =>
  textColumns(
    plan,
    ({ targetType }) => otherTypes.test(partsOf(targetType).name) && !dateTypes.test(targetType),
  ).map(({ name, type }) => textNotConvertedNotice({ name, type, conversionAdvice }));
