import { plainCount } from '../../shared/wording/counted.ts';
import { fileName } from '../tsql/names.ts';

export type SourceRoutine = {
  /** `procedures`, `functions` or `triggers`. */
  readonly kind: string;
  readonly name: string;
  /** Empty if the routine is encrypted or compiled. */
  readonly definition: string;
};

export type RoutineFile = {
  readonly name: string;
  readonly path: string;
  readonly text: string;
  /** Number of lines that are not blank. */
  readonly lines: number;
};

/** Returns a file with the T-SQL of each routine, longest first. A migration never runs these files. */
export const routineFiles = (routines: readonly SourceRoutine[]): RoutineFile[] => {
  const stems = Map.groupBy(routines, ({ kind, name }) => `manual/${kind}/${fileName(name)}`);

  const files = [...stems].flatMap(([stem, namesakes]) =>
    namesakes.map(({ name, definition }, at) => {
      const lines = definition.split('\n').filter((line) => line.trim() !== '').length;
      const text =
        lines === 0
          ? '-- The source does not show this definition: it is encrypted, or not T-SQL.\n'
          : `-- ${plainCount(lines, 'line')} of T-SQL, to be rewritten by hand. This file is never run.\n\n${definition.trim()}\n`;
      return { name, lines, text, path: `${stem}${at === 0 ? '' : `-${at + 1}`}.sql` };
    }),
  );
  return files.sort((one, other) => other.lines - one.lines);
};
