// The sentence that says who gains and who loses the power to sign, and from which day.

import type { MandatePreview } from '../../../../../src/client/openapi.ts';
import { amountWords, and, given } from '../../../../../src/shared/wording/mandates.ts';
import { date } from '../../../format.ts';
import { lowerFirst } from '../../../words/words.ts';

type Effects = Pick<
  MandatePreview,
  'gains' | 'loses' | 'losesCosigner' | 'acts' | 'departures' | 'signing' | 'officeChanges'
>;

const peopleWords = (people: readonly string[], one: string, many: string): string[] => {
  if (people.length === 0) return [];
  const named = people.length > 6 ? [...people.slice(0, 5), `mais ${people.length - 5}`] : people;
  return [`${and.format(named)} ${people.length === 1 ? one : many}`];
};

/** The first day on which a person's combinations change, or null if they change at once. */
const deferredTo = ({ acts }: Effects, name: string, side: 'gained' | 'lost'): string | null => {
  const days = acts.filter((act) => act[side].some((set) => set.includes(name))).map(({ from }) => from);
  return days.includes(null) ? null : (days.toSorted()[0] ?? null);
};

/** Whether a reviewer must confirm every combination that a person gains. */
const needsReview = ({ acts }: Effects, name: string): boolean => {
  const own = acts.filter(({ gained }) => gained.some((set) => set.includes(name)));
  return own.length > 0 && own.every(({ ifReviewed }) => ifReviewed);
};

const gainWords = (effects: Effects, name: string): string => {
  const later = deferredTo(effects, name, 'gained');
  return `${needsReview(effects, name) ? ' só com revisão' : ''}${later ? ` a partir de ${date(later)}` : ''}`;
};

const keptWords = (keeps: Effects['departures'][number]['keeps']): string =>
  `como ${and.format([...new Set(keeps.map(({ role, until }) => (until ? `${role} até ${date(until)}` : role)))])}`;

const lossWords = (effects: Effects, name: string): string => {
  const { day, keeps = [] } = effects.departures.find((departure) => departure.name === name) ?? {};
  const later = deferredTo(effects, name, 'lost');
  const from = later ?? day;
  const when = from ? ` ${later && later !== day && day ? 'só ' : ''}a partir de ${date(from)}` : '';
  return keeps.length > 0 ? `${when}, mas segue ${keptWords(keeps)}` : when;
};

const grouped = (people: readonly string[], verb: string, suffixOf: (name: string) => string): string[] =>
  [...Map.groupBy(people, suffixOf)].flatMap(([suffix, same]) =>
    peopleWords(
      same,
      `${verb} poder de assinar${suffix}`,
      `${verb}m poder de assinar${suffix.replace('segue', 'seguem')}`,
    ),
  );

/** Whether a person who signed alone stays in office, and from now on signs only with others. */
const becomesJoint = (effects: Effects, name: string): boolean => {
  const { acts, signing = [] } = effects;
  const isAlone = (set: readonly string[]): boolean => set.length === 1 && set[0] === name;
  const own = signing.flatMap(({ combinations }) => combinations).filter((set) => set.includes(name));
  return own.length > 0 && !own.some(isAlone) && acts.some(({ lost }) => lost.some(isAlone));
};

/** Returns the amounts that a person newly signs alone, if a raised limit is all that they gain. */
const raisedLimit = ({ acts }: Effects, name: string): string | undefined => {
  const own = acts.filter(({ gained }) => gained.some((set) => set.includes(name)));
  const isRaise = own.every(
    ({ amount, from, gained, ifReviewed }) =>
      amount?.from && !from && !ifReviewed && gained.some((set) => set.join() === name),
  );
  const [amounts, others] = new Set(isRaise ? own.map(amountWords) : []);
  return others ? undefined : amounts;
};

