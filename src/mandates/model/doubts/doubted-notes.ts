import type { NoteCode } from '../finding-classes.ts';

/** The notes that would only repeat a doubt about the same entry. */
const repeating: readonly string[] = ['allow_adds_nobody', 'role_not_named'] satisfies NoteCode[];

type Finding = { code: string; field: string };

const entryOf = ({ field }: Finding): string | undefined => field.split('.')[0];

/** Leaves one message for each cause. The doubt about an older rule also explains the newer one that adds nobody. */
export const withoutDoubted = <Note extends Finding>(
  notes: readonly Note[],
  doubts: readonly Finding[],
): Note[] => {
  const explains = (doubt: Finding, note: Note): boolean =>
    doubt.code === 'older_rule_remains'
      ? note.field.startsWith('rules')
      : doubt.code !== 'acts_unnamed' && entryOf(doubt) === entryOf(note);

  return notes.filter(
    (note) => !repeating.includes(note.code) || !doubts.some((doubt) => explains(doubt, note)),
  );
};
