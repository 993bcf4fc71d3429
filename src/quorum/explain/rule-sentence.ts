import type { Alternative, Rule } from '../contract.ts';
import type { Scene } from './scene.ts';

/** Maximum number of alternatives to describe; further ones are only counted. */
const maxAlternatives = 4;

const isSingle = ({ requires = [], mandatory = [] }: Alternative): boolean =>
  requires.length + mandatory.length === 1 && requires.every(({ min, by }) => min === 1 && by !== 'weight');

/**
 * Whether an alternative always needs several people. A majority, a weight or cumulative requirements may be
 * met by one.
 */
const isJoint = ({ requires = [], mandatory = [], counting, mandatoryCounts }: Alternative): boolean => {
  const heads = requires.map(({ min, by }) => (typeof min === 'number' && by !== 'weight' ? min : 1));
  const total = heads.reduce((sum, count) => sum + count, 0);
  if (counting === 'cumulative') return Math.max(mandatory.length, ...heads) > 1;
  return (mandatoryCounts ? Math.max(mandatory.length, total) : mandatory.length + total) > 1;
};

const bandText = ({ say, words }: Scene, { band }: Rule): string[] => {
  const min = band?.minCents ? words.money(band.minCents) : null;
  // The upper bound of a rule's amount range (band) is exclusive, but readers expect an inclusive limit.
  const max = band?.maxCents == null ? null : words.money(band.maxCents - 1);
  return min === null && max === null ? [] : [say.rule.band(min, max)];
};

const alternativeText = (scene: Scene, rule: Rule, alternative: Alternative): string => {
  const { say, names, group, fact } = scene;
  const { requires = [], mandatory = [], needs = [], excludesRequester } = alternative;
  return [
    say.all([...names(mandatory), ...requires.map((one) => say.rule.requirement(one, group(one.group)))]),
    ...(isSingle(alternative) ? [say.rule.alone] : []),
    ...(isJoint(alternative) ? [say.rule.jointly] : []),
    ...bandText(scene, rule),
    ...(needs.length > 0 ? [say.rule.needs(needs.map(fact))] : []),
    ...(excludesRequester ? [say.rule.excludesRequester] : []),
  ].join(', ');
};

const alternativesFor = (scene: Scene, company: string | undefined): string[] => [
  ...new Set(
    scene.rules
      .filter((rule) => rule.for === company)
      .flatMap((rule) => (rule.alternatives ?? []).map((one) => alternativeText(scene, rule, one))),
  ),
];

/** What the applicable rules of a company require, in a sentence; null if no readable rule applies. */
export const ruleSentence = (scene: Scene): string | null => {
  const { say, input, output, person } = scene;
  const own = alternativesFor(scene, undefined);
  if (own.length === 0 || output.reasons.includes('forbidden')) return null;
  const companies = input.people
    .filter(({ company }) => company)
    .slice(0, maxAlternatives)
    .flatMap(({ id }) => {
      const theirs = alternativesFor(scene, id).slice(0, maxAlternatives);
      return theirs.length > 0 ? [say.rule.ofCompany(person(id), theirs)] : [];
    });
  return [say.rule.sentence(own.slice(0, maxAlternatives), own.length - maxAlternatives), ...companies].join(
    ' ',
  );
};
