/**
 * `lastro/quorum`: the quorum engine, without I/O. Runs on Node 20 and later. Inputs and outputs are described in
 * `docs/reference/quorum-contract.md`.
 * @module
 */
export type { PublicJwks } from '../platform/security/signing-keys.ts';
export {
  type Certificate,
  type VerifiedCertificate,
  verifyCertificate,
} from '../quorum/certificate/certificate.ts';
export { type Verification, verify as verifyDecision } from '../quorum/certificate/verify.ts';
export type { QuorumInput, QuorumOutput, Verdict, Violation } from '../quorum/contract.ts';
export { decide } from '../quorum/engine/engine.ts';
export { type ExplainOptions, explain, type Language } from '../quorum/explain/explain.ts';
export { type Forecast, forecast } from '../quorum/forecast/forecast.ts';
export { type ParsedInput, parseInput } from '../quorum/input/parse.ts';
export type { Finding, LintSubject } from '../quorum/lint/finding.ts';
export { type LintOptions, lintRules } from '../quorum/lint/lint.ts';
