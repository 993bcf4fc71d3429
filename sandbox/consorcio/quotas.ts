import { afterBid, type Instalment, instalmentsOf, newDebt, sumOf } from '../../src/consorcio/consorcio.ts';
import { random } from '../random.ts';
import type { GeneratedGroup, GeneratedPlan } from './groups.ts';

export type GeneratedQuota = {
  readonly numero: number;
  /** 1 if an earlier member held this quota and left the consórcio group, otherwise 0. */
  readonly versao: 0 | 1;
  readonly plano: GeneratedPlan;
  /**
   * Present if the quota's credit was awarded: the number of the assembly that awarded it (`na`) and, if won
   * by a bid, how many final instalments the bid paid off (`quitadas`).
   */
  readonly contemplada?: { readonly na: number; readonly quitadas: number; readonly embutido: boolean };
  /** Number of overdue instalments. */
  readonly atrasadas: number;
  readonly id: string;
};

const hex = (value: number): string => (value >>> 0).toString(16).toUpperCase().padStart(8, '0');

/**
 * Generates a quota deterministically, so that each table can be generated separately and agree with the
 * others.
 */
export const quotaOf = (group: GeneratedGroup, numero: number): GeneratedQuota => {
  const made = random(group.seed * 1_000 + numero);
  const number = (): number => made.int(0, 2 ** 32 - 1);
  const [first, second, third, last] = [number(), number(), number(), number()].map(hex);
  // Each monthly assembly of the consórcio group awards the credit to two quotas: one by draw and one by bid.
  const na = Math.ceil(numero / 2);
  const maxPaidByBid = Math.min(24, Math.floor(group.prazo * 0.35), group.prazo - na - 1);
  const quitadas = numero % 2 === 0 && maxPaidByBid > 0 ? made.int(1, maxPaidByBid) : 0;
  const won = na <= group.realizadas;
  return {
    numero,
    versao: made.chance(0.03) ? 1 : 0,
    plano: group.planos[numero % group.planos.length] as GeneratedPlan,
    ...(won ? { contemplada: { na, quitadas, embutido: made.chance(0.3) } } : {}),
    atrasadas: made.chance(0.05) ? made.int(1, 3) : 0,
    id: `${first}-${second?.slice(0, 4)}-4${second?.slice(5)}-A${third?.slice(1, 4)}-${third?.slice(4)}${last}`,
  };
};

export type GeneratedInstalment = Instalment & { readonly byBid: boolean };

const schedules = new WeakMap<GeneratedPlan, readonly GeneratedInstalment[]>();

/**
 * Returns the price of a quota's good at the consórcio group's given monthly assembly. Future assemblies use
 * the current price.
 */
const priceAt = ({ prices }: GeneratedPlan, assembly: number): bigint =>
  prices[Math.min(Math.floor((assembly - 1) / 12), prices.length - 1)] ?? 0n;

const scheduleOf = (group: GeneratedGroup, plano: GeneratedPlan): readonly GeneratedInstalment[] => {
  const known = schedules.get(plano);
  if (known) return known;
  const all = instalmentsOf(newDebt(group), group, (month) => priceAt(plano, month));
  const schedule = [...all].map((instalment) => ({ ...instalment, byBid: false }));
  schedules.set(plano, schedule);
  return schedule;
};

/**
 * Computes a quota's instalments with Lastro's production formulas. A winning bid pays off the last
 * instalments, at the price that the quota's good had on the day of the bid.
 */
export const instalmentsOfQuota = (
  group: GeneratedGroup,
  quota: GeneratedQuota,
): readonly GeneratedInstalment[] => {
  const schedule = scheduleOf(group, quota.plano);
  const { na = 0, quitadas = 0 } = quota.contemplada ?? {};
  if (quitadas === 0) return schedule;
  const [paid, price] = [schedule.slice(0, na), priceAt(quota.plano, na)];
  const [regular] = instalmentsOf(newDebt(group), group, () => price);
  if (!regular) return schedule;
  const bid = sumOf(regular) * BigInt(quitadas);
  const after = afterBid(newDebt(group), { paid, bid, price, pays: 'last' });
  if (!after) return schedule;
  const next = instalmentsOf(after, group, (month) => priceAt(quota.plano, na + month));
  const left = [...next].map((instalment) => ({
    ...instalment,
    number: na + instalment.number,
    byBid: false,
  }));
  const paidByBid = Array.from({ length: quitadas }, (_, at) => {
    const number = group.prazo - quitadas + at + 1;
    return { ...regular, number, seguro: 0n, total: sumOf(regular), byBid: true };
  });
  return [...paid, ...left, ...paidByBid];
};
