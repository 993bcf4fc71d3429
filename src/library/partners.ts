/**
 * `lastro/partners`: what partner adapters import. Needs Node 24.
 * @module
 */
export { z } from 'zod';
export {
  type AdapterExample,
  type AdapterPowers,
  definePartnerAdapter,
  type Input,
  type Operation,
  type Output,
  type PartnerAdapter,
  type PartnerHttp,
  type PartnerRequestOptions,
  type PartnerResponse,
} from '../partners/adapters/adapter.ts';
export { type AdapterViolation, checkPartnerAdapter } from '../partners/adapters/conformance.ts';
export type { RecordedResponse } from '../partners/adapters/run.ts';
export { centsFromReais, decimalCents } from '../partners/money.ts';
export { birthdaysOf } from '../partners/people.ts';
export { validityOf } from '../partners/powers/terms.ts';
export type { Fact, Group, Reservation, Rule } from '../quorum/contract.ts';
