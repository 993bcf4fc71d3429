import type { Violation } from '../contract.ts';
import type { Instant } from '../scalars/instant.ts';
import { compareInstants, parseInstant } from '../scalars/instant.ts';
import { checkDependencies, checkRestrictions } from './dependencies.ts';
import { asList, asRecord, type Fields, type Refuse, show } from './values.ts';

/**
 * Checks an input's cross-references: duplicate ids, unknown groups and people, repeated entries, overlapping
 * memberships, and `excludesRequester` without a requester. Malformed fields are skipped, since the shape
 * check has reported them.
 */
export const checkReferences = (value: unknown, violations: Violation[]): void => {
  const input = asRecord(value);
  if (!input) return;
  const refuse: Refuse = (pointer, expected, found, code) => {
    violations.push({ pointer, message: `expected ${expected}, found ${found}`, ...(code && { code }) });
  };
  const people = collectIds(input.people, '/people', refuse);
  const groups = collectIds(input.groups, '/groups', refuse);
  collectIds(input.rules, '/rules', refuse);
  const references = { people, groups, hasRequester: Object.hasOwn(input, 'requester'), refuse };

  refuseRepeats(input.unavailable, '/unavailable', refuse);
  refuseRepeats(input.signed, '/signed', refuse);
  checkPeople(asList(input.signed), '/signed', references);
  asList(input.groups).forEach((group, i) => {
    checkMembers(asList(asRecord(group)?.members), `/groups/${i}/members`, references);
  });
  asList(input.rules).forEach((rule, i) => {
    const alternatives = asRecord(rule)?.alternatives;
    collectIds(alternatives, `/rules/${i}/alternatives`, refuse);
    asList(alternatives).forEach((alternative, j) => {
      checkAlternative(alternative, `/rules/${i}/alternatives/${j}`, references);
    });
  });
  if (input.version !== 2 && input.version !== 3) return;

  const facts = collectIds(input.facts, '/facts', refuse);
  checkDependencies(input, facts, refuse);
  if (input.version === 3) {
    collectIds(input.restrictions, '/restrictions', refuse);
    checkRestrictions(input, { facts, groups }, refuse);
  }
};

type References = {
  people: ReadonlySet<string>;
  groups: ReadonlySet<string>;
  hasRequester: boolean;
  refuse: Refuse;
};

const collectIds = (items: unknown, pointer: string, refuse: Refuse): Set<string> => {
  const ids = new Set<string>();
  asList(items).forEach((item, i) => {
    const id = asRecord(item)?.id;
    if (typeof id !== 'string') return;
    if (ids.has(id)) refuse(`${pointer}/${i}/id`, 'a new id', `${show(id)} again`, 'repeated');
    ids.add(id);
  });
  return ids;
};

const refuseRepeats = (items: unknown, pointer: string, refuse: Refuse): void => {
  const seen = new Set<unknown>();
  asList(items).forEach((item, i) => {
    if (seen.has(item)) refuse(`${pointer}/${i}`, 'no repeats', `${show(item)} again`, 'repeated');
    seen.add(item);
  });
};

const isKnown = (person: unknown, { people }: References): boolean =>
  typeof person === 'string' && people.has(person);

const checkPerson = (person: unknown, pointer: string, references: References): void => {
  if (typeof person !== 'string' || references.people.has(person)) return;
  references.refuse(pointer, 'the id of one of people', show(person), 'person_not_listed');
};

const checkPeople = (people: readonly unknown[], pointer: string, references: References): void => {
  people.forEach((person, i) => {
    checkPerson(person, `${pointer}/${i}`, references);
  });
};

