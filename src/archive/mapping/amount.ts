import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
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

/** Above this share of amounts with decimals, they are no longer single mistakes, but a sign of the attribute's unit. */
const maxShareInReais = 0.01;

/** Counts the orders that have an amount which reports cannot show, and says what to do about them. */
export const openAmountFaults = () => {
  let [readable, inCents, likeReais, inReais] = [0, 0, 0, 0];

  const add = (order: Item): void => {
    const { valor_centavos: cents, valor_reais: reais } = order;
    if (centsOf(order) !== undefined) {
      readable++;
    } else if (cents && !isBlank(cents)) {
      inCents++;
      likeReais += centsOfReais(cents) === undefined ? 0 : 1;
    } else if (!isBlank(reais)) {
      inReais++;
    }
  };

  /** Returns why the amounts in cents seem to be reais, if they do. The whole ones would be 100 times too small. */
  const wrongUnit = (): string | undefined =>
    likeReais > (readable + inCents) * maxShareInReais
      ? `valor_centavos is not a whole number of cents in ${plainCount(likeReais, 'order')}. If the attribute holds reais, map it as valor_reais instead; otherwise correct those amounts in DynamoDB`
      : undefined;

  /** @throws ExpectedError if the amounts in cents seem to be reais */
  const requireCents = (): void => {
    const problem = wrongUnit();
    if (problem) {
      throw new ExpectedError(problem, 1);
    }
  };

  const notices = (): Notice[] => [
    ...(inCents > 0 && !wrongUnit() ? [centsUnreadableNotice({ inCents })] : []),
    ...(inReais > 0 ? [reaisUnreadableNotice({ inReais })] : []),
  ];

  return { add, wrongUnit, requireCents, notices };
};
