import { plainMoney } from '../../shared/wording/formats.ts';
import type { ActKind } from '../model/acts.ts';

const amountText = (amount: ActKind['amount']): string => {
  if (amount === null) return 'without an amount';
  const above = amount.from > 0 ? [`above ${plainMoney(amount.from - 1)}`] : [];
  return (
    [...above, ...(amount.upTo === null ? [] : [`up to ${plainMoney(amount.upTo)}`])].join(' and ') ||
    'any amount'
  );
};

/**
 * Formats a kind of act as its power, channel, product and amount range. `rest` is the label for a null
 * power, which stands for all powers that are not listed separately.
 */
export const actText = (act: ActKind, rest: string): string =>
  [
    act.power ?? rest,
    ...(act.channel === null ? [] : [`channel ${act.channel}`]),
    ...(act.product === null ? [] : [`product ${act.product}`]),
    amountText(act.amount),
  ].join(', ');
