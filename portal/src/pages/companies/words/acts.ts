// Describes the rows of a signing table: acts, amounts and combinations of signers.

import type { SigningRow } from '../../../../../src/client/openapi.ts';
import { given, type Names, named } from '../../../../../src/shared/wording/mandates.ts';

type Act = Pick<SigningRow, 'power' | 'channel' | 'product' | 'amount'>;

export const allButWords = (powers: readonly string[], names: Names): string =>
  `Todos os atos${powers.length > 0 ? `, exceto ${named(powers, names)}` : ''}`;

/**
 * Describes an act to be signed: its power, channel and product. `rest` is the label of the signing table's
 * row for all powers that are not listed separately.
 */
export const actWords = (act: Act, rest: string, names: Names): string =>
  given([
    act.power === null ? rest : (names[act.power] ?? act.power),
    act.channel !== null && `em ${names[act.channel] ?? act.channel}`,
    act.product !== null && `no produto ${act.product}`,
  ]).join(', ');

/**
 * Removes a redundant row from the table of who may sign what: an act's "no amount" row, if it is otherwise
 * identical to the row for any amount.
 */
export const withoutRepeats = <Row extends Act>(rows: readonly Row[]): Row[] =>
  rows.filter((row, index) => {
    const before = rows[index - 1];
    return (
      row.amount !== null ||
      before?.amount?.from !== 0 ||
      before.amount.upTo !== null ||
      JSON.stringify({ ...before, amount: null }) !== JSON.stringify(row)
    );
  });
