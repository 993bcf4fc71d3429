import { ExpectedError } from '../../platform/errors.ts';
import type { Notice } from '../../shared/notice.ts';
import { sumOf } from '../../shared/sum.ts';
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

/** Above this share of a table's amounts, those with decimals are no longer single mistakes, but a sign of the unit. */
const maxShareInReais = 0.01;

/** Above this share of one run's amounts, several with decimals suggest that the application has changed to reais. */
const maxShareOfRun = 0.1;

/** Orders by their amount: one that reports can show, or an unreadable one in cents or in reais. `likeReais` are among `inCents`. */
type Tally = { readable: number; inCents: number; likeReais: number; inReais: number };

const count = (tally: Tally, order: Item): Tally => {
  const { valor_centavos: cents, valor_reais: reais } = order;
  if (centsOf(order) !== undefined) {
    tally.readable++;
  } else if (cents && !isBlank(cents)) {
    tally.inCents++;
    tally.likeReais += centsOfReais(cents) === undefined ? 0 : 1;
  } else if (!isBlank(reais)) {
    tally.inReais++;
  }
  return tally;
};

const tallyOf = (orders: readonly Item[]): Tally =>
  orders.reduce(count, { readable: 0, inCents: 0, likeReais: 0, inReais: 0 });

const shareLikeReais = (...tallies: readonly Tally[]): number =>
  sumOf(tallies, ({ likeReais }) => likeReais) /
  Math.max(
    1,
    sumOf(tallies, ({ readable, inCents }) => readable + inCents),
  );

/** Returns some of a table's archived orders, as the current mapping reads them. */
export type SampleArchived = () => Promise<readonly Item[]>;

/**
 * Counts the orders that have an amount which reports cannot show, and says what to do about them. A small run says
 * little about the unit, so the table's archived orders are judged with it.
 */
export const openAmountFaults = (sampleArchived: SampleArchived = async () => []) => {
  const own = tallyOf([]);
  let archived: Tally | undefined;

  /** Returns why the amounts in cents seem to be reais, if they do. The whole ones would be 100 times too small. */
  const wrongUnit = (): string | undefined => {
    const sampled = archived ?? tallyOf([]);
    const hasChanged = own.likeReais > 1 && shareLikeReais(own) > maxShareOfRun;
    return hasChanged || shareLikeReais(own, sampled) > maxShareInReais
      ? `valor_centavos is not a whole number of cents in ${plainCount(own.likeReais || sampled.likeReais, 'order')}. If the attribute holds reais, map it as valor_reais instead; otherwise correct those amounts in DynamoDB`
      : undefined;
  };

  /** @throws ExpectedError if the amounts in cents seem to be reais, counting the archived ones */
  const requireTableInCents = async (): Promise<void> => {
    archived ??= tallyOf(await sampleArchived());
    const problem = wrongUnit();
    if (problem) {
      throw new ExpectedError(problem, 1);
    }
  };

  /** Like `requireTableInCents`, but reads nothing unless the counted orders leave a doubt. */
  const requireCents = async (): Promise<void> => {
    if (shareLikeReais(own) > maxShareInReais) {
      await requireTableInCents();
    }
  };

  const notices = (): Notice[] => [
    ...(own.inCents > 0 ? [centsUnreadableNotice({ inCents: own.inCents })] : []),
    ...(own.inReais > 0 ? [reaisUnreadableNotice({ inReais: own.inReais })] : []),
  ];

  return {
    add: (order: Item): void => void count(own, order),
    wrongUnit,
    requireCents,
    requireTableInCents,
    notices,
  };
};