const checkAlternative = (value: unknown, pointer: string, references: References): void => {
  const alternative = asRecord(value);
  if (!alternative) return;
  asList(alternative.requires).forEach((requirement, i) => {
    const group = asRecord(requirement)?.group;
    if (typeof group !== 'string' || references.groups.has(group)) return;
    references.refuse(
      `${pointer}/requires/${i}/group`,
      'the id of one of groups',
      show(group),
      'role_required',
    );
  });
  refuseRepeats(alternative.mandatory, `${pointer}/mandatory`, references.refuse);
  checkPeople(asList(alternative.mandatory), `${pointer}/mandatory`, references);
  const pairs = asList(alternative.notTogether);
  for (let i = 0; i < pairs.length; i++) {
    const pair = asList(pairs[i]);
    // There can be very many `notTogether` pairs, so JSON pointers are built only for those with an unknown
    // person.
    if (pair.length === 2 && isKnown(pair[0], references) && isKnown(pair[1], references)) continue;
    checkPeople(pair, `${pointer}/notTogether/${i}`, references);
  }
  if (alternative.excludesRequester === true && !references.hasRequester)
    references.refuse(
      `${pointer}/excludesRequester`,
      'a requester in the input for true',
      'none',
      'requester_required',
    );
};

const checkMembers = (members: readonly unknown[], pointer: string, references: References): void => {
  const spansByPerson = new Map<string, Span[]>();
  const firstByPerson = new Map<string, Fields>();
  members.forEach((member, index) => {
    const fields = asRecord(member) ?? {};
    const { person } = fields;
    if (typeof person !== 'string') return;
    if (!references.people.has(person)) checkPerson(person, `${pointer}/${index}/person`, references);
    const first = firstByPerson.get(person);
    // Dates are parsed and compared only if a person has a second membership in the group, which is rare.
    if (!first) {
      firstByPerson.set(person, fields);
      return;
    }
    const span = toSpan(fields);
    const others = spansByPerson.get(person) ?? [toSpan(first)].filter((one) => one !== undefined);
    spansByPerson.set(person, others);
    if (!span || addSpan(others, span)) return;
    const found = `another of ${show(person)} at the same time`;
    references.refuse(
      `${pointer}/${index}`,
      'memberships of one person that do not overlap',
      found,
      'terms_overlap',
    );
  });
};

/** The interval `[from, to)`. An undefined bound is open. */
type Span = { from: Instant | undefined; to: Instant | undefined };

/**
 * Parses a membership's interval. Returns undefined for invalid or reversed dates, which the shape check has
 * reported.
 */
const toSpan = ({ from, to }: Fields): Span | undefined => {
  const span = { from: readBound(from), to: readBound(to) };
  if (span.from === null || span.to === null) return undefined;
  const isOrdered = !span.from || !span.to || compareInstants(span.from, span.to) < 0;
  return isOrdered ? { from: span.from, to: span.to } : undefined;
};

const readBound = (value: unknown): Instant | undefined | null => {
  if (value === undefined || value === null) return undefined;
  return (typeof value === 'string' ? parseInstant(value) : undefined) ?? null;
};

/**
 * Inserts a span into a sorted list of disjoint spans, and returns whether it overlaps none of them. An
 * overlapping span is merged with those that it overlaps, so that later spans are checked against it too.
 */
const addSpan = (spans: Span[], span: Span): boolean => {
  let low = 0;
  for (let high = spans.length; low < high; ) {
    const middle = (low + high) >>> 1;
    if (isBefore(spans[middle], span)) low = middle + 1;
    else high = middle;
  }
  const first = low;
  const merged = { ...span };
  for (let met = spans[low]; met && !isBefore(span, met); met = spans[++low]) {
    if (!met.from || (merged.from && compareInstants(met.from, merged.from) < 0)) merged.from = met.from;
    if (!met.to || (merged.to && compareInstants(met.to, merged.to) > 0)) merged.to = met.to;
  }
  spans.splice(first, low - first, merged);
  return low === first;
};

const isBefore = (a: Span | undefined, b: Span): boolean =>
  a?.to !== undefined && b.from !== undefined && compareInstants(a.to, b.from) <= 0;
