import { messageOf } from '../../shared/errors.ts';
import type { Pipeline, SourceHold } from '../definition/declaration.ts';

/**
 * Fetches how much WAL the source database retains for the pipeline. Never throws, because the source may be
 * unavailable: `error` then says why.
 */
export const fetchRetention = async (
  { source }: Pipeline,
  env: NodeJS.ProcessEnv,
): Promise<{ hold: SourceHold | null; error: string | null }> => {
  try {
    const hold = source.kind === 'custom' ? await source.hold?.(env) : null;
    return { hold: hold ?? null, error: null };
  } catch (error) {
    return { hold: null, error: messageOf(error) };
  }
};

/**
 * Whether the WAL that the source database retains exceeds its size limit, is about to be lost, or has been
 * lost.
 */
export const isRetentionCritical = ({ bytes, limitBytes, state }: SourceHold): boolean =>
  bytes > limitBytes || state === 'unreserved' || state === 'lost';

const shownBytes = (bytes: number): string =>
  bytes < 1_000_000 ? `${Math.ceil(bytes / 1_000)} KB` : `${(bytes / 1_000_000).toFixed(1)} MB`;

/**
 * Formats WAL retention, such as `slot s retains 12.4 MB of WAL on the source (limit 1073.7 MB, extended),
 * not read for 3 h`.
 */
export const formatRetention = ({ what, bytes, limitBytes, state, unreadSeconds }: SourceHold): string => {
  const read =
    unreadSeconds === null
      ? ''
      : `, not read for ${unreadSeconds < 7_200 ? `${Math.round(unreadSeconds / 60)} min` : `${Math.round(unreadSeconds / 3_600)} h`}`;
  return `${what} retains ${shownBytes(bytes)} of WAL on the source (limit ${shownBytes(limitBytes)}, ${state})${read}`;
};
