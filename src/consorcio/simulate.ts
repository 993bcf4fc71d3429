import { decimalText, dividedRound } from '../shared/decimal.ts';
import {
  afterBid,
  costOf,
  type Debt,
  debtAfter,
  type Instalment,
  instalmentsOf,
  minOf,
  newDebt,
  type Reduction,
} from './instalments.ts';
import type { Plan } from './plans.ts';

/**
 * A bid's two portions, in ten-thousandths of a percent of the credit: one paid from the member's own funds,
 * and one deducted from the credit itself.
 */
export type Bid = {
  readonly recursosProprios: bigint;
  readonly embutido: bigint;
  /** The month of the group's assembly at which the bid wins. That month's instalment is paid as usual. */
  readonly mes: number;
};

export const reais = (cents: bigint): string => decimalText(cents, 2);
export const percent = (tenThousandths: bigint): string => decimalText(tenThousandths, 4);

const total = (instalments: readonly Instalment[]): bigint =>
  instalments.reduce((sum, instalment) => sum + instalment.total, 0n);

const instalmentView = ({ fundoComum, taxaAdministracao, fundoReserva, seguro, total }: Instalment) => ({
  fundoComum: reais(fundoComum),
  taxaAdministracao: reais(taxaAdministracao),
  fundoReserva: reais(fundoReserva),
  seguro: reais(seguro),
  total: reais(total),
});

/** Formats a plan for the plan list. `parcela` is its first instalment in cents. */
export const planView = ({ plan, parcela }: { plan: Plan; parcela: bigint }) => ({
  grupo: plan.grupo,
  segmento: plan.segmento,
  bem: plan.bem,
  credito: reais(plan.credito),
  prazo: plan.prazo,
  parcela: reais(parcela),
  taxaAdministracao: percent(plan.taxaAdministracao),
  fundoReserva: percent(plan.fundoReserva),
  seguroMensal: decimalText(plan.seguroMensal, 6),
  indice: plan.indice,
  vagas: plan.vagas,
});

/** Returns the instalments of a debt after a bid, numbered and priced as the `remaining` ones of the plan. */
const leftAfterBid = (plan: Plan, debt: Debt | undefined, remaining: readonly Instalment[]): Instalment[] =>
  (debt ? [...instalmentsOf(debt, plan, (month) => remaining[month - 1]?.price ?? 0n)] : []).map(
    (instalment, at) => ({ ...instalment, number: remaining[at]?.number ?? instalment.number }),
  );

/**
 * Formats the instalments left after a winning bid: how many it paid off, how many remain, and the amounts of
 * the next and the last.
 */
const payoffView = (left: readonly Instalment[], withoutBid: number) => ({
  parcelasQuitadas: withoutBid - left.length,
  parcelasRestantes: left.length,
  parcela: reais(left[0]?.total ?? 0n),
  ultimaParcela: reais(left.at(-1)?.total ?? 0n),
});

/** Returns a winning bid's portions in cents, and the instalments that follow it in each way of using it. */
const applyBid = (plan: Plan, debt: Debt, all: readonly Instalment[], { mes, ...bid }: Bid) => {
  const [paid, price] = [all.slice(0, mes), all[mes - 1]?.price ?? plan.credito];
  const amount = (percentage: bigint): bigint => dividedRound(percentage * price, 1_000_000n);
  // The bid is capped at the outstanding balance. Any excess reduces the portion paid from the member's own
  // funds first, and then the portion deducted from the credit.
  const owed = costOf(debtAfter(debt.owed, paid), price);
  const embutido = minOf(amount(bid.embutido), owed);
  const proprio = minOf(amount(bid.recursosProprios), owed - embutido);
  const left = (pays: 'last' | 'each'): Instalment[] =>
    leftAfterBid(plan, afterBid(debt, { paid, bid: proprio + embutido, price, pays }), all.slice(mes));

  return { paid, price, proprio, embutido, shorter: left('last'), smaller: left('each') };
};

