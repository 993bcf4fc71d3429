import { openProgressLine, type ProgressStream } from '../../platform/cli/progress-line.ts';
import type { Notice } from '../../shared/notice.ts';
import { monthText } from '../eligibility.ts';
import type { Report } from '../writing/dependencies.ts';

/** Shows a run's progress on the terminal. */
export const openProgress = (stream: ProgressStream): Report & { end: () => void } => {
  const line = openProgressLine(stream);
  const state = { read: 0, due: 0, proven: 0, removed: 0, window: '' };
  const show = (): void =>
    line.show(() => {
      const { read, due, proven, removed, window } = state;
      return `${read} read, ${due} due, ${proven} proven${window}, ${removed} removed`;
    });
  return {
    selected: (read, due) => {
      Object.assign(state, { read, due });
      show();
    },
    proven: (areaId, month, orders) => {
      state.proven += orders;
      state.window = ` (${areaId} ${monthText(month)})`;
      show();
    },
    removed: (orders) => {
      state.removed += orders;
      show();
    },
    deskArchived: (orders) => line.show(() => `${orders} desk orders archived`),
    notice: ({ message }: Notice): void => line.print(message),
    end: line.end,
  };
};
