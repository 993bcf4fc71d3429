import { Problem } from '../platform/http/problem.ts';
import { violation } from '../shared/wording/violations/violations.ts';
import { availability } from './availability.ts';
import type { ConsorcioDatabase } from './database/database.ts';
import { type Plan, type PlanCriteria, plansFor, yearlyChange } from './plans.ts';
import { quotaView } from './quota.ts';
import { type Bid, planView, simulate } from './simulate.ts';

/** Lists the plans that match the criteria, best first, in the API's format. */

export const listPlans = async (
  base: ConsorcioDatabase,
  { limit, ...criteria }: PlanCriteria & { limit: number },
) => ({
  items: plansFor(await base.plans(), criteria)
    .slice(0, limit)
    .map(planView),
});

type SimulationRequest = Omit<PlanCriteria, 'parcelaReduzida'> & {
  readonly reajusteAnual?: bigint | undefined;
  readonly lance?: Bid | undefined;
  readonly parcelaReduzida?: { readonly percentual: bigint; readonly mes?: number | undefined } | undefined;
};

const requireBeforeLast = ({ prazo }: Plan, pointer: string, month: number | undefined): void => {
  if (month === undefined || month < prazo) return;
  throw new Problem('validation-failed', 'The request is not valid; see violations.', {
    violations: [{ pointer, ...violation('month_before_last', { last: prazo, found: month }) }],
  });
};

/**
 * Simulates the best-matching plan.
 * @throws Problem `not-found` if no plan matches; `validation-failed` for a contemplation in or after the last month
 */
export const simulateFor = async (
  base: ConsorcioDatabase,
  { reajusteAnual, lance, parcelaReduzida, ...criteria }: SimulationRequest,
) => {
  const [plans, months] = await Promise.all([base.plans(), base.indexMonths()]);
  const wanted = { ...criteria, parcelaReduzida: parcelaReduzida?.percentual };
  const [best] = plansFor(plans, wanted);
  if (!best)
    throw new Problem(
      'not-found',
      `No group currently offers a matching plan.${availability(plans, wanted)}`,
    );

  const { plan } = best;
  requireBeforeLast(plan, '/lance/mes', lance?.mes);
  requireBeforeLast(plan, '/parcelaReduzida/mes', parcelaReduzida?.mes);

  const reduction = parcelaReduzida && {
    percentual: parcelaReduzida.percentual,
    mes: lance?.mes ?? parcelaReduzida.mes ?? Math.floor(plan.prazo / 2),
  };
  return simulate(plan, { lance, reduction, anual: reajusteAnual ?? yearlyChange(months, plan.indice) });
};

/**
 * Returns a quota's statement. `documents` holds the CPFs or CNPJs that the caller represents; if it is
 * empty, the caller is the bank and may see any quota.
 * @throws Problem `not-found`
 */
export const findQuota = async (
  base: ConsorcioDatabase,
  {
    grupo,
    cota,
    today,
    documents,
  }: { grupo: string; cota: number; today: string; documents: ReadonlySet<string> },
) => {
  const quota = await base.quota(grupo, cota);
  if (!quota || (documents.size > 0 && !documents.has(quota.documento)))
    throw new Problem(
      'not-found',
      `Quota ${cota} of group ${grupo} has no holder, or you do not have access to it.`,
    );
  return quotaView(quota, today);
};
