// The public interface of the quorum module. The command line and the engine's own files import each other
// directly, to avoid loading everything that is exported here.
export { type Certificate, signCertificate, verifyCertificate } from './certificate/certificate.ts';
export { type Manifest, manifestFile, signManifest } from './certificate/manifest.ts';
export {
  type PrivacyManifest,
  privacyDocuments,
  privacyManifestFile,
  signPrivacyManifest,
} from './certificate/privacy-document.ts';
export {
  type StatementManifest,
  signStatement,
  signWorkbook,
  statementFile,
} from './certificate/statement.ts';
export { quorumInputSchema, quorumOutputSchema } from './contract.ts';
export {
  type CountedAlternative,
  type CountedRule,
  factsInPlay,
  factsOfRestrictions,
  rulesInPlay,
} from './engine/eligibility/in-play.ts';
export { decide, decideUnhashed, standingOf } from './engine/engine.ts';
export { isInside, type Reach, ruleApplies, sourceFor } from './engine/rule-scope.ts';
export { toVersion2, versionFor } from './engine/upgrade-input.ts';
export { checkSigners, openSignerCheck } from './engine/verdict.ts';
export { type CivilField, civilDoubts } from './explain/civil-data.ts';
export { describeRules, type Explained, type Language, present } from './explain/explain.ts';
export { namesIn } from './explain/named-ids.ts';
export { isOutOfOffice } from './explain/out-of-office.ts';
export { type Presentation, presentationSchema } from './explain/presentation-schema.ts';
export { presentActs } from './explain/several-acts.ts';
export { type UpheldReservation, upheldIn } from './explain/upheld.ts';
export { firstPowersEnd } from './explain/validity.ts';
export { forecast } from './forecast/forecast.ts';
export { decisionExample, inputExample } from './http-schema.ts';
export {
  formatApprovalId,
  formatConditionId,
  formatDelegatedId,
  formatGroupId,
  isConditionId,
  isDelegatedId,
  parseApprovalId,
  parseGroupId,
} from './ids.ts';
export { checkInput, parseInput } from './input/parse.ts';
export { joinCombinations } from './join-combinations.ts';
export { actClassesOf } from './lint/acts.ts';
export { lintRules } from './lint/lint.ts';
export { replayCase } from './replay/replay.ts';
export { isDocumentNumber } from './scalars/document-number.ts';
export { expandTemplate, fromTemplate, listTemplates, templateParameters } from './templates/templates.ts';
export type { Decided, DecisionToExplain } from './threads/decision-responses.ts';
export { DecisionFailure, type Decisions, openDecisions } from './threads/decision-threads.ts';
