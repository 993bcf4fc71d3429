import type { Area } from './schema.ts';

/**
 * What an edit of an area's field means for the orders that were placed before it.
 *
 * - `limit`: checked when an order is placed, and in each attempt at its first decision.
 * - `admission`: checked only when an order is placed.
 * - `term`: copied into the order when it is placed, and used by all its decisions.
 * - `current`: read whenever it is needed.
 * - `retention`: a longer period reaches stored orders, and a shorter one does not.
 */
export type AreaEffect = 'limit' | 'admission' | 'term' | 'current' | 'retention';

export const areaEffects: Readonly<Record<Exclude<keyof Area, 'id'>, AreaEffect>> = {
  active: 'limit',
  platforms: 'limit',
  signatureMethods: 'limit',
  powers: 'limit',
  requesters: 'limit',
  amountRequired: 'limit',
  minAmount: 'limit',
  maxAmount: 'limit',
  minGuarantors: 'limit',
  maxGuarantors: 'limit',
  signingHosts: 'admission',
  callbacks: 'admission',
  product: 'term',
  declaredPowers: 'term',
  guarantorPower: 'term',
  securesOwnDebt: 'term',
  requiresCivilRecords: 'term',
  decisionDeadlineDays: 'term',
  tracksSignatures: 'term',
  signingDeadlineDays: 'term',
  awaitPendingChanges: 'term',
  draftRetentionDays: 'term',
  signingUrl: 'term',
  notify: 'term',
  refusalEmail: 'term',
  name: 'current',
  acronym: 'current',
  costCenter: 'current',
  maxSigningDeadlineDays: 'current',
  evidenceRetentionDays: 'retention',
};