const bidView = (plan: Plan, debt: Debt, all: readonly Instalment[], bid: Bid) => {
  const { price, proprio, embutido, shorter, smaller } = applyBid(plan, debt, all, bid);
  return {
    mes: bid.mes,
    valor: reais(proprio + embutido),
    recursosProprios: reais(proprio),
    embutido: reais(embutido),
    creditoLiquido: reais(price - embutido),
    reduzindoPrazo: payoffView(shorter, all.length - bid.mes),
    reduzindoParcela: payoffView(smaller, all.length - bid.mes),
  };
};

/** Projects what the member pays with a bid: the instalment after the bid and after each adjustment, and the total. */
const projectionWithBid = (
  { paid, proprio, shorter, smaller }: ReturnType<typeof applyBid>,
  isAdjusted: (month: number) => boolean,
) => {
  const project = (left: readonly Instalment[]) => ({
    parcelas: [...paid, ...left]
      .filter(({ number }) => isAdjusted(number) || number === paid.length + 1)
      .map(({ number, total }) => ({ mes: number, parcela: reais(total) })),
    meses: paid.length + left.length,
    totalPago: reais(total(paid) + proprio + total(left)),
  });
  return { reduzindoPrazo: project(shorter), reduzindoParcela: project(smaller) };
};

/**
 * The asset's price is adjusted by the inflation index once a year, counted from the group's first assembly.
 */
const adjustmentView = (plan: Plan, debt: Debt, rate: bigint | undefined, lance: Bid | undefined) => {
  const anual = rate ?? 0n;
  const first = 13 - (plan.realizadas % 12);
  const prices = [plan.credito];
  for (let month = first; month <= plan.prazo; month += 12) {
    const last = prices.at(-1) ?? 0n;
    prices.push(dividedRound(last * (1_000_000n + anual), 1_000_000n));
  }
  const yearOf = (month: number): number => (month < first ? 0 : 1 + Math.floor((month - first) / 12));
  const all = [...instalmentsOf(debt, plan, (month) => prices[yearOf(month)] ?? 0n)];
  const isAdjusted = (month: number): boolean => month >= first && (month - first) % 12 === 0;
  return {
    indice: plan.indice,
    anual: percent(anual),
    ...(rate === undefined ? { semHistorico: true } : {}),
    parcelas: all
      .filter(({ number }) => isAdjusted(number))
      .map(({ number, price, total }) => ({ mes: number, credito: reais(price), parcela: reais(total) })),
    totalPago: reais(total(all)),
    ...(lance
      ? {
          lance: bidView(plan, debt, all, lance),
          comLance: projectionWithBid(applyBid(plan, debt, all, lance), isAdjusted),
        }
      : {}),
  };
};

/**
 * Simulates a plan's cost for a new member. Amounts are at the asset's current price, except in the result's
 * `reajuste` (price adjustment), which projects them with the yearly price change `anual` (in ten-thousandths
 * of a percent; undefined if it is not known).
 */
export const simulate = (
  plan: Plan,
  {
    anual,
    lance,
    reduction,
  }: { anual: bigint | undefined; lance?: Bid | undefined; reduction?: Reduction | undefined },
) => {
  const debt = { ...newDebt(plan), reduction };
  const all = [...instalmentsOf(debt, plan, () => plan.credito)];
  const [first, last] = [all[0], all.at(-1)];
  if (!first || !last) throw new Error(`the plan of group ${plan.grupo} has no remaining months`);
  return {
    grupo: plan.grupo,
    segmento: plan.segmento,
    bem: plan.bem,
    credito: reais(plan.credito),
    prazo: plan.prazo,
    parcela: instalmentView(first),
    ultimaParcela: instalmentView(last),
    totalPago: reais(total(all)),
    custoPercentual: percent(dividedRound((total(all) - plan.credito) * 1_000_000n, plan.credito)),
    reajuste: adjustmentView(plan, debt, anual, lance),
    ...(reduction
      ? {
          parcelaReduzida: {
            percentual: percent(reduction.percentual),
            mes: reduction.mes,
            depois: instalmentView(all[reduction.mes] ?? last),
          },
        }
      : {}),
    ...(lance ? { lance: bidView(plan, debt, all, lance) } : {}),
  };
};
