// Keeps this import path working for pipeline files written for release 0.1.0. New pipeline files import from
// 'lastro'.
export { definePipeline, type PipelineKit, pipelineKit, secret } from './definition/define.ts';
