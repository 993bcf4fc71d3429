import { Counter, Gauge, Histogram, type Registry } from 'prom-client';
import type { BreakerState, PartnerName } from './contract.ts';

export type PartnerMetrics = {
  duration: Histogram<'partner' | 'outcome'>;
  errors: Counter<'partner' | 'reason'>;
  retries: Counter<'partner'>;
  cache: Counter<'partner' | 'result'>;
  breakerState(partner: PartnerName, state: BreakerState): void;
  callEnded(partner: PartnerName, outcome: string): void;
};

const gaugeValues: Record<BreakerState, number> = { closed: 0, half_open: 1, open: 2 };

/**
 * How long the count of consecutive rejected calls is reported after the last rejection, so that a process
 * that no longer calls a partner does not keep the alert firing.
 */
const rejectionsKeptMs = 15 * 60_000;

/** Registers the partners' metrics; names and units as in `docs/reference/partners.md`. */
export const partnerMetrics = (registry: Registry): PartnerMetrics => {
  const registers = [registry];
  const breaker = new Gauge({
    name: 'lastro_partner_breaker_state',
    help: 'Circuit breaker of a partner: 0 closed, 1 half open, 2 open.',
    labelNames: ['partner'] as const,
    registers,
  });
  const streaks = new Map<PartnerName, { count: number; at: number }>();
  new Gauge({
    name: 'lastro_partner_consecutive_rejections',
    help: 'Calls that a partner rejected since the last one that succeeded; 0 after 15 minutes without a rejection.',
    labelNames: ['partner'] as const,
    registers,
    collect() {
      for (const [partner, { count, at }] of streaks)
        this.set({ partner }, Date.now() - at < rejectionsKeptMs ? count : 0);
    },
  });
  return {
    callEnded: (partner, outcome) => {
      if (outcome === 'ok') streaks.set(partner, { count: 0, at: 0 });
      if (outcome === 'rejected')
        streaks.set(partner, { count: (streaks.get(partner)?.count ?? 0) + 1, at: Date.now() });
    },
    duration: new Histogram({
      name: 'lastro_partner_call_seconds',
      help: 'Duration of partner calls, including queueing and retries, by outcome: ok, cancelled or the failure reason.',
      labelNames: ['partner', 'outcome'] as const,
      buckets: [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10],
      registers,
    }),
    errors: new Counter({
      name: 'lastro_partner_errors_total',
      help: 'Partner calls that ended without a usable response, by reason.',
      labelNames: ['partner', 'reason'] as const,
      registers,
    }),
    retries: new Counter({
      name: 'lastro_partner_retries_total',
      help: 'Retries of partner calls.',
      labelNames: ['partner'] as const,
      registers,
    }),
    cache: new Counter({
      name: 'lastro_partner_cache_total',
      help: 'Partner cache lookups: hit, miss, or stale (an expired response used because the call failed).',
      labelNames: ['partner', 'result'] as const,
      registers,
    }),
    breakerState: (partner, state) => breaker.set({ partner }, gaugeValues[state]),
  };
};
