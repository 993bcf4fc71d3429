import { isDeepStrictEqual } from 'node:util';
import { readJsonText } from '../../shared/json-text.ts';
import type { Group, Person, QuorumInput, Rule, Verdict, VerdictReason, Violation } from '../contract.ts';
import { decideUnhashed } from '../engine/engine.ts';
import { isAbout } from '../engine/rule-scope.ts';
import type { Decision } from '../engine/verdict.ts';
import { namesIn } from '../explain/named-ids.ts';
import { type ParsedInput, parseInput } from '../input/parse.ts';
import { checkReferences } from '../input/references.ts';
import { parseCase, stamped } from '../new-case.ts';

/** The change to apply to every case: it replaces all rules and, if given, all groups. `version` is that of the new rules. */
export type Change = { version?: 2 | 3 | undefined; rules: Rule[]; groups?: Group[] };

/**
 * The combinations of people that gained or lost the power to sign an act. `isWhole` is false if there were
 * too many to compare them all.
 */
export type Combinations = {
  act: QuorumInput['act'];
  gained: string[][];
  lost: string[][];
  isWhole: boolean;
};

/**
 * The result of replaying one case. `context` is copied from the input, to identify the order or party. The
 * effect is `combinations` if the verdict is unchanged but different people can sign.
 */
export type ReplayResult =
  | {
      index: number;
      before: Verdict;
      after: Verdict;
      effect: 'gained' | 'lost' | 'other' | 'combinations' | 'same';
      reasons: VerdictReason[];
      combinations?: Combinations;
      context?: Record<string, unknown>;
    }
  | { index: number; error: { violations: Violation[] }; context?: Record<string, unknown> };

export type ReplaySummary = {
  cases: number;
  gained: number;
  lost: number;
  /** Number of cases with the same verdict but different combinations. */
  combinations: number;
  errors: number;
  /**
   * Number of cases for each pair of verdicts, keyed "before → after", including those whose verdict did not
   * change.
   */
  transitions: Record<string, number>;
};

export type ParsedChange = { ok: true; change: Change } | { ok: false; violations: Violation[] };

/**
 * Parses `{ "version"?: 2, "rules": [...], "groups"?: [...] }` with the engine's parser, before any case is
 * replayed. References to groups can be checked here only if the change includes groups.
 */
export const parseChange = (text: string): ParsedChange => {
  const read = readJsonText(text);
  if (!read.readable) return { ok: false, violations: read.violations };
  const { value } = read;
  const violations = [...read.violations];
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return {
      ok: false,
      violations: [{ pointer: '', message: 'expected an object with "rules" and, if they change, "groups"' }],
    };
  for (const key of Object.keys(value))
    if (!['version', 'rules', 'groups'].includes(key))
      violations.push({ pointer: `/${key}`, message: 'expected only "version", "rules" and "groups"' });
  const record: Record<string, unknown> = { ...value };
  const companies = namesIn(record.rules, ['for']);
  const parsed = parseCase({
    ...(Object.hasOwn(record, 'version') && { version: record.version }),
    facts: namesIn(record.rules, ['needs', 'unless']).map((id) => ({ id, holds: null })),
    at: '2000-01-01T00:00:00Z',
    act: { power: 'any', amountCents: null, channel: 'any' },
    requester: 'any',
    requiresChannelAccess: false,
    people: namesIn(value, ['person', 'mandatory', 'notTogether', 'for']).map((id) =>
      companies.includes(id) ? { id, company: true } : { id },
    ),
    groups: record.groups ?? namesIn(record.rules, ['group']).map((id) => ({ id, members: [] })),
    ...(Object.hasOwn(record, 'rules') && { rules: record.rules }),
  });
  if (!parsed.ok) violations.push(...parsed.violations);
  if (!parsed.ok || violations.length > 0) return { ok: false, violations };
  const { version, rules, groups } = parsed.input;
  return {
    ok: true,
    change: { ...(version && { version }), rules, ...(record.groups !== undefined && { groups }) },
  };
};

