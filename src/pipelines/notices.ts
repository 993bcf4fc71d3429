import { defineNotice } from '../shared/notice.ts';
import { plainCount } from '../shared/wording/counted.ts';

export const decisionAwaitedNotice = defineNotice({
  code: 'pipelines.decision_awaited',
  harmlessBecause: "The pipeline's stored rows are unchanged until the user decides.",
  message: ({ name, decision }: { name: string; decision: string }) => `pipeline ${name}: ${decision}`,
});

export const notYetDueNotice = defineNotice({
  code: 'pipelines.not_yet_due',
  harmlessBecause: 'The day is loaded at the time that its schedule states.',
  message: ({
    name,
    day,
    time,
    zone,
    cron,
  }: {
    name: string;
    day: string;
    time: string;
    zone: string;
    cron: string;
  }) =>
    `pipeline ${name}: ${day} is due at ${time} (${zone}); to fetch earlier, set \`cron\` in its windows (now "${cron}")`,
});

export const windowEndedNotice = defineNotice({
  code: 'pipelines.window_ended',
  harmlessBecause: 'It reports the state that the ledger has recorded for the window.',
  message: ({
    name,
    cadence,
    from,
    to,
    state,
  }: {
    name: string;
    cadence: string;
    from: string;
    to: string;
    state: string;
  }) => `${name}: ${cadence} [${from}, ${to}) ${state}`,
});

export const pagesReadNotice = defineNotice({
  code: 'pipelines.pages_read',
  harmlessBecause: 'It only shows progress.',
  message: ({ name, pages, cadence }: { name: string; pages: number; cadence: string }) =>
    `${name}: ${plainCount(pages, 'page')} of ${cadence === 'hourly' ? 'an' : 'a'} ${cadence} window`,
});

export const positionUnacknowledgedNotice = defineNotice({
  code: 'pipelines.position_unacknowledged',
  harmlessBecause: 'The rows are committed, and the source only keeps its log for longer.',
  message: ({ name, watermark, cause }: { name: string; watermark: string; cause: string }) =>
    `${name}: could not acknowledge position ${watermark} to the source: ${cause}`,
});

export const lookbackReturnsNotice = defineNotice({
  code: 'pipelines.lookback_returns',
  harmlessBecause: 'The windows are fetched as the definition states, with whatever the source has by then.',
  message: ({ name, from }: { name: string; from: string }) =>
    `The lookback of ${name} will request the undone windows again, from ${from}. If the source is still wrong, keep each hole out: lastro ledger skip ID --keep-out --reason TEXT. A rollback with --keep-out does that at once.`,
});

export const downstreamFailedNotice = defineNotice({
  code: 'pipelines.downstream_failed',
  harmlessBecause: 'The downstream table keeps its rows, and its own run is recorded as failed.',
  message: ({ error }: { error: string }) => error,
});

export const freshnessUnmeasuredNotice = defineNotice({
  code: 'pipelines.freshness_unmeasured',
  harmlessBecause: 'The rows are committed, and the next run measures again.',
  message: ({ name, cause }: { name: string; cause: string }) =>
    `freshness of ${name} was not measured: ${cause}`,
});
