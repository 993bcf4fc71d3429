import { openProgressLine, type ProgressStream } from '../platform/cli/progress-line.ts';
import { showBytes } from '../shared/bytes.ts';
import type { Notice } from '../shared/notice.ts';
import { counted, plainCount } from '../shared/wording/counted.ts';
import type { Plan } from './plan.ts';

const barWidth = 24;

const showCount = (count: number): string => count.toLocaleString('en-US');

const showSeconds = (seconds: number): string => {
  if (seconds < 60) return `${Math.ceil(seconds)} s`;
  return `${Math.floor(seconds / 60)} min ${Math.round(seconds % 60)} s`;
};

/** Shows how many files of a run are read: a bar with rate and time left in a terminal. */
export const openProgress = (stream: ProgressStream, now: () => number = () => performance.now()) => {
  const line = openProgressLine(stream, now);
  let total = { files: 0, bytes: 0 };
  let done = { files: 0, bytes: 0 };
  let started = now();

  const text = (): string => {
    const seconds = Math.max(0.001, (now() - started) / 1000);
    const rate = done.files / seconds;
    const part = total.bytes > 0 ? done.bytes / total.bytes : 0;
    const left = part > 0 && part < 1 ? `, ${showSeconds((seconds / part) * (1 - part))} left` : '';
    const counts = `${showCount(done.files)} of ${counted(total.files, 'file')}, ${showCount(Math.round(rate))}/s, ${showBytes(done.bytes / seconds)}/s${left}`;
    if (!line.isTerminal) return `read ${counts}`;
    const filled = Math.min(barWidth, Math.round(part * barWidth));
    return `[${'='.repeat(filled)}${' '.repeat(barWidth - filled)}] ${counts}`;
  };

  return {
    planned: ({ files, bytes, skipped, ignored, keysAndHeaders, deferred, batches }: Plan): void => {
      total = { files, bytes };
      started = now();
      const also = [
        skipped > 0 ? `${showCount(skipped)} already loaded` : '',
        deferred > 0 ? `${showCount(deferred)} deferred to a later run` : '',
        ignored > 0 ? `${showCount(ignored)} of other types ignored` : '',
      ].filter((part) => part !== '');
      line.print(
        `${counted(files, 'file')}, ${showBytes(bytes)}, in ${plainCount(batches.length, 'batch', 'batches')}` +
          `${also.length > 0 ? ` (${also.join(', ')})` : ''}`,
      );
      if (keysAndHeaders)
        line.print(
          `${showCount(keysAndHeaders)} of the ignored files hold Kafka Connect's keys or headers; only values are loaded`,
        );
    },
    progress: (files: number, bytes: number): void => {
      done = { files: done.files + files, bytes: done.bytes + bytes };
      line.show(text, done.files >= total.files);
    },
    notice: ({ message }: Notice): void => line.print(message),
    end: line.end,
  };
};
