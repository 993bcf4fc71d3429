import { groupBy } from '../../shared/group-by.ts';
import type { Alternative, QuorumOutput, Validity } from '../contract.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { compareTexts, isForAct, isInside } from '../engine/rule-scope.ts';
import { explainedPeople, lostPowers } from './people.ts';
import type { PresentedPerson, Standing } from './presentation-schema.ts';
import { barredPairs, type Scene } from './scene.ts';

type Judged = QuorumOutput['people'][number];

/**
 * Whether the applicable rules can count a person's signature, or why not. If the rules reach the person
 * through several groups, or as a mandatory signer, the most favourable result is used.
 */
type Reach = 'counts' | 'uncertain' | 'lapsed' | 'requester' | 'outside';

const bestFirst: readonly Reach[] = ['counts', 'uncertain', 'lapsed', 'requester', 'outside'];

const reachOf = ({ input, full, rules, verdict }: Scene): ((id: string) => Reach) => {
  const found = new Map<string, Reach>();
  const holds = (fact: string) => input.facts?.find(({ id }) => id === fact)?.holds;
  const offer = (id: string, reach: Reach, { excludesRequester, needs = [] }: Partial<Alternative>): void => {
    const facts = needs.map(holds);
    const isConditional =
      verdict === 'quorum' && reach === 'counts' && facts.includes(null) && !facts.includes(false);
    const own = isConditional ? 'uncertain' : reach;
    const offered = excludesRequester && id === input.requester ? 'requester' : own;
    if (bestFirst.indexOf(offered) < bestFirst.indexOf(found.get(id) ?? 'outside')) found.set(id, offered);
  };
  const impaired = groupBy(full.memberships ?? [], ({ group }) => group);
  const members = new Map(
    input.groups.map(({ id, members: list }) => {
      const statuses = new Map(impaired.get(id)?.map(({ person, status }) => [person, status]));
      const reaches = { eligible: 'counts', uncertain: 'uncertain', blocked: 'lapsed' } as const;
      return [id, list.map(({ person }) => [person, reaches[statuses.get(person) ?? 'eligible']] as const)];
    }),
  );
  for (const alternative of rules.flatMap(({ alternatives = [] }) => alternatives)) {
    for (const id of alternative.mandatory ?? []) offer(id, 'counts', alternative);
    for (const group of (alternative.requires ?? []).flatMap(({ groups }) => groups))
      for (const [id, reach] of members.get(group) ?? []) offer(id, reach, alternative);
  }
  return (id) => found.get(id) ?? 'outside';
};

/** Returns the people who would be in a coalition if the facts that a restriction waits for were on record. */
const awaitingFacts = ({ input, output, verdict }: Scene): Set<string> => {
  const isOpen = output.alternatives.some(({ causes }) => causes.includes('restricted'));
  if (verdict !== 'quorum' || !isOpen || !input.facts?.some(({ holds }) => holds === null)) return new Set();

  const facts = input.facts.map((fact) => ({ ...fact, holds: fact.holds ?? true }));
  return new Set(decideUnhashed({ ...input, facts }).coalitions.minimal.flat());
};

/**
 * Returns when a person's signing powers end, if all of their current group memberships have an end date or a
 * validity restriction sets one.
 */
const powersEnd = ({ input }: Scene, id: string, terms: readonly (Validity & { extension?: unknown })[]) => {
  const ends = terms
    .filter((term) => isInside(term, input.at))
    .map(({ to, extension }) => (extension ? null : to));
  const lastTerm = ends.every((end) => end != null) ? ends.sort(compareTexts).slice(-1) : [];
  const reserved = (input.people.find((person) => person.id === id)?.reservations ?? []).flatMap((one) =>
    one.kind === 'validity' && one.to != null && isForAct(one, input.act) ? [one.to] : [],
  );
  return [...lastTerm, ...reserved].sort(compareTexts)[0];
};

/**
 * Returns every person of a decision with their `standing` (whether they can sign) and the reasons for it.
 * Exactly the people in a signer combination get `signs`, so no renderer has to infer that from the engine's
 * statuses.
 */
