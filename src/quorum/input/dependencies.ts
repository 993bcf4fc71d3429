import { asList, asRecord, type Fields, type Refuse, show } from './values.ts';

/**
 * Checks the references specific to version 2: unknown facts and source memberships, missing weights in
 * weighted groups, companies used in place of natural persons, and cycles. Malformed fields are skipped,
 * since the shape check has reported them.
 */
export const checkDependencies = (input: Fields, facts: ReadonlySet<string>, refuse: Refuse): void => {
  const rules = recordsOf(input.rules);
  const companies = new Set(
    recordsOf(input.people).flatMap(({ value }) => (value.company === true ? [value.id] : [])),
  );
  const context: Context = { input, rules, companies, refuse };
  checkFacts(context, facts);
  checkGrants(context);
  checkWeights(context);
  checkCompanies(context);
};

/**
 * Checks the references specific to version 3. A way to meet a restriction may name a rule that the case lacks, as
 * after a reviewer dismissed it: that way is then closed.
 */
export const checkRestrictions = (
  input: Fields,
  known: Record<'facts' | 'groups', ReadonlySet<string>>,
  refuse: Refuse,
): void => {
  const check = (named: unknown, list: keyof typeof known, pointer: string): void =>
    asList(named).forEach((id, i) => {
      if (typeof id === 'string' && !known[list].has(id))
        refuse(`${pointer}/${i}`, `the id of one of ${list}`, show(id));
    });
  const companies = recordsOf(input.people).flatMap(({ value }) =>
    value.company === true ? [value.id] : [],
  );

  for (const { value, index } of recordsOf(input.groups)) {
    check(value.partOf, 'groups', `/groups/${index}/partOf`);
    check(asRecord(value.inherits)?.groups, 'groups', `/groups/${index}/inherits/groups`);
  }
  for (const { value, index } of recordsOf(input.restrictions)) {
    if (typeof value.for === 'string' && !companies.includes(value.for))
      refuse(
        `/restrictions/${index}/for`,
        'the id of a company among people',
        show(value.for),
        'company_not_listed',
      );
    for (const way of recordsOf(value.metBy))
      check(way.value.needs, 'facts', `/restrictions/${index}/metBy/${way.index}/needs`);
  }
};

type Place = { readonly value: Fields; readonly index: number };

type Context = {
  readonly input: Fields;
  readonly rules: readonly Place[];
  readonly companies: ReadonlySet<unknown>;
  readonly refuse: Refuse;
};

const recordsOf = (list: unknown): Place[] =>
  asList(list).flatMap((item, index) => {
    const value = asRecord(item);
    return value ? [{ value, index }] : [];
  });

const alternativesOf = ({ value, index }: Place): { value: Fields; pointer: string }[] =>
  recordsOf(value.alternatives).map((one) => ({
    value: one.value,
    pointer: `/rules/${index}/alternatives/${one.index}`,
  }));

const checkFacts = ({ rules, refuse }: Context, facts: ReadonlySet<string>): void => {
  const check = (named: unknown, pointer: string): void => {
    const seen = new Set<unknown>();
    asList(named).forEach((fact, i) => {
      if (typeof fact !== 'string') return;
      const isKnown = facts.has(fact);
      if (!isKnown || seen.has(fact))
        refuse(
          `${pointer}/${i}`,
          'the id of one of facts',
          isKnown ? `${show(fact)} again` : show(fact),
          isKnown ? 'repeated' : undefined,
        );
      seen.add(fact);
    });
  };
  for (const rule of rules) {
    check(rule.value.unless, `/rules/${rule.index}/unless`);
    for (const { value, pointer } of alternativesOf(rule)) check(value.needs, `${pointer}/needs`);
  }
};

/** Identifies a membership by group and person; a person has at most one at a time in a group. */
const keyOf = (group: unknown, person: unknown): string => JSON.stringify([group, person]);

const checkGrants = ({ input, refuse }: Context): void => {
  const sources = new Map<string, string[]>();
  const places: { key: string; source: string; pointer: string }[] = [];
  for (const group of recordsOf(input.groups)) {
    for (const { value, index } of recordsOf(group.value.members)) {
      const key = keyOf(group.value.id, value.person);
      const known = sources.get(key) ?? [];
      sources.set(key, known);
      const source = asRecord(value.source);
      if (!source) continue;
      const pointer = `/groups/${group.index}/members/${index}/source`;
      const replacements = recordsOf(value.sourceRules).flatMap((rule) => rule.value.group ?? []);
      for (const from of new Set([source.group, ...replacements])) {
        known.push(keyOf(from, source.person));
        places.push({ key, source: keyOf(from, source.person), pointer });
      }
    }
  }
  const circular = endless(sources);
  for (const { key, source, pointer } of places) {
    if (!sources.has(source))
      refuse(pointer, 'the group and the person of a membership', source, 'person_not_listed');
    else if (circular.has(key))
      refuse(
        pointer,
        'grants that do not depend on themselves',
        'a circle or more than 100 in a row',
        'delegator_cycle',
      );
  }
};

