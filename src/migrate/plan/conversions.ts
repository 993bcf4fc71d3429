import { isText, partsOf } from '../tsql/types.ts';
import type { Plan, PlanColumn } from './plan-file.ts';

// A `targetType` only declares the column: Lastro does not convert text, and PostgreSQL parses it by its own rules.

const conversionAdvice =
  'Give the column a text type in plan.json, run `lastro migrate plan --update`, and convert it in transform/';

const dateTypes = /^(date|timestamp)/;

const otherTypes = /^(time|interval|bool|(small|big)?int|numeric|decimal|real|double|float|money|uuid|jsonb)/;

/** Whether PostgreSQL parses the text of a source column as a date. */
export const parsesDates = ({ type, targetType }: PlanColumn): boolean =>
  isText(type) && dateTypes.test(targetType.trim().toLowerCase());

const monthFirst = 'PostgreSQL reads 01/02/2026 as the 2nd of January. ';

const isParsed = (column: PlanColumn): boolean =>
  parsesDates(column) || (isText(column.type) && otherTypes.test(partsOf(column.targetType).name));

/** Warns of the text columns to which the plan gives a type that is not text. A `read` expression sets its own spelling. */
export const conversionNotices = ({ tables }: Plan): string[] =>
  tables.flatMap(({ source, columns }) =>
    columns
      .filter((column) => column.read === undefined && isParsed(column))
      .map(
        (column) =>
          `${source}.${column.source} is text, which "targetType" does not convert. ${parsesDates(column) ? monthFirst : ''}\`validate\` fails unless each value is spelled as PostgreSQL prints a ${column.targetType}. ${conversionAdvice}.`,
      ),
  );
