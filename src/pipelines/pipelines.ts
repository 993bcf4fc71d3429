export { captureIndex } from './capture/erased-captures.ts';
export { definePipeline, pipelineKit, secret } from './define.ts';
export type { Pipeline, PipelineDeclaration } from './definition/declaration.ts';
export { isPipelineName } from './definition/declaration-schema.ts';
export { goldHash } from './definition/fingerprints.ts';
export { missingAddressOf, missingRealAddress } from './definition/sandbox-sources.ts';
export { openCommandDeps } from './dependencies.ts';
export {
  forgetPipeline,
  resolvePipelineIncidents,
  type Slot,
  type StoredPipeline,
  slotsOf,
  storedPipeline,
} from './dropping.ts';
export { type DueDeps as PipelineDueDeps, hasPipelines, notYetDue, outdatedNotices } from './due-runs.ts';
export { draftResponses, type GivenResponse } from './given-responses.ts';
export { goldDefinitions, goldOwner, goldTable } from './gold/gold.ts';
export { goldOutcome } from './gold/refresh.ts';
export { impersonalTables } from './impersonal-tables.ts';
export type { DerivedTable } from './lineage/pipeline-lineage.ts';
export { sendLineage } from './lineage/send-lineage.ts';
export { type PipelineHealth, pipelineHealth } from './monitoring/health.ts';
export { awaitedDecision, findOutdated, outdatedTables } from './outdated/outdated.ts';
export { pipelineTables, skippedPipelines, tablesOfBrokenFiles } from './pipeline-tables.ts';
export { failingRowsTable } from './quality/quality-tables.ts';
export { loadPipelines } from './registry.ts';
export { refuseRename, renamePipeline } from './renaming.ts';
export { isModelChanged, loadedPipelines } from './runs.ts';
export { keptMasks } from './schema/personal-fields.ts';
export { silverTable, trackColumns } from './schema/silver-tables.ts';
export { probeKinesisStream, workOnStreams } from './streams/work.ts';
export { draftChecks, draftEmptySilver, draftSilver, silverStatus } from './transform/draft-silver.ts';
export { pipelineWarnings } from './warnings.ts';
