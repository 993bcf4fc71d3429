import pg from 'pg';
import { ExpectedError } from '../../platform/errors.ts';
import { copyInto } from '../../platform/postgres/copy.ts';
import type { Tx } from '../../platform/postgres/pool.ts';
import { isRespelled, respeller } from '../plan/numbers.ts';
import type { PlanTable } from '../plan/plan-file.ts';
import { keyPositionReader, targetColumns } from '../state/key-position.ts';
import { mapRows } from '../text/blocks.ts';
import { quotedPath } from '../tsql/names.ts';

/** A table's rows as COPY text. It is read again to find a row that the target rejects. */
export type RowsText = () => AsyncIterable<Buffer> | Iterable<Buffer>;

/** A staged row does not fit its table in the target. */
export class MisfitError extends ExpectedError {}

/** The SQLSTATEs of a single row that does not fit: an invalid value, a NULL, or a failed check. */
const misfit = /^(22|23502|23514)/;

/** Matches `COPY conta, line 3, column nome: "…"`, in any language that keeps this order. */
const copyContext = /^COPY .+?, \p{L}+ (\d+)(?:, \p{L}+ (.+?)\s?(?::|$))?/mu;

const lineAt = async (text: RowsText, number: number): Promise<string | undefined> => {
  const decoder = new TextDecoder();
  let [passed, rest] = [0, ''];
  for await (const block of text()) {
    const lines = (rest + decoder.decode(block, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    if (passed + lines.length >= number) return lines[number - passed - 1];
    passed += lines.length;
  }
  return undefined;
};

const placeText = (table: PlanTable, column: string | undefined, line: string | undefined): string => {
  const key = line === undefined ? [] : keyPositionReader(table)(line);

  return [
    table.target,
    ...(column ? [`column ${column}`] : []),
    ...key.map((value, at) => `${table.key[at]} = ${value}`),
  ].join(', ');
};

/** Names the column and the key of the row that COPY rejected, as far as they are known. */
const placeOf = async (table: PlanTable, text: RowsText, error: pg.DatabaseError): Promise<string> => {
  const [, number, column = error.column] = copyContext.exec(error.where ?? '') ?? [];
  const line = number && table.key.length > 0 ? await lineAt(text, Number(number)) : undefined;
  return placeText(table, column, line);
};

/**
 * Spells numbers for the types that the plan gives them.
 * @throws ExpectedError for a number that PostgreSQL would round
 */
const respelled = (table: PlanTable, text: RowsText): ReturnType<RowsText> => {
  const columns = table.columns.flatMap((column, at) =>
    isRespelled(column) ? { ...column, at, respell: respeller(column) } : [],
  );
  if (columns.length === 0) return text();

  return mapRows(text(), (fields) => {
    for (const { at, respell, target, targetType } of columns) {
      const value = respell(fields[at] ?? '');
      if (value === undefined) {
        throw new MisfitError(
          `Cannot load ${placeText(table, target, fields.join('\t'))}: ${targetType} would round the value. ` +
            'Correct the row in the source, or give "targetType" more decimals and run `lastro migrate plan --update`',
          1,
        );
      }
      fields[at] = value;
    }
    return fields;
  });
};

/**
 * Copies rows into a table of the target, and returns how many it took.
 * @throws ExpectedError naming the table, column and key of a value that does not fit
 */
export const copyRows = async (tx: Tx, table: PlanTable, text: RowsText): Promise<number> => {
  try {
    return await copyInto(
      tx,
      `COPY ${quotedPath(table.target)} (${targetColumns(table)}) FROM STDIN`,
      respelled(table, text),
    );
  } catch (error) {
    if (!(error instanceof pg.DatabaseError) || !misfit.test(error.code ?? '')) throw error;
    throw new MisfitError(
      `Cannot load ${await placeOf(table, text, error)}: PostgreSQL error: ${error.message}. Correct the row in the source, or the column in the target and in the plan`,
      1,
      { cause: error },
    );
  }
};
