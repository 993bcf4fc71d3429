import type { Notice } from '../../shared/notice.ts';
import { readCents } from '../../shared/written/number.ts';
import { type AttributeValue, type Item, textOf } from '../items/item.ts';
import { centsUnreadableNotice, reaisUnreadableNotice } from './notices.ts';

/** The amounts that reports can show. */
const wholeCents = /^\d{1,18}$/;

/** Converts an amount in reais, a number or text such as `R$ 1.250,50`, to cents. Nothing is rounded. */
export const centsOfReais = (value: AttributeValue): string | undefined => {
  const cents =
    'N' in value ? readCents(value.N.replace(/(?<=\.\d\d)0+$/, ''), '.') : readCents(textOf(value) ?? '');
  return wholeCents.test(String(cents)) ? String(cents) : undefined;
};

/** The amount of a standard order, in cents. */
export const centsOf = ({ valor_centavos }: Item): bigint | undefined => {
  const text = textOf(valor_centavos) ?? '';
  return wholeCents.test(text) ? BigInt(text) : undefined;
};

const isBlank = (value: AttributeValue | undefined): boolean =>
  value === undefined || 'NULL' in value || textOf(value)?.trim() === '';

/** Counts the orders that have an amount which reports cannot show, and says what to do about them. */
export const openAmountFaults = () => {
  let [inCents, inReais] = [0, 0];
  return {
    add: (order: Item): void => {
      if (centsOf(order) !== undefined) return;
      if (!isBlank(order.valor_centavos)) inCents++;
      else if (!isBlank(order.valor_reais)) inReais++;
    },
    notices: (): Notice[] => [
      ...(inCents > 0 ? [centsUnreadableNotice({ inCents })] : []),
      ...(inReais > 0 ? [reaisUnreadableNotice({ inReais })] : []),
    ],
  };
};
