import { defineNotice } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';

export const feedbackWaitingNotice = defineNotice({
  code: 'consolidate.feedback_waiting',
  harmlessBecause: 'The messages stay in the outbox until a later delivery succeeds.',
  message: ({ pending, error }: { pending: number; error: string }) =>
    `${plainCount(pending, 'feedback message is', 'feedback messages are')} waiting for Kafka: ${error}`,
});

export const feedbackDeadNotice = defineNotice({
  code: 'consolidate.feedback_dead',
  harmlessBecause: 'The dead-letter topic keeps the invalid messages.',
  message: ({ dead }: { dead: number }) =>
    `${plainCount(dead, 'feedback message is invalid and was', 'feedback messages are invalid and were')} sent to the dead-letter topic`,
});

export const feedbackFailedNotice = defineNotice({
  code: 'consolidate.feedback_failed',
  harmlessBecause: 'The messages stay in the outbox until a later delivery succeeds.',
  message: ({ cause }: { cause: string }) => cause,
});
