import { z } from 'zod';
import { isInside } from '../engine/rule-scope.ts';
import { printable } from './facts.ts';
import type { Scene } from './scene.ts';

const instant = z.iso.datetime({ offset: true });

/**
 * The format in which stored mandates write `context.recordNotes`. The value must be validated, because other callers
 * can put anything in `context`.
 */
const notesSchema = z.object({
  fewerSigners: z.array(
    z.object({
      rules: z.array(z.string()),
      role: z.string(),
      before: z.int(),
      after: z.int(),
      from: instant,
      to: instant.nullable(),
    }),
  ),
  mayConsent: z.array(z.string()),
});

const omittedGroupsSchema = z.array(z.string());

/** Names each group that a rule in play needs, and that counts as empty because the source of powers omitted it. */
const omittedGroupNotes = ({ input, rules, say }: Scene): string[] => {
  if (!input.context?.omittedGroups) return [];

  const omitted = omittedGroupsSchema.safeParse(input.context.omittedGroups).data ?? [];
  const needed = rules
    .flatMap(({ alternatives = [] }) => alternatives)
    .flatMap(({ requires = [] }) => requires.flatMap(({ groups }) => groups));
  return omitted.filter((id) => needed.includes(id)).map((id) => say.omittedGroup(printable(id)));
};

/**
 * Returns two kinds of note for a decision's explanation. One says that a rule needs fewer signatures since somebody
 * left a role. The other suggests marking a holding company that cannot sign as a partner that only gives consent.
 */
const mandateNotes = ({ input, output, rules, verdict, say, words, person }: Scene): string[] => {
  const notes = input.context?.recordNotes
    ? notesSchema.safeParse(input.context.recordNotes).data
    : undefined;
  if (!notes) return [];

  const lowered = notes.fewerSigners
    .filter(
      (note) =>
        verdict !== 'no_quorum' &&
        isInside(note, input.at) &&
        rules.some(({ id }) => note.rules.includes(id)),
    )
    .map(({ role, before, after, from }) =>
      say.fewerSigners(printable(role), words.day(from), before, after),
    );

  const isCounted = (id: string): boolean => {
    const counting = rules.flatMap(({ alternatives = [] }) => alternatives);
    return counting.some(
      ({ mandatory, requires = [] }) =>
        mandatory?.includes(id) || requires.some((one) => hasMember(one.groups, id)),
    );
  };
  const hasMember = (groups: readonly string[], id: string): boolean =>
    input.groups.some((group) => groups.includes(group.id) && group.members.some((one) => one.person === id));
  const holdings = output.people
    .filter(({ id }) => verdict !== 'quorum' && notes.mayConsent.includes(id) && isCounted(id))
    .filter(({ reasons }) => reasons.some(({ code }) => code.startsWith('company_')))
    .map(({ id }) => say.mayOnlyConsent(person(id)));

  return [...new Set([...lowered, ...holdings])];
};

/** Returns the notes of a decision's explanation that come from the source of its powers. */
export const recordNotes = (scene: Scene): string[] => [...omittedGroupNotes(scene), ...mandateNotes(scene)];