/**
 * Creates a person who is not in the stored case. They are marked uncertain, so a verdict that depends on
 * them is "undetermined"; treating them as eligible or blocked would invent a result.
 */
const strangerIn = (id: string, isCompany: boolean): Person => ({
  id,
  ...(isCompany && { company: true }),
  reservations: [{ kind: 'other', text: 'the stored case has no facts about this person' }],
});

/** Applies the change to a case. Returns violations if the two are incompatible. */
const changedInput = (
  input: QuorumInput,
  { version: stated, rules, groups }: Change,
  named: readonly string[],
): ParsedInput => {
  const known = new Set(input.people.map(({ id }) => id));
  const strangers = named
    .filter((id) => !known.has(id))
    .map((id) =>
      strangerIn(
        id,
        rules.some((rule) => rule.for === id),
      ),
    );
  const facts = new Set(input.facts?.map(({ id }) => id));
  // The new rules replace the restrictions too. Groups of version 3 still need that version.
  const { version: _, restrictions: __, ...stored } = input;
  const version = input.version === 3 && !groups ? 3 : stated;
  const changed: QuorumInput = stamped({
    ...stored,
    ...(version && { version }),
    // Facts that the new rules need but the stored case lacks are added as unknown.
    facts: [
      ...(input.facts ?? []),
      ...namesIn(rules, ['needs', 'unless'])
        .filter((id) => !facts.has(id))
        .map((id) => ({ id, holds: null })),
    ],
    rules,
    groups: groups ?? input.groups,
    people: [...input.people, ...strangers],
  });
  if (strangers.length > 0 || changed.version !== input.version) return parseInput(changed);
  // The case and the change were each validated, so only the references between them can be wrong.
  const violations: Violation[] = [];
  checkReferences(changed, violations);
  return violations.length > 0 ? { ok: false, violations } : { ok: true, input: changed };
};

const effectOf = (before: Verdict, after: Verdict): 'gained' | 'lost' | 'other' | 'same' => {
  if (before === after) return 'same';
  if (after === 'quorum') return 'gained';
  return before === 'quorum' ? 'lost' : 'other';
};

/**
 * Returns a function that replays one case under a change. Data derived from the change is computed only
 * once.
 */
export const caseReplayer = (change: Change): ((index: number, input: unknown) => ReplayResult) => {
  // The people that the change names, who must be added to any case that lacks them.
  const named = namesIn(change, ['person', 'mandatory', 'notTogether', 'for']);
  return (index, input) => {
    const parsed = parseCase(input);
    if (!parsed.ok) return { index, error: { violations: parsed.violations } };
    const stored = stamped(parsed.input);
    const { context } = stored;
    const about = context === undefined ? {} : { context };
    const changed = changedInput(stored, change, named);
    if (!changed.ok) return { index, error: { violations: changed.violations }, ...about };
    const then = summaryOf(stored);
    const now = summaryOf(changed.input);
    const { verdict: before } = then;
    const { verdict: after, reasons } = now;
    const combinations = compare([stored, changed.input], then, now);
    const effect = effectOf(before, after);
    return {
      index,
      before,
      after,
      effect: effect === 'same' && combinations ? 'combinations' : effect,
      reasons,
      ...(combinations && { combinations }),
      ...about,
    };
  };
};

/** The contract's maximum number of listed combinations. */
const MAX_COMBINATIONS = 1_000;

type Summary = Pick<Decision, 'verdict' | 'reasons' | 'coalitions'>;

/**
 * Computes only the verdict and combinations, since the input hash and the other fields would be most of the
 * work.
 */
const summaryOf = ({ signed: _, ...input }: QuorumInput): Summary =>
  decideUnhashed({ ...input, limit: MAX_COMBINATIONS });

/**
 * Returns the sets that contain none of `others` as a subset. A set that contains one of `others` can sign
 * both before and after the change, so it is neither a gain nor a loss.
 */
