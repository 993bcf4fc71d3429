export { withholdingPipelines } from './database/withholding.ts';
export type { Pipeline, PipelineDeclaration } from './definition/declaration.ts';
export { definePipeline, pipelineKit, secret } from './definition/define.ts';
export { loadPipelines } from './definition/registry.ts';
export { goldTable } from './gold/gold.ts';
export { type PipelineHealth, pipelineHealth } from './monitoring/health.ts';
export { missingAddressOf } from './sandbox-sources.ts';
export { probeKinesisStream, workOnStreams } from './streams/work.ts';
export { silverTable } from './transform/silver-tables.ts';
