// Describes the rows of a signing table: acts, amounts and combinations of signers.

import type { SigningRow } from '../../../../../src/client/openapi.ts';
import { money } from '../../../format.ts';
import { upperFirst } from '../../../words/words.ts';
import { and, given, type Names, named } from './phrases.ts';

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

export const amountWords = ({ amount }: Pick<Act, 'amount'>): string => {
  if (amount === null) return 'Sem valor';
  const parts = given([
    amount.from > 0 && `acima de ${money(amount.from - 1)}`,
    amount.upTo !== null && `até ${money(amount.upTo)}`,
  ]);
  return upperFirst(parts.join(' e ') || 'qualquer valor');
};

export const combinationWords = (people: readonly string[]): string =>
  people.length === 1 ? `${people[0]}, isoladamente` : and.format(people);

/**
 * Removes a redundant row from the table of who may sign what: an act's "no amount" row, if it is otherwise
 * identical to the row for that act's highest amount range.
 */
export const withoutRepeats = <Row extends Act>(rows: readonly Row[]): Row[] =>
  rows.filter((row, index) => {
    const before = rows[index - 1];
    return (
      row.amount !== null ||
      before?.amount?.upTo !== null ||
      JSON.stringify({ ...before, amount: null }) !== JSON.stringify(row)
    );
  });
