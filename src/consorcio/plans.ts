import { dividedRound } from '../shared/decimal.ts';
import { withoutAccents } from '../shared/wording/accents.ts';
import { instalmentsOf, newDebt, type Terms } from './instalments.ts';

/** A consórcio plan: a credit amount that a group offers, with its instalment terms. */
export type Plan = Terms & {
  readonly grupo: string;
  readonly segmento: string;
  readonly bem: string;
  /** Current price of the asset, in cents. */
  readonly credito: bigint;
  /**
   * Number of monthly assemblies that the group has already held. A new member pays over the remaining months
   * (`prazo`).
   */
  readonly realizadas: number;
  /** Number of the group's quotas that are still for sale. */
  readonly vagas: number;
  /** The inflation index by which the asset's price is adjusted. */
  readonly indice: string;
};

/** What a customer is looking for: a minimum credit amount, or a maximum instalment. Amounts are in cents. */
export type PlanCriteria = {
  readonly grupo?: string | undefined;
  readonly segmento?: string | undefined;
  readonly credito?: bigint | undefined;
  readonly parcela?: bigint | undefined;
  /** Maximum number of monthly instalments that the plan may have. */
  readonly prazo?: number | undefined;
  /** The share of the instalment that is paid until contemplation, in ten-thousandths of a percent. */
  readonly parcelaReduzida?: bigint | undefined;
};

/** Folds case and accents like the legacy database's `CI_AI` collation, so that `Imóvel` equals `IMOVEL`. */
const plain = (text: string): string => withoutAccents(text).toLowerCase().trim();

/** Returns a plan's first instalment in cents, including insurance. */
const firstInstalment = (plan: Plan, percentual: bigint | undefined): bigint => {
  const reduction = percentual === undefined ? undefined : { percentual, mes: 1 };
  const { value } = instalmentsOf({ ...newDebt(plan), reduction }, plan, () => plan.credito).next();
  return value?.total ?? 0n;
};

/**
 * Returns the matching plans, best first. Given a credit amount: the plans that offer at least that much,
 * smallest credit first. Given an instalment: the plans that cost no more per month, largest credit first.
 * Groups that are full or have ended are excluded.
 */
export const plansFor = (
  plans: readonly Plan[],
  { grupo, segmento, credito, parcela, prazo, parcelaReduzida }: PlanCriteria,
): readonly { plan: Plan; parcela: bigint }[] =>
  plans
    .filter(
      (plan) =>
        plan.vagas > 0 &&
        plan.prazo > (parcelaReduzida === undefined ? 0 : 1) &&
        (grupo === undefined || plan.grupo === grupo) &&
        (segmento === undefined || plain(plan.segmento) === plain(segmento)) &&
        (prazo === undefined || plan.prazo <= prazo) &&
        (credito === undefined || plan.credito >= credito),
    )
    .map((plan) => ({ plan, parcela: firstInstalment(plan, parcelaReduzida) }))
    .filter((found) => parcela === undefined || found.parcela <= parcela)
    .sort(
      (one, other) =>
        Number(one.plan.credito - other.plan.credito) * (parcela === undefined ? 1 : -1) ||
        Number(one.parcela - other.parcela) ||
        (one.plan.grupo < other.plan.grupo ? -1 : 1),
    );

/**
 * A price index's change in one month. The change (`variacao`) is in millionths (`0.004100` is `4100n`), and
 * the month (`mes`) is like `2026-01`.
 */
export type IndexMonth = { readonly indice: string; readonly mes: string; readonly variacao: bigint };

/**
 * Returns a price index's compounded change over its last twelve known months, in ten-thousandths of a
 * percent, or undefined if fewer are known.
 */
export const yearlyChange = (months: readonly IndexMonth[], indice: string): bigint | undefined => {
  const last = months
    .filter((month) => month.indice === indice)
    .sort((one, other) => (one.mes < other.mes ? 1 : -1))
    .slice(0, 12);
  if (last.length < 12) return undefined;
  const factor = last.reduce((product, { variacao }) => product * (1_000_000n + variacao), 1n);
  return dividedRound(factor, 1_000_000n ** 11n) - 1_000_000n;
};
