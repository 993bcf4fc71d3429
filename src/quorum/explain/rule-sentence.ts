import { withFullStop } from '../../shared/written/sentence.ts';
import type { Alternative, Group, Requirement, Rule } from '../contract.ts';
import { ruleApplies } from '../engine/rule-scope.ts';
import type { Scene } from './scene.ts';

/** What is needed to put a rule into words, which does not depend on a decision. */
type Naming = Pick<Scene, 'input' | 'say' | 'words' | 'names' | 'person' | 'group' | 'fact'>;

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

const bandText = ({ say, words }: Naming, { band }: Rule): string[] => {
  const min = band?.minCents ? words.money(band.minCents) : null;
  // The upper bound of a rule's amount range (band) is exclusive, but readers expect an inclusive limit.
  const max = band?.maxCents == null ? null : words.money(band.maxCents - 1);
  return min === null && max === null ? [] : [say.rule.band(min, max)];
};

/** Words an alternative's signers. A role that is split into groups, such as one per procuração, is counted once. */
const signerTexts = ({ say, names, group }: Naming, alternative: Alternative): string[] => {
  const { requires = [], mandatory = [], counting } = alternative;
  const headsOf = ({ min, by }: Requirement): number =>
    typeof min === 'number' && by !== 'weight' && counting !== 'cumulative' ? min : 0;

  const texts = requires.map((one) => {
    const name = group(one.group);
    const same = requires.filter((other) => group(other.group) === name);
    const min = headsOf(one) > 0 ? same.reduce((sum, other) => sum + headsOf(other), 0) : one.min;
    return say.rule.requirement({ ...one, min }, name);
  });
  return [...names(mandatory), ...new Set(texts)];
};

/** Names who signs alone under a rule, if that is only a part of the role, such as the holders of one procuração. */
const soleSignersText = ({ input, group, names }: Naming, rule: Rule, alternative: Alternative): string => {
  const [required] = alternative.requires ?? [];
  if (!required || !isSingle(alternative)) return '';

  const peopleOf = (groups: readonly Group[]): string[] => [
    ...new Set(groups.flatMap(({ members }) => members.map(({ person }) => person))),
  ];
  const role = input.groups.filter(({ id }) => group(id) === group(required.group));
  const alone = rule.alternatives?.filter(isSingle).map(({ requires }) => requires?.[0]?.group);
  const admitted = peopleOf(role.filter(({ id }) => alone?.includes(id)));

  const isPart = admitted.length > 0 && admitted.length < peopleOf(role).length;
  return isPart ? ` (${names(admitted).join(', ')})` : '';
};

const alternativeText = (
  scene: Naming,
  rule: Rule,
  alternative: Alternative,
  signers = signerTexts(scene, alternative),
): string => {
  const { say, fact } = scene;
  const { needs = [], excludesRequester } = alternative;
  return [
    say.all(signers) + soleSignersText(scene, rule, alternative),
    ...(isSingle(alternative) ? [say.rule.alone] : []),
    ...(isJoint(alternative) ? [say.rule.jointly] : []),
    ...bandText(scene, rule),
    ...(needs.length > 0 ? [say.rule.needs(needs.map(fact))] : []),
    ...(excludesRequester ? [say.rule.excludesRequester] : []),
  ].join(', ');
};

/** Words each alternative once, in whatever order it names its signers. If some will be left out, sole signers come first. */
const alternativesFor = (scene: Scene, company: string | undefined): string[] => {
  const found = new Map<string, { text: string; isAlone: boolean }>();
  for (const rule of scene.rules.filter((one) => one.for === company))
    for (const one of rule.alternatives ?? []) {
      const key = alternativeText(scene, rule, one, signerTexts(scene, one).toSorted());
      if (!found.has(key))
        found.set(key, { text: alternativeText(scene, rule, one), isAlone: isSingle(one) });
    }

  const all = [...found.values()];
  if (all.length > maxAlternatives) all.sort((one, other) => Number(other.isAlone) - Number(one.isAlone));
  return all.map(({ text }) => text);
};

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

const demandOf = (naming: Naming, rule: Rule): string => {
  const { say, person, fact } = naming;
  if (rule.coverage === 'unknown') return say.rule.unread(rule.text);

  if (rule.effect === 'forbid') {
    const unless = rule.unless?.length ? [say.rule.unless(rule.unless.map(fact))] : [];
    return withFullStop([say.rule.prohibition, ...bandText(naming, rule), ...unless].join(', '));
  }

  const alternatives = [...new Set(rule.alternatives?.map((one) => alternativeText(naming, rule, one)))];
  if (alternatives.length === 0) return say.rule.nobody;
  return rule.for === undefined
    ? say.rule.sentence(alternatives, 0)
    : say.rule.ofCompany(person(rule.for), alternatives);
};

/** What one rule says, and whether it applies to the input's act. */
export const ruleText = (naming: Naming, rule: Rule): string =>
  [demandOf(naming, rule), ...(ruleApplies(rule, naming.input) ? [] : [naming.say.rule.otherAct])].join(' ');
