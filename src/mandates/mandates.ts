// Entry point of the mandates module: the exports that other modules may use.

export { requireCompany, requireStaff } from './access.ts';
export { assuming, conditionsOf } from './analysis/conditions.ts';
export type { FindAffectedOrders } from './changes/corrected-orders.ts';
export { documentExample } from './changes/examples.ts';
export { liveChanges } from './changes/live.ts';
export type { InviteAgain } from './changes/new-addresses.ts';
export {
  mayReadChange,
  type PendingChange,
  pendingRecordsSql,
  readPendingChanges,
} from './changes/pending.ts';
export type { AffectedOrder, OpenOrders } from './changes/schema.ts';
export { parseOption } from './commands/options.ts';
export { openSources } from './commands/sources.ts';
export { areaWarningLines, findWarnings } from './conversion/stored-warnings.ts';
export { withoutDoubts } from './doubts/signed-orders.ts';
export { companyDoubtsText, storedDoubts } from './doubts/stored-doubts.ts';
export { eraseFromMandates, type MandateErasure, namesErasedPerson } from './erasure/erasure.ts';
export { approvalOfFact, covers } from './model/approval-terms.ts';
export { isAfterDeath } from './model/deaths.ts';
export { amount as amountSchema, centsOf, cnpj as cnpjSchema, day as daySchema } from './model/fields.ts';
export type { DoubtCode, NoteCode } from './model/finding-classes.ts';
export { isSameOffice, wholeGroupOf } from './model/groups.ts';
export { asCompany } from './model/individuals/attorneys.ts';
export { asGuarantor, withDebtor } from './model/reading/implied-acts.ts';
export { isRevoked } from './model/terms.ts';
export { readAreaNames } from './records/reference-routes.ts';
export { guardUnconfirmed } from './restore/guard.ts';
export { replayMandates } from './restore/replay.ts';
export { listUnconfirmed } from './restore/unconfirmed.ts';
export {
  type Citation,
  type CitedMandate,
  type MandateProvenance,
  readProvenance,
} from './source/citations.ts';
export { listPowerKeys, readPowersAsKnown } from './source/powers-as-known.ts';
export { isOnlyFromMandates, partnersPartSql, versionsIn } from './source/responses.ts';
export { servesAlone, usesStoredRecords, withMandates } from './source/sources.ts';
export { approveCeiling, listOpenCeilings, type OpenCeiling } from './store/answer-ceilings.ts';
export { type EarlierAnswer, readEarlierAnswers, storeAnswers } from './store/answers.ts';
export { readCompanyAsKnown } from './store/as-known.ts';
export { readChangedSince } from './store/changed-since.ts';
export {
  type DocumentFacts,
  downloadName,
  listDocuments,
  putContent,
  readContent,
} from './store/documents.ts';
export { type Hindsight, isOrBranchOfSql, type ProposedVersion, withRepresented } from './store/history.ts';
export { readRecords } from './store/records.ts';
export { readStandingActs } from './store/standing-acts.ts';
export { releaseUndoneDocuments } from './store/undone-documents.ts';
export { type ChangedPowers, changedPowers, changedPowersText } from './upgrade/changed-powers.ts';
export { loadInstalledRelease } from './upgrade/installed-release.ts';
export {
  acceptDocument,
  checkDocument,
  documentResponse,
  fileName,
  sendDocument,
  sha256Parameter,
  uploadBody,
  withUploads,
} from './uploads.ts';
export { mandatesOfPerson } from './view/person-data.ts';
export { documentSchema } from './view/schema.ts';
