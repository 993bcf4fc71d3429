// Several banks write balances among a statement's transactions. They are not money that moved, so they are left
// out of the rows, and the transactions are checked against them instead.

import { decimalText } from '../../shared/decimal.ts';
import type { Notice } from '../../shared/notice.ts';
import { foldText } from '../../shared/wording/accents.ts';
import { balancesAgreeNotice, balancesSkippedNotice, ledgerBalanceDiffersNotice } from './notices.ts';

/** An entry of a statement. `day` is an ISO date, and `labels` are its NAME and MEMO. */
export type Entry = {
  readonly line: number;
  readonly day: string | undefined;
  readonly cents: bigint | undefined;
  readonly labels: readonly string[];
};

/** The account's balance at the end of a day. */
type Balance = { readonly line: number; readonly day: string; readonly cents: bigint };

/** The `day` of an opening balance, which sorts before every date. */
const beforeAll = '';

/** Whole labels, since a payee may be called "Saldo Certo". `partial` is a part of the balance, such as blocked funds. */
const balanceLabels = {
  opening: /^saldo (anterior|inicial)$/,
  closing: /^(s a l d o|saldo( total)?( disponivel)?( (do )?dia| final| atual)?)$/,
  partial: /^(saldo bloq(ueado|\.)? ?(anterior)?|saldo aplic\.? aut\.?( mais)?|sdo cta\/apl automaticas)$/,
};

/** An entry is a balance only if each of its labels says so: a transfer's MEMO is the payer's own text. */
const kindOf = ({ labels }: Entry): string | undefined => {
  const kinds = labels.map(
    (label) => Object.entries(balanceLabels).find(([, pattern]) => pattern.test(foldText(label)))?.[0],
  );
  return kinds.includes(undefined) ? undefined : kinds[0];
};

/** Describes the first balance that the transactions since the one before it do not explain. */
const firstDisagreement = (
  balances: readonly Balance[],
  movements: ReadonlyMap<string, bigint>,
): string | undefined => {
  const [first, ...later] = balances.toSorted((left, right) => left.day.localeCompare(right.day));
  if (!first) return undefined;

  const days = [...movements.keys()]
    .filter((day) => day > first.day)
    .sort()
    .reverse();
  let expected = first.cents;
  for (const { line, day, cents } of later) {
    while ((days.at(-1) ?? '~') <= day) expected += movements.get(days.pop() ?? '') ?? 0n;

    if (cents !== expected)
      return `the balance on line ${line} DISAGREES: it states ${decimalText(cents, 2)}, but the balance on line ${first.line} and the transactions give ${decimalText(expected, 2)}`;
  }
  return undefined;
};

export type BalanceCheck = {
  /** Records an entry, and returns whether it is a balance. */
  readonly add: (entry: Entry) => boolean;
  /** Ends an account's statement, with its LEDGERBAL if that is the balance after its last transaction. */
  readonly endStatement: (ledger?: { line: number; cents: bigint }) => void;
  /** Says which entries are balances, and whether the transactions agree with them, unless a disagreement is proved. */
  readonly notes: (areKept: boolean) => Notice[];
  /** A disagreement among the listed balances. LEDGERBAL proves none, since many banks write today's balance there. */
  readonly provedDisagreement: () => string | undefined;
};

/** Compares by day, because a bank may list a day's balance before its transactions, or the newest day first. */
export const openBalanceCheck = (): BalanceCheck => {
  const lines: number[] = [];
  const movements = new Map<string, bigint>();
  const balances: Balance[] = [];
  let lastDay = beforeAll;
  let [compared, disagreement] = [0, undefined as string | undefined];
  let proved: string | undefined;

  const add = (entry: Entry): boolean => {
    const { line, cents } = entry;
    const kind = kindOf(entry);
    // Banco do Brasil gives some balances no date. They follow their day's transactions.
    lastDay = entry.day ?? lastDay;

    if (kind === undefined) {
      movements.set(lastDay, (movements.get(lastDay) ?? 0n) + (cents ?? 0n));
      return false;
    }

    lines.push(line);
    const isFirstOpening = kind === 'opening' && !balances.some(({ day }) => day === beforeAll);
    if (cents !== undefined && (kind === 'closing' || isFirstOpening))
      balances.push({ line, cents, day: isFirstOpening ? beforeAll : lastDay });
    return true;
  };

  const endStatement: BalanceCheck['endStatement'] = (ledger) => {
    const days = [...movements.keys(), ...balances.map(({ day }) => day)].sort();
    proved ??= firstDisagreement(balances, movements);
    if (ledger) balances.push({ ...ledger, day: days.at(-1) ?? beforeAll });

    if (balances.length > 1) compared += balances.length;
    disagreement ??= firstDisagreement(balances, movements);

    movements.clear();
    balances.length = 0;
    lastDay = beforeAll;
  };

  const notes = (areKept: boolean): Notice[] => {
    const skipped = lines.length > 0 && !areKept ? [balancesSkippedNotice({ lines })] : [];
    if (compared === 0 || proved !== undefined) return skipped;

    const outcome = disagreement
      ? ledgerBalanceDiffersNotice({ difference: disagreement })
      : balancesAgreeNotice({ count: compared });
    return [...skipped, outcome];
  };

  return { add, endStatement, notes, provedDisagreement: () => proved };
};
