export { captureIndex } from './capture/erased-captures.ts';
export { definePipeline, pipelineKit, secret } from './define.ts';
export { goldHash, goldQueryHash } from './definition/code-hash.ts';
export type { Pipeline, PipelineDeclaration } from './definition/declaration.ts';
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
export { notYetDue, outdatedNotices } from './due-runs.ts';
export { draftResponses, type GivenResponse } from './given-responses.ts';
export { goldTable, refreshGold } from './gold/gold.ts';
export { type GoldNode, goldGraph } from './gold/gold-graph.ts';
export { impersonalTables } from './impersonal-tables.ts';
export type { DerivedTable } from './lineage/pipeline-lineage.ts';
export { type PipelineHealth, pipelineHealth } from './monitoring/health.ts';
export { findOutdated } from './outdated/outdated.ts';
export { pipelineTables, skippedPipelines, tablesOfBrokenFiles } from './pipeline-tables.ts';
export { failingRowsTable } from './quality/quality-tables.ts';
export { loadPipelines } from './registry.ts';
export { isModelChanged } from './runs.ts';
export { keptMasks } from './schema/personal-fields.ts';
export { silverTable, trackColumns } from './schema/silver-tables.ts';
export { probeKinesisStream, workOnStreams } from './streams/work.ts';
export { draftChecks, draftEmptySilver, draftSilver, silverStatus } from './transform/draft-silver.ts';
export { pipelineWarnings } from './warnings.ts';
