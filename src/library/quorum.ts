/**
 * `lastro/quorum`: the quorum engine, without I/O. Runs on Node 20 and later. Inputs and outputs are described in
 * `docs/reference/quorum-contract.md`.
 * @module
 */
import type { QuorumInput, QuorumOutput } from '../quorum/contract.ts';
import { type ExplainOptions, explain as explainStamped } from '../quorum/explain/explain.ts';
import { type Forecast, forecast as forecastStamped } from '../quorum/forecast/forecast.ts';
import { stamped } from '../quorum/new-case.ts';

export type { PublicJwks } from '../platform/security/signing-keys.ts';
export {
  type Certificate,
  type VerifiedCertificate,
  verifyCertificate,
} from '../quorum/certificate/certificate.ts';
export { type Verification, verify as verifyDecision } from '../quorum/certificate/verify.ts';
export type { QuorumInput, QuorumOutput, Verdict, Violation } from '../quorum/contract.ts';
export type { ExplainOptions, Language } from '../quorum/explain/explain.ts';
export type { Forecast } from '../quorum/forecast/forecast.ts';
export type { ParsedInput } from '../quorum/input/parse.ts';
export type { Finding, LintSubject } from '../quorum/lint/finding.ts';
export { type LintOptions, lintRules } from '../quorum/lint/lint.ts';
export { decideNewCase as decide, parseCase as parseInput } from '../quorum/new-case.ts';

/** Explains a case's decision in plain text, for a lawyer. The decision may be a stored one of version 1. */
export const explain = (input: QuorumInput, output: QuorumOutput, options: ExplainOptions): string =>
  explainStamped(output.engineVersion === '1' ? input : stamped(input), output, options);

/** Finds whether and when a case loses its quorum, within `days` from the instant `from`. */
export const forecast = (input: QuorumInput, period: { from: string; days: number }): Forecast =>
  forecastStamped(stamped(input), period);