/** Says in one phrase what happens to a person who both gains and loses: in the singular, and in the plural. */
const mixedWords = (effects: Effects, name: string): [one: string, many: string] => {
  const office = effects.officeChanges?.find((change) => change.name === name)?.after;
  if (office) {
    const later = deferredTo(effects, name, 'lost');
    const words = `a assinar como ${office}${later ? ` a partir de ${date(later)}` : ''}`;
    return [`passa ${words}`, `passam ${words}`];
  }

  const gain = `poder de assinar em alguns casos${gainWords(effects, name)}`;
  const loss = `em outros${lossWords(effects, name)}`;
  return [`ganha ${gain} e perde ${loss}`, `ganham ${gain} e perdem ${loss.replace('segue', 'seguem')}`];
};

export const headlineOf = (effects: Effects): string => {
  const { gains, loses, losesCosigner, departures } = effects;
  const losers = loses.filter((name) => !losesCosigner.includes(name));

  const undated = losers.filter((name) => lossWords(effects, name) === '');
  const mixed = losers.filter((name) => gains.includes(name));
  const joint = undated.filter((name) => !gains.includes(name) && becomesJoint(effects, name));
  const isPlain = (name: string): boolean => !mixed.includes(name) && !joint.includes(name);

  return [
    ...[...Map.groupBy(gains.filter(isPlain), (name) => raisedLimit(effects, name))].flatMap(
      ([amounts, same]) => {
        if (!amounts) return grouped(same, 'ganha', (name) => gainWords(effects, name));
        const words = `a assinar isoladamente ${lowerFirst(amounts)}`;
        return peopleWords(same, `passa ${words}`, `passam ${words}`);
      },
    ),
    ...[...Map.groupBy(mixed, (name) => mixedWords(effects, name).join()).values()].flatMap((same) =>
      peopleWords(same, ...mixedWords(effects, same[0] ?? '')),
    ),
    ...peopleWords(joint, 'passa a assinar só em conjunto', 'passam a assinar só em conjunto'),
    ...grouped(losers.filter(isPlain), 'perde', (name) => lossWords(effects, name)),
    ...departures
      .filter(({ name, keeps }) => keeps.length > 0 && !losers.includes(name))
      .map(({ name, keeps }) => `${name} segue ${keptWords(keeps)}`),
  ].join('; ');
};

export const titleOf = (preview: MandatePreview): string => {
  const { acts, isWhole, comparedWith, signing = [] } = preview;
  if (headlineOf(preview)) return headlineOf(preview);
  if (acts.length > 0) return 'Mudam as combinações de assinatura';
  if (!isWhole) return 'A comparação ficou incompleta';
  if (comparedWith !== 'nothing') return 'Quem pode assinar não muda';

  return signing.some(({ outcome }) => outcome === 'needs_review')
    ? 'Um revisor dirá quem assina, a cada ordem'
    : 'Ninguém ganha poder de assinar com este cadastro';
};

/** The effects of a change that its headline does not name. */
export const effectNotes = ({
  differences,
  losesCosigner,
  acts,
  represents,
}: Pick<MandatePreview, 'differences' | 'losesCosigner' | 'acts' | 'represents'>): string[] => {
  const undoesRevocation = differences.some(
    ({ before, after }) =>
      before?.revokedAt && after && String(after.revokedAt ?? '9') > String(before.revokedAt),
  );
  const isConversion =
    differences.some(
      ({ before, after }) => (before?.signers || before?.template) && !after?.signers && !after?.template,
    ) && differences.some(({ after }) => after?.allow || after?.require);

  return given([
    ...peopleWords(losesCosigner, 'perde um cossignatário.', 'perdem um cossignatário.'),
    acts.some(({ ifReviewed, gained }) => ifReviewed && gained.length > 0) &&
      'Há quem só assine se um revisor confirmar uma condição.',
    undoesRevocation && 'Uma revogação é desfeita ou adiada.',
    differences.some(({ section }) => section === 'approvals') &&
      'Mudam aprovações, que liberam ordens sem revisão.',
    acts.length > 0 && represents.length > 0 && `Também muda quem assina por ${and.format(represents)}.`,
    isConversion &&
      'As regras são convertidas: arquivos e programas que editam o campo “signers” desta empresa precisam passar a usar “allow” e “require”.',
  ]);
};