const thatDoNotSuffice = (sets: readonly string[][], others: readonly string[][]): string[][] => {
  const known = new Set(others.map((set) => JSON.stringify(set)));
  const byFirst = Map.groupBy(others, ([first]) => first);
  const containsOther = (set: string[]): boolean =>
    set.some((first) => byFirst.get(first)?.some((other) => other.every((person) => set.includes(person))));

  if (known.has('[]')) return [];
  return sets.filter((set) => !known.has(JSON.stringify(set)) && !containsOther(set));
};

/** The parts of a case that can affect its combinations. Cases that agree in them have the same combinations. */
const groundsOf = (input: QuorumInput): unknown => {
  const { version, at, act, requester, requiresChannelAccess } = input;
  if (version === 3) return { ...input, context: undefined };

  const rules = input.rules
    .filter((rule) => isAbout(rule, act))
    .map(({ id: _id, version: _version, text: _text, ...rule }) => rule);
  // Also keeps the groups that memberships name: a delegated membership may depend on one in a group that no
  // rule names.
  const groupIds = new Set(namesIn([rules, input.groups], ['group']));
  const groups = input.groups.filter(({ id }) => groupIds.has(id));
  const personIds = new Set(namesIn([rules, groups], ['person', 'mandatory']));
  const people = input.people.filter(({ id }) => personIds.has(id));
  const factIds = new Set(namesIn(rules, ['needs', 'unless']));
  const facts = (input.facts ?? []).filter(({ id }) => factIds.has(id));
  return { version, at, act, requester, requiresChannelAccess, rules, groups, people, facts };
};

/**
 * Returns the gained and lost combinations, or undefined if it is proven that there are none. Combinations
 * count only if the verdict is `quorum`.
 */
const compare = (
  [stored, changed]: [QuorumInput, QuorumInput],
  before: Summary,
  after: Summary,
): Combinations | undefined => {
  const [then, now] = [before, after].map(({ verdict, coalitions }) =>
    verdict === 'quorum' ? coalitions : { total: 0, totalExact: true, minimal: [] },
  );
  if (!then || !now) return undefined;
  const isWhole = [then, now].every(
    ({ total, totalExact, minimal }) => totalExact && total === minimal.length,
  );
  const gained = thatDoNotSuffice(now.minimal, then.minimal);
  const lost = thatDoNotSuffice(then.minimal, now.minimal);
  const isSame =
    gained.length === 0 &&
    lost.length === 0 &&
    (isWhole || isDeepStrictEqual(groundsOf(stored), groundsOf(changed)));
  return isSame ? undefined : { act: changed.act, gained, lost, isWhole };
};

/**
 * Compares two complete cases of one act, which may also differ in their people. Returns undefined if the
 * same combinations can sign. The result's `before` and `after` list all combinations of each case.
 */
export const replayCase = (
  before: QuorumInput,
  after: QuorumInput,
): (Combinations & { before: string[][]; after: string[][] }) | undefined => {
  const [then, now] = [summaryOf(before), summaryOf(after)];
  const signing = ({ verdict, coalitions }: Summary) => (verdict === 'quorum' ? coalitions.minimal : []);
  const changed = compare([before, after], then, now);
  return changed && { ...changed, before: signing(then), after: signing(now) };
};

/** Returns an empty replay summary, and a function that adds one result to it. */
export const newReplaySummary = (): { summary: ReplaySummary; count: (result: ReplayResult) => void } => {
  const summary: ReplaySummary = {
    cases: 0,
    gained: 0,
    lost: 0,
    combinations: 0,
    errors: 0,
    transitions: {},
  };
  return {
    summary,
    count: (result) => {
      summary.cases += 1;
      if ('error' in result) {
        summary.errors += 1;
        return;
      }
      if (result.effect === 'gained') summary.gained += 1;
      if (result.effect === 'lost') summary.lost += 1;
      if (result.effect === 'combinations') summary.combinations += 1;
      const transition = `${result.before} → ${result.after}`;
      summary.transitions[transition] = (summary.transitions[transition] ?? 0) + 1;
    },
  };
};
