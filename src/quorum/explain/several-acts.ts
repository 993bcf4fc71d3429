import { withFullStop } from '../../shared/written/sentence.ts';
import { joinCombinations } from '../join-combinations.ts';
import type { Language } from './explain.ts';
import { whoSigns } from './headline.ts';
import { combinationsOf } from './presentation.ts';
import { presentationEnglish } from './presentation-en.ts';
import { type PresentationWording, presentationPtBr } from './presentation-pt-br.ts';
import type { Presentation, PresentedPerson } from './presentation-schema.ts';
import { collators, type Scene } from './scene.ts';
import { firstPowersEnd } from './validity.ts';

type PresentedAct = { powerName: string; presentation: Presentation };

const about = ({ powerName }: PresentedAct, text: string): string => `${powerName}: ${text}`;

/** Presents the act that stands in the way. Its remedies are left out if another act would still fail. */
const withoutQuorum = (failed: PresentedAct, acts: readonly PresentedAct[]): Presentation => {
  const { headline, details, remedies } = failed.presentation;
  const others = acts.filter((act) => act !== failed && act.presentation.verdict !== 'quorum');

  return {
    ...failed.presentation,
    headline: about(failed, headline),
    details: [...details, ...others.map((act) => about(act, withFullStop(act.presentation.headline)))],
    remedies:
      others.length > 0 ? [] : remedies.map((one) => ({ ...one, outcome: about(failed, one.outcome) })),
  };
};

/** Describes somebody who signs one of the acts by their part in the joint combinations. */
const jointStanding = (
  person: PresentedPerson,
  { minimal, totalExact }: Scene['coalitions'],
  { note }: PresentationWording,
): PresentedPerson => {
  if (person.standing !== 'signs') return person;

  const own = minimal.filter((set) => set.includes(person.id));
  if (own.length === 0 && totalExact) return { ...person, standing: 'not_needed', notes: [note.notNeeded] };
  if (own.some(({ length }) => length === 1)) return person;
  return { ...person, notes: person.notes.map((text) => (text === note.alone ? note.jointly : text)) };
};

/** Presents one party's decisions on several acts as one: who signs them all, or which act prevents it. */
export const presentActs = (acts: readonly PresentedAct[], language: Language): Presentation => {
  const withVerdict = (verdict: string) => acts.find(({ presentation }) => presentation.verdict === verdict);
  const failed = withVerdict('no_quorum') ?? withVerdict('undetermined');
  if (failed) return withoutQuorum(failed, acts);

  const each = acts.map(({ presentation }) => presentation);
  const joined = joinCombinations(each.map(({ combinations }) => combinations.map(({ people }) => people)));
  const areListed = each.every(
    ({ combinations, combinationsTotal }) => combinations.length === combinationsTotal,
  );
  const coalitions = { ...joined, totalExact: joined.totalExact && areListed };

  const people = new Map<string, PresentedPerson>();
  for (const one of each.flatMap((act) => act.people))
    if (!people.has(one.id) || one.standing === 'signs') people.set(one.id, one);

  const say = language === 'pt-BR' ? presentationPtBr : presentationEnglish;
  const { compare } = collators[language];
  const person = (id: string): string => people.get(id)?.name ?? say.unnamed;
  const names = (ids: readonly string[]): string[] => ids.map(person).sort(compare);
  const scene = { say, person, names, compare, coalitions, remaining: { indispensable: [] } };
  const combinations = combinationsOf(scene);

  const earliestFirst = each
    .filter(({ lastValidDay }) => lastValidDay !== null)
    .sort((one, other) => compare(one.lastValidDay ?? '', other.lastValidDay ?? ''));
  const powersEnd = firstPowersEnd(each);
  const notChecked = [...new Set(each.flatMap((act) => act.notChecked ?? []))].join(' ');
  const rules = acts.map((act) =>
    about(act, act.presentation.rule ?? withFullStop(act.presentation.headline)),
  );

  return {
    verdict: 'quorum',
    headline: whoSigns(scene, combinations),
    rule: rules.join(' '),
    details: [],
    ...(notChecked && { notChecked }),
    combinations,
    combinationsTotal: coalitions.total,
    people: [...people.values()].map((one) => jointStanding(one, coalitions, say)),
    remedies: [],
    lastValidDay: earliestFirst[0]?.lastValidDay ?? null,
    validity: earliestFirst.find(({ validity }) => validity !== null)?.validity ?? null,
    ...(powersEnd && { powersEnd }),
  };
};
