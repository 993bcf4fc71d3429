import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Verdict } from '../../../src/quorum/contract.ts';

/** Reads the files of cases in this folder, and the notation of their orders and answers. */

export const readCases = <Case>(file: string): Case[] =>
  parse(readFileSync(new URL(file, import.meta.url), 'utf8'), { maxAliasCount: -1 });

type Order = { power: string; reais: number | null; furtherAct?: string };

const orders: Record<string, Order> = {
  account: { power: 'open_account', reais: null },
  loan: { power: 'sign_credit_contract', reais: 50_000 },
  ccb: { power: 'issue_credit_note', reais: 3_000_000 },
  aval: { power: 'sign_guarantee', reais: 200_000 },
  sale: { power: 'sell_real_estate', reais: 800_000 },
  mortgage: { power: 'encumber_real_estate', reais: 800_000 },
  secured: { power: 'issue_credit_note', reais: 800_000, furtherAct: 'encumber_real_estate' },
};

/** Parses "loan", "loan 900000" or "loan open". */
export const orderOf = (label: string): Order => {
  const [name = '', amount] = label.split(' ');
  const order = orders[name];
  if (!order) throw new Error(`unknown order "${label}"`);

  return amount ? { ...order, reais: amount === 'open' ? null : Number(amount) } : order;
};

/** Formats an answer, such as "A+B|C", from the names of the signers. */
export const answerOf = (verdict: Verdict | undefined, sets: readonly string[][]): string | undefined => {
  const initials = sets.map((names) =>
    names
      .map((name) => name.normalize('NFD')[0])
      .sort()
      .join('+'),
  );
  return verdict && { quorum: initials.sort().join('|'), undetermined: '?', no_quorum: '-' }[verdict];
};
