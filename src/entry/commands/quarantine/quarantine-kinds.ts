import { consolidateQuarantines } from '../../../consolidate/cli.ts';
import { loadQuarantines } from '../../../load/cli.ts';
import { pipelineQuarantines } from '../../../pipelines/cli.ts';

/** All kinds of quarantine: those of consolidations, pipelines, streams and loads. */
export const quarantineKinds = [...consolidateQuarantines, ...pipelineQuarantines, ...loadQuarantines];
