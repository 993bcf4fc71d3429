/** The phases of a migration in one target. */
export const phases = [
  'copying',
  'copied',
  'proven',
  'frozen',
  'rehearsed',
  'switching',
  'switched',
  'returned',
  'rolled_back',
] as const;

export type Phase = (typeof phases)[number];

export type Step =
  /** Copying rows, or adopting rows that another tool copied, has started. */
  | 'copy'
  /**
   * Copying has ended, or a comparison of source and target has found a difference. In both cases the rows
   * are copied but not proved equal.
   */
  | 'settle'
  | 'prove'
  | 'freeze'
  | 'thaw'
  /** A cutover rehearsal has proved source and target equal, and has thawed the source. */
  | 'rehearse'
  /** The frozen source is proved equal to the target, and the `--switch` command is about to run. */
  | 'switch'
  /** `--switch` has succeeded. */
  | 'complete'
  /** The applications use the source again. */
  | 'return'
  | 'remove';

type Row = Readonly<Partial<Record<Step, Phase>>>;

const idle: Row = {
  copy: 'copying',
  settle: 'copied',
  prove: 'proven',
  freeze: 'frozen',
  remove: 'rolled_back',
};

/**
 * The state machine: for each phase, the next phase after each step. A step that is not listed for a phase is
 * refused.
 */
const transitions: Readonly<Record<Phase, Row>> = {
  copying: idle,
  copied: idle,
  proven: idle,
  rehearsed: idle,
  frozen: {
    ...{ copy: 'frozen', settle: 'frozen', prove: 'frozen', remove: 'rolled_back' },
    ...{ thaw: 'copied', rehearse: 'rehearsed', switch: 'switching' },
  },
  switching: { switch: 'switching', complete: 'switched', return: 'returned' },
  switched: { switch: 'switched', complete: 'switched', return: 'returned' },
  returned: { copy: 'copying', return: 'returned', remove: 'rolled_back' },
  rolled_back: { copy: 'copying', remove: 'rolled_back' },
};

/** Returns the phase that a step leads to, or undefined if the step is not allowed in this phase. */
export const nextPhase = (phase: Phase, step: Step): Phase | undefined => transitions[phase][step];

/** Whether applications may be writing to the target. */
export const isLive = (phase: Phase | undefined): boolean => phase === 'switching' || phase === 'switched';

/** The API's `state` field, a coarser form of `Phase` that omits three of the phases. */
export type State = Exclude<Phase, 'rehearsed' | 'switching' | 'returned'>;

export const stateOf = (phase: Phase): State =>
  phase === 'rehearsed'
    ? 'proven'
    : phase === 'switching'
      ? 'switched'
      : phase === 'returned'
        ? 'copied'
        : phase;
