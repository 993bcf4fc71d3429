/** What a pass says about the definitions and the installation. A notice about one run goes in that run's `forPass`. */

import { pipelineRun } from '../../pipelines/jobs.ts';
import { loadPipelines, notYetDue } from '../../pipelines/pipelines.ts';
import { definitionWarnings } from '../../plans/plans.ts';
import { withOpened } from '../../platform/cli/context.ts';
import { explainBrokenFile } from '../../platform/cli/declared-files.ts';
import type { Work } from '../../platform/jobs/work.ts';
import { messageOf } from '../../shared/errors.ts';
import { maskText } from '../../shared/mask.ts';
import { defineNotice, type Notice, prefixNotice } from '../../shared/notice.ts';
import { removalNotices } from '../../transforms/transforms.ts';
import { deskWarnings } from '../desk-warnings.ts';
import type { WorkDeps } from '../queues.ts';

export type FinishedPass = {
  readonly deps: WorkDeps;
  /** The work for which this pass has the settings. */
  readonly taken: readonly Work<WorkDeps>[];
  /** The tables that had lost their definitions before this pass. */
  readonly removedBefore: readonly string[];
};

type NoticeSource = (pass: FinishedPass) => Promise<readonly Notice[]>;

const pipelineFileBrokenNotice = defineNotice({
  code: 'entry.pipeline_file_broken',
  harmlessBecause: "The file's pipeline does not run, so its tables keep their rows.",
  message: ({ explanation }: { explanation: string }) => explanation,
});

/** In the order in which their notices are printed. */
const noticeSources: readonly NoticeSource[] = [
  async ({ deps: { config } }) => {
    const { broken } = await loadPipelines(config.LASTRO_PIPELINES, config.LASTRO_HOME);
    return broken.map((file) => pipelineFileBrokenNotice({ explanation: maskText(explainBrokenFile(file)) }));
  },
  async ({ deps, taken }) => (taken.includes(pipelineRun) ? notYetDue(deps) : []),
  ({ deps, removedBefore }) => removalNotices(deps, removedBefore),
  ({ deps: { config, env, db, openLake } }) =>
    withOpened(openLake(), async ({ lake }) => {
      const warnings = await definitionWarnings(
        { config, env, stored: { lake, pool: db } },
        deskWarnings(config),
      );
      return warnings.map((warning) => prefixNotice('warning: ', warning));
    }),
];

const noticesMissingNotice = defineNotice({
  code: 'entry.notices_missing',
  harmlessBecause: 'Notices are collected after the pass has done and recorded its work.',
  message: ({ cause }: { cause: string }) => `Some notices may be missing: ${cause}`,
});

/** Collects the notices after the last step. A source that fails is reported, and hides no other. */
export const passNotices = async (pass: FinishedPass): Promise<Notice[]> => {
  const notices: Notice[] = [];
  for (const source of noticeSources) {
    try {
      notices.push(...(await source(pass)));
    } catch (error) {
      notices.push(noticesMissingNotice({ cause: maskText(messageOf(error)) }));
    }
  }
  return notices;
};
