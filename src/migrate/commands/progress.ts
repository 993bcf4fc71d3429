import type { CliContext } from '../../platform/cli/context.ts';
import { openProgressLine } from '../../platform/cli/progress-line.ts';
import type { Progress } from '../../platform/jobs/runs.ts';
import { nounFor } from '../../shared/wording/counted.ts';

const clockText = (seconds: number): string =>
  seconds < 100
    ? `${Math.ceil(seconds)} s`
    : seconds < 6_000
      ? `${Math.ceil(seconds / 60)} min`
      : `${(seconds / 3_600).toFixed(1)} h`;

/** Shows a migration's progress: the rows processed, their rate and the time left. */
export const openRowProgress = (stream: CliContext['stderr']) => {
  const line = openProgressLine(stream);
  const began = performance.now();
  let read = 0;
  const show = ({ done, total }: Pick<Progress, 'done' | 'total'>): void =>
    line.show(() => {
      const rate = done / ((performance.now() - began) / 1_000);
      const left =
        total === undefined || done === 0 || done === total
          ? ''
          : `, about ${clockText((total - done) / rate)} left`;
      return `${done}${total === undefined ? '' : ` of ${total}`} ${nounFor(total ?? done, 'row')}, ${Math.round(rate)} rows/s${left}`;
    });
  return {
    show,
    add: (rows: number): void => {
      read += rows;
      show({ done: read });
    },
    end: line.end,
  };
};