const checkWeights = ({ input, rules, refuse }: Context): void => {
  const unweighted = new Set(
    recordsOf(input.groups)
      .filter(({ value }) => recordsOf(value.members).some((member) => member.value.weight === undefined))
      .map(({ value }) => value.id),
  );
  for (const rule of rules) {
    for (const { value, pointer } of alternativesOf(rule)) {
      for (const requirement of recordsOf(value.requires)) {
        const { by, group } = requirement.value;
        if (by !== 'weight' || !unweighted.has(group)) continue;
        const place = `${pointer}/requires/${requirement.index}/by`;
        refuse(place, `a weight for every member of group ${show(group)}`, 'one without', 'weights_required');
      }
    }
  }
};

const checkCompanies = (context: Context): void => {
  const { input, rules, companies, refuse } = context;
  const refuseCompanies = (named: unknown, pointer: string): void =>
    asList(named).forEach((one, i) => {
      if (companies.has(one))
        refuse(`${pointer}/${i}`, 'a natural person', `company ${show(one)}`, 'individual_required');
    });
  refuseCompanies(input.signed, '/signed');
  for (const rule of rules) {
    const { value, index } = rule;
    if (typeof value.for === 'string' && !companies.has(value.for))
      refuse(
        `/rules/${index}/for`,
        'the id of a company among people',
        show(value.for),
        'company_not_listed',
      );
    for (const alternative of alternativesOf(rule)) {
      const { counting, mandatory, mandatoryCounts, notTogether } = alternative.value;
      if (mandatoryCounts === true) refuseCompanies(mandatory, `${alternative.pointer}/mandatory`);
      asList(notTogether).forEach((pair, i) => {
        refuseCompanies(pair, `${alternative.pointer}/notTogether/${i}`);
      });
      if (counting === 'cumulative' && companies.size > 0)
        refuse(
          `${alternative.pointer}/counting`,
          '"distinct" in a case with a company',
          '"cumulative"',
          'counting_with_company',
        );
    }
  }
  checkCircles(context);
};

/** Rejects a company that represents itself, directly or through other companies. */
const checkCircles = ({ input, rules, companies, refuse }: Context): void => {
  const members = new Map(
    recordsOf(input.groups).map(({ value }) => [
      value.id,
      recordsOf(value.members).map((member) => member.value.person),
    ]),
  );
  for (const { value } of recordsOf(input.groups)) {
    const own = recordsOf(value.members).map((member) => member.value.person);
    for (const whole of [...asList(value.partOf), ...asList(asRecord(value.inherits)?.groups)])
      members.get(whole)?.push(...own.filter((person) => companies.has(person)));
  }

  const named = new Map<string, string[]>();
  for (const rule of rules) {
    if (typeof rule.value.for !== 'string') continue;
    const people = alternativesOf(rule).flatMap(({ value }) => [
      ...asList(value.mandatory),
      ...recordsOf(value.requires).flatMap((requirement) => members.get(requirement.value.group) ?? []),
    ]);
    const known = named.get(rule.value.for) ?? [];
    for (const one of people) if (typeof one === 'string' && companies.has(one)) known.push(one);
    named.set(rule.value.for, known);
  }
  const circular = endless(named);
  for (const { value, index } of rules) {
    if (typeof value.for !== 'string' || !circular.has(value.for)) continue;
    const found = `a circle through ${show(value.for)}`;
    refuse(`/rules/${index}/for`, 'companies that do not represent one another', found, 'represents_itself');
  }
};

/**
 * Maximum length of a chain of delegations or companies: far above any real one, and short enough to
 * traverse.
 */
const LONGEST_CHAIN = 100;

/**
 * Returns the keys whose chain of links does not terminate: those in a cycle, leading into one, or starting a
 * chain that is too long.
 */
const endless = (links: ReadonlyMap<string, readonly string[]>): Set<string> => {
  const open = new Set(links.keys());
  for (let round = 0; round < LONGEST_CHAIN; round++) {
    const ended = [...open].filter((key) => !links.get(key)?.some((next) => open.has(next)));
    if (ended.length === 0) break;
    for (const key of ended) open.delete(key);
  }
  return open;
};