export const presentPeople = (scene: Scene): PresentedPerson[] => {
  const { input, output, say, party, coalitions, verdict } = scene;
  const signers = new Set(
    verdict === 'quorum' ? [...coalitions.minimal.flat(), ...(party.signers ?? [])] : [],
  );
  const explained = explainedPeople(scene, scene.rows, signers);
  const alone = new Set(coalitions.minimal.flatMap((set) => (set.length === 1 ? set : [])));
  const companies = new Set(input.people.flatMap(({ id, company }) => (company ? [id] : [])));
  // A membership that is blocked, for example by its ceiling, says nothing about how long a person may sign this act.
  const blocked = groupBy(
    (scene.full.memberships ?? []).filter(({ status }) => status === 'blocked'),
    ({ person }) => person,
  );
  const terms = groupBy(
    input.groups.flatMap(({ id, members }) =>
      members.filter(({ person }) => !blocked.get(person)?.some(({ group }) => group === id)),
    ),
    ({ person }) => person,
  );
  const pairs = verdict === 'quorum' ? [] : barredPairs(scene);
  const barredWith = groupBy([...pairs, ...pairs.map(([a, b]) => [b, a] as const)], ([id]) => id);
  const reach = reachOf(scene);
  const awaited = awaitingFacts(scene);
  const isListed = coalitions.totalExact && coalitions.total === coalitions.minimal.length;
  const hasUnreadRule = scene.rules.some(({ coverage }) => coverage === 'unknown');

  const signing = (id: string): [Standing, ...string[]] => {
    const end = powersEnd(scene, id, terms.get(id) ?? []);
    const until = end === undefined ? [] : [say.note.until(scene.words.lastDay(end))];
    return ['signs', alone.has(id) ? say.note.alone : say.note.jointly, ...until];
  };
  const judge = ({ id, status, reasons }: Judged): [Standing, ...string[]] => {
    if (signers.has(id)) return signing(id);
    if (output.reasons.includes('forbidden')) return ['blocked', say.note.forbidden];
    if (status === 'blocked' || reach(id) === 'lapsed') return ['blocked'];
    if (reach(id) === 'requester') return ['blocked', say.note.requester];
    if (status === 'uncertain' || reach(id) === 'uncertain') {
      const maySign =
        verdict === 'quorum' && reach(id) !== 'outside' && reasons.every(({ code }) => code === 'other');
      return maySign ? ['uncertain', say.note.conditional] : ['uncertain'];
    }
    const lost = reach(id) === 'outside' ? lostPowers(scene, scene.rows, id) : [];
    if (lost.length > 0) return ['blocked', ...lost];
    const isLeftOut = output.verdict === 'quorum' && party.chosen?.includes(id) === false;
    const mayCount = reach(id) === 'counts' || hasUnreadRule || output.reasons.includes('source_unavailable');
    if (verdict === 'undetermined' && !isLeftOut && mayCount) return ['uncertain', say.note.pending];
    if (reach(id) === 'outside') return ['not_needed', say.note.outside];
    if (companies.has(id)) return ['not_needed', say.note.company];
    if (party.declined?.includes(id)) return ['not_needed', say.note.declined];
    if (party.chosen && !party.chosen.includes(id)) return ['not_needed', say.note.notChosen];
    if (awaited.has(id)) return ['uncertain', say.note.conditional];
    if (verdict === 'quorum')
      return isListed ? ['not_needed', say.note.notNeeded] : ['eligible', say.note.unlisted];
    const others = barredWith.get(id)?.map(([, other]) => other);
    return others
      ? ['blocked', say.note.barredWith(scene.names([...new Set(others)].slice(0, 5)))]
      : ['eligible', say.note.eligible];
  };

  return output.people
    .map((person) => {
      const [standing, ...notes] = judge(person);
      const { groups = [], impediments = [] } = explained[person.id] ?? {};
      // A rule with its own limits has a separate group, named after the same role, so duplicate role names
      // are removed.
      const held = [...new Set(groups.map((id) => say.group(scene.group(id))))];
      // A "sócio-administrador" is also in the group of each half.
      const halves = held.filter((role) => /^s[óo]ci[oa]-/i.test(role)).flatMap((role) => role.split('-'));
      const roles = held.filter((role) => !halves.includes(role));
      return {
        id: person.id,
        name: scene.person(person.id),
        capacity: roles.length === 0 ? null : say.all(roles),
        standing,
        notes: [...new Set([...notes, ...impediments])],
      };
    })
    .sort((one, other) => scene.compare(one.name, other.name));
};
