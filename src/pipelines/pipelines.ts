export type { Pipeline, PipelineDeclaration } from './definition/declaration.ts';
export { definePipeline, pipelineKit, secret } from './definition/define.ts';
export { loadPipelines } from './definition/registry.ts';
export { missingAddressOf } from './sandbox-sources.ts';
export { probeKinesisStream, workOnStreams } from './streams/work.ts';
