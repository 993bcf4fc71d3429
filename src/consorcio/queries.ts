import { Problem } from '../platform/http/problem.ts';
import type { ConsorcioDatabase } from './database/database.ts';
import { type PlanCriteria, plansFor, yearlyChange } from './plans.ts';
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

type SimulationRequest = PlanCriteria & {
  readonly reajusteAnual?: bigint | undefined;
  readonly lance?: Bid | undefined;
};

/**
 * Simulates the best-matching plan.
 * @throws Problem `not-found` if no plan matches; `validation-failed` for a bid in or after the last month
 */
export const simulateFor = async (
  base: ConsorcioDatabase,
  { reajusteAnual, lance, ...criteria }: SimulationRequest,
) => {
  const [plans, months] = await Promise.all([base.plans(), base.indexMonths()]);
  const [best] = plansFor(plans, criteria);
  if (!best)
    throw new Problem(
      'not-found',
      'No group currently offers a matching plan. List the available plans with GET /v1/consorcios/planos.',
    );
  const { plan } = best;
  if (lance && lance.mes >= plan.prazo)
    throw new Problem('validation-failed', 'The request is not valid; see violations.', {
      violations: [
        {
          pointer: '/lance/mes',
          message: `expected a month before the last one (${plan.prazo}), found ${lance.mes}`,
        },
      ],
    });
  return simulate(plan, { lance, anual: reajusteAnual ?? yearlyChange(months, plan.indice) });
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
