import { withFullStop } from '../../shared/written/sentence.ts';
import type { Restriction, Rule } from '../contract.ts';
import { type ActiveRestriction, inPlayOf } from '../engine/eligibility/in-play.ts';
import { isConditionId } from '../ids.ts';
import { printable, sentence } from './facts.ts';
import type { PresentedRestriction } from './presentation-schema.ts';
import { demandsOf, papersWithoutAct } from './rule-sentence.ts';
import type { Scene } from './scene.ts';

/** Names the restrictions that stand in the way of a quorum, where the papers state them, and what would satisfy each. */

/** Where a stored mandate states a rule or restriction. An input lists these by id in `context.sources`. */
type Source = { instrument?: string; issued?: string; clause?: string };

type Obstacle = Pick<PresentedRestriction, 'id' | 'kind'> & {
  remedy: string | null;
  people?: readonly string[];
};

/** More would bury the reason for the refusal. */
const maxLimits = 3;

const sourcesOf = ({ input }: Scene): Record<string, Source | undefined> => Object(input.context?.sources);

const sourceText = (scene: Scene, id: string): string | null => {
  const { instrument, issued, clause }: Record<string, unknown> = Object(sourcesOf(scene)[id]);
  const text = (value: unknown): string | undefined =>
    typeof value === 'string' ? printable(value) : undefined;
  return (
    scene.say.restriction.source({
      instrument: text(instrument),
      issued: text(issued),
      clause: text(clause),
    }) || null
  );
};

/** Words the facts that are still to be recorded; undefined if they all hold. */
const factsRemedy = ({ input, say, fact }: Scene, needs: readonly string[]): string | undefined => {
  const holds = (id: string) => input.facts?.find((one) => one.id === id)?.holds;
  const refused = needs.filter((id) => holds(id) === false);
  if (refused.length > 0) return say.restriction.refused(refused.map(fact));

  const missing = needs.filter((id) => !holds(id));
  return missing.length > 0 ? say.restriction.record(missing.map(fact)) : undefined;
};

const ofProhibition = (scene: Scene, { id, unless = [], coverage }: Rule): Obstacle[] => {
  const lifting = factsRemedy(scene, unless);
  if (unless.length > 0 && !lifting) return [];

  const remedy = coverage === 'unknown' ? scene.say.restriction.review : (lifting ?? null);
  return [{ id, kind: unless.length > 0 && isConditionId(id) ? 'approval' : 'prohibition', remedy }];
};

/** A rule's own facts are an obstacle if its signers are otherwise at hand. */
const ofPermissions = (scene: Scene, rules: readonly Rule[]): Obstacle[] =>
  scene.output.alternatives.flatMap(({ rule: id, alternative, missing, causes }): Obstacle[] => {
    const own = scene.input.rules
      .find((rule) => rule.id === id)
      ?.alternatives?.find((one) => one.id === alternative);
    const isWaiting = missing.length === 0 && causes.some((cause) => cause.startsWith('fact_'));
    const isRepeated = rules.some(({ unless }) => own?.needs?.every((fact) => unless?.includes(fact)));
    const remedy = isWaiting && !isRepeated ? factsRemedy(scene, own?.needs ?? []) : undefined;
    return remedy ? [{ id, kind: 'approval', remedy }] : [];
  });

const remedyOf = (scene: Scene, { restriction, ways }: ActiveRestriction): string | null => {
  const { say } = scene;
  const demands = ways[0]?.rule ? demandsOf(scene, restriction.id) : [];
  const options = [
    ...(ways[0]?.rule?.coverage === 'unknown' ? [say.restriction.review] : []),
    ...(demands.length > 0 ? [say.restriction.sign(demands)] : []),
    ...(restriction.metBy ?? [])
      .filter(({ rule }) => rule === undefined || ways.some((way) => way.rule?.id === rule))
      .flatMap(({ needs = [] }) => factsRemedy(scene, needs) ?? []),
  ];
  return options.length > 0 ? say.restriction.anyOf([...new Set(options)].slice(0, maxLimits)) : null;
};

const holdersOf = ({ input, output }: Scene, { under }: Restriction): string[] => {
  const isOver = (group: string, person: string): boolean =>
    (output.memberships ?? []).some(
      (one) =>
        one.group === group &&
        one.person === person &&
        one.reasons.some(({ code }) => code === 'ended' || code === 'not_begun'),
    );
  const held = input.groups.filter((group) => under !== undefined && group.under?.includes(under));
  return [
    ...new Set(
      held.flatMap(({ id, members }) =>
        members.map(({ person }) => person).filter((person) => !isOver(id, person)),
      ),
    ),
  ];
};

const obstaclesOf = (scene: Scene): Obstacle[] => {
  const { input, output, party } = scene;
  const { rules, restrictions } = inPlayOf(input);
  const prohibitions = rules.filter(({ effect }) => effect === 'forbid');
  const forbidding = prohibitions.flatMap((rule) => ofProhibition(scene, rule));

  const unmet = new Set(output.restrictions?.flatMap(({ id, status }) => (status === 'met' ? [] : id)));
  // Others can meet a clause that the signers whom the order names do not.
  const isShort = ({ kind }: Restriction): boolean =>
    output.verdict === 'quorum' && kind === 'special_clause';
  const obstacleOf = (active: ActiveRestriction): Obstacle => ({
    ...active.restriction,
    remedy: remedyOf(scene, active),
  });
  const ofCompany = restrictions
    .filter(({ restriction }) => !restriction.under && (unmet.has(restriction.id) || isShort(restriction)))
    .map(obstacleOf);
  if (output.reasons.includes('forbidden')) return [...forbidding, ...ofCompany];

  const withoutAct = papersWithoutAct({ restrictions });
  const limits = restrictions
    .filter(({ restriction }) => restriction.under && unmet.has(restriction.id))
    .filter(({ restriction: { under = '' }, ways }) => ways.length === 0 || !withoutAct.has(under))
    .map((active) => ({
      active,
      people: holdersOf(scene, active.restriction).filter((id) => party.chosen?.includes(id) ?? true),
    }))
    .filter(({ people }) => people.length > 0)
    .slice(0, maxLimits)
    .map(({ active, people }) => ({ ...obstacleOf(active), people }));
  return [...forbidding, ...ofPermissions(scene, prohibitions), ...ofCompany, ...limits];
};

/** Returns the restrictions in the way of a decision without a quorum, if its case says where they are stated. */
export const presentRestrictions = (scene: Scene): PresentedRestriction[] => {
  const { input, verdict, say } = scene;
  if (verdict === 'quorum' || !(input.context?.sources ?? input.restrictions)) return [];

  const presented = obstaclesOf(scene).map(({ id, kind, remedy, people = [] }) => {
    const source = sourceText(scene, id);
    const subject = `${say.restriction.kind[kind](scene.names(people))}${source ? ` (${source})` : ''}`;
    const text = withFullStop(
      `${subject}: ${remedy ?? say.restriction.noWay[kind === 'granted_acts' ? 'grant' : 'company']}`,
    );
    return { id, kind, source, remedy: remedy && withFullStop(sentence(remedy)), text };
  });
  return [...new Map(presented.map((one) => [one.text, one])).values()];
};
