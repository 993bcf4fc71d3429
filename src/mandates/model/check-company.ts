import { parseInput } from '../../quorum/quorum.ts';
import { isCompoundOf, roleId } from '../../shared/wording/roles.ts';
import { centsOf } from './fields.ts';
import { chainOf, isPowerOfAttorney, startOf, statedStartOf, termOf } from './instruments.ts';
import {
  grantDaysOf,
  isSameGrant,
  mandatoryPeople,
  overlap,
  reservationsOf,
  sourceRoles,
  validityOf,
} from './members.ts';
import { citesPowerOfAttorney, mayOverlap } from './papers/attorneys.ts';
import { mandateOf, originAt } from './powers.ts';
import { caseOf, openIds } from './quorum-case.ts';
import { isQuestion } from './reading/implied-acts.ts';
import {
  alternativeFieldOf,
  alternativesOf,
  type Company,
  documentOf,
  type Instrument,
  type Issue,
  isExplicit,
  type MandateRule,
  type Path,
  type Representative,
  type Signers,
} from './schema.ts';
import { bindTemplate } from './templates.ts';
import { intersection, isEmpty, type Span, spanOf } from './terms.ts';

type Refuse = (isWrong: unknown, path: Path, message: string) => void;

const within =
  (refuse: Refuse, ...base: Path): Refuse =>
  (isWrong, path, message) => {
    if (isWrong) refuse(true, [...base, ...path], message);
  };

/**
 * Returns the internal inconsistencies of a company record, or else the violations that the quorum engine
 * would report for it.
 */
export const companyIssues = (company: Company): Issue[] => {
  const issues: Issue[] = [];
  const refuse: Refuse = (isWrong, path, message) => {
    if (isWrong) issues.push({ path, message });
  };
  const mandatory = mandatoryPeople(company);
  for (const [index, entry] of (company.people ?? []).entries())
    checkRepresentative(company, entry, mandatory, within(refuse, 'people', index));
  for (const [index, rule] of (company.rules ?? []).entries())
    checkRule(company, rule, within(refuse, 'rules', index));
  for (const [index, approval] of (company.approvals ?? []).entries())
    checkTerm(approval, within(refuse, 'approvals', index));
  checkInstruments(company, refuse);
  return issues.length > 0 ? issues : compiledIssues(company);
};

const checkTerm = ({ from, until }: Pick<Representative, 'from' | 'until'>, refuse: Refuse): void =>
  refuse(from && until && until < from, ['until'], 'expected a day on or after "from"');

const checkReplacements = (company: Company, instrument: Instrument, refuse: Refuse): void => {
  const { replaces = [], replacesRules = [] } = instrument;
  if (replaces.length + replacesRules.length === 0) return;

  const start = startOf(instrument);
  refuse(!start, ['issued'], 'expected "issued" or "from": what is replaced ends the day before');
  const isNotOlder = (id: string | undefined): boolean => {
    const [other] = chainOf(company, id);
    return Boolean(other && start && (startOf(other) ?? '') >= start);
  };
  const unknown = (list: string): string =>
    `expected the id of one of the company's "${list}"; keep the replaced one in that list`;

  for (const [index, id] of replaces.entries()) {
    const path = ['replaces', index];
    const isAbove = chainOf(company, instrument.delegatedFrom).some((other) => other.id === id);
    refuse(chainOf(company, id).length === 0, path, unknown('instruments'));
    refuse(isNotOlder(id), path, 'expected an instrument that starts before this one');
    refuse(isAbove, path, 'an instrument cannot replace one that it is delegated from');
  }

  for (const [index, id] of replacesRules.entries()) {
    const path = ['replacesRules', index];
    const rule = company.rules?.find((other) => other.id === id);
    refuse(!rule, path, unknown('rules'));
    refuse(
      isNotOlder(rule?.instrument),
      path,
      'expected a rule of an instrument that starts before this one',
    );
  }
};

const fieldsOfKind = [
  ['grantorsConfirmed', 'procuracao'],
  ['adJudicia', 'procuracao'],
  ['withoutReserve', 'substabelecimento'],
] as const;

const checkInstruments = (company: Company, refuse: Refuse): void => {
  const { instruments = [] } = company;
  const isUnknown = (id: string | undefined): boolean =>
    id !== undefined && !instruments.some((one) => one.id === id);
  const unknown = 'expected the id of one of the company\'s "instruments"';
  for (const [index, instrument] of instruments.entries()) {
    const { id, delegatedFrom } = instrument;
    const refuseIt = within(refuse, 'instruments', index);
    checkTerm(instrument, refuseIt);
    checkReplacements(company, instrument, refuseIt);
    for (const field of ['powers', 'upTo', 'grantedBy', 'formerHolders'] as const)
      refuseIt(
        instrument[field] && !isPowerOfAttorney(instrument),
        [field],
        'allowed only in a procuracao or substabelecimento',
      );
    for (const [field, kind] of fieldsOfKind)
      refuseIt(instrument[field] && instrument.kind !== kind, [field], `allowed only in a ${kind}`);
    refuseIt(
      instrument.maxAttorneyMonths && isPowerOfAttorney(instrument),
      ['maxAttorneyMonths'],
      'allowed only in by-laws, not in a procuracao or substabelecimento',
    );
    refuseIt(
      instrument.withoutReserve &&
        company.people?.some((entry) => entry.instrument === id && !entry.delegatedBy),
      ['withoutReserve'],
      'expected "delegatedBy" in each of its holders, to say whose grant moves',
    );
    refuseIt(instruments.findIndex((one) => one.id === id) < index, ['id'], 'another instrument has this id');
    refuseIt(isUnknown(delegatedFrom), ['delegatedFrom'], unknown);
    refuseIt(
      chainOf(company, delegatedFrom).includes(instrument),
      ['delegatedFrom'],
      'an instrument cannot be delegated from itself, directly or through others',
    );
  }
  for (const list of ['people', 'rules', 'approvals'] as const)
    for (const [index, { instrument }] of (company[list] ?? []).entries())
      refuse(isUnknown(instrument), [list, index, 'instrument'], unknown);
};

const checkRepresentative = (
  company: Company,
  entry: Representative,
  mandatory: ReadonlySet<string>,
  refuse: Refuse,
): void => {
  const { cpf, cnpj, until, afterTerm, afterTermUntil, delegatedBy } = entry;
  refuse((cpf === undefined) === (cnpj === undefined), [], 'expected either "cpf" or "cnpj"');
  refuse(cnpj === company.cnpj, ['cnpj'], 'a company cannot represent itself');
  checkTerm(entry, refuse);
  refuse(afterTerm && !until, ['afterTerm'], 'allowed only with "until"');
  refuse(
    afterTermUntil && !(afterTerm && until && afterTermUntil > until),
    ['afterTermUntil'],
    'expected a day after "until", together with "afterTerm"',
  );
  const own = (company.people ?? []).filter((other) => documentOf(other) === documentOf(entry));
  const earlier = own.slice(0, own.indexOf(entry));
  refuse(
    earlier.some(({ name }) => roleId(name) !== roleId(entry.name)),
    ['name'],
    'this CPF or CNPJ is listed above under a different name',
  );
  refuse(
    earlier.some(
      (other) =>
        isSameGrant(other, entry) &&
        !mayOverlap(company, other, entry) &&
        overlap(grantDaysOf(company, other), grantDaysOf(company, entry)),
    ),
    [],
    'this person is listed above in the same role, with a term that overlaps',
  );
  if (delegatedBy) {
    const { length } = sourceRoles(company, entry);
    refuse(length === 0, ['delegatedBy'], 'expected a person and a role from this list of people');
    refuse(length > 1, ['delegatedBy'], 'the delegator has several roles: add "role"');
  }
  // The quorum engine ignores a mandatory signer's group memberships, so restrictions on a membership would
  // have no effect.
  const isRestricted = () =>
    entry.from ||
    until ||
    reservationsOf(entry).length > 0 ||
    own.some((other) => statedStartOf(company, other) !== statedStartOf(company, entry));
  refuse(
    mandatory.has(documentOf(entry)) &&
      (delegatedBy || afterTerm === 'unconfirmed' || (own.length > 1 && isRestricted())),
    [],
    'a person in "mandatory" cannot be a sub-delegate, have an unconfirmed term, or have terms or limits in one of several entries; give the person a role of their own and require that role',
  );
};

const checkRule = (company: Company, rule: MandateRule, refuse: Refuse): void => {
  const { id, power, signers, template, forbid, review, above, upTo } = rule;
  checkTerm(rule, refuse);
  refuse(id && company.rules?.find((other) => other.id === id) !== rule, ['id'], 'another rule has this id');
  refuse(above && upTo && centsOf(above) >= centsOf(upTo), ['upTo'], 'expected more than "above"');
  refuse(rule.exceptPowers && power !== '*', ['exceptPowers'], 'allowed only with power "*"');
  refuse(
    rule.unless && !forbid && !isExplicit(rule),
    ['unless'],
    'allowed only with "forbid: true" or "require"',
  );
  refuse(
    rule.binds && (!forbid || rule.for || !citesPowerOfAttorney(company, rule)),
    ['binds'],
    'allowed only with "forbid: true" in a procuracao or substabelecimento, and without "for"',
  );
  refuse(
    rule.binds === 'holders' && review,
    ['binds'],
    'a restriction in words on the holders belongs in their "reservations"',
  );
  refuse(
    rule.holdersOnly && (!(signers ?? rule.require) || rule.for || !citesPowerOfAttorney(company, rule)),
    ['holdersOnly'],
    'allowed only with "signers" or "require" in a procuracao or substabelecimento, and without "for"',
  );
  refuse(rule.needs && !signers && !isExplicit(rule), ['needs'], 'allowed only with "signers" or "allow"');
  refuse(
    rule.prevails !== undefined && !signers && !template && !isExplicit(rule),
    ['prevails'],
    'allowed only with "signers" or "template"',
  );
  refuse(rule.with && !template, ['with'], 'allowed only with "template"');
  refuse(
    rule.addsSigners && (!review || forbid),
    ['addsSigners'],
    'allowed only with "review: true" and without "forbid"',
  );
  refuse(review && !rule.text, ['text'], 'expected the clause that the reviewer must read');
  refuse(
    [rule.allow, rule.require, signers, template, forbid || review].filter(Boolean).length !== 1,
    [],
    'expected exactly one of "allow", "require", "signers", "template", and "forbid: true" or "review: true"',
  );
  refuse(
    rule.for && !company.people?.some(({ cnpj }) => cnpj === rule.for),
    ['for'],
    'expected a CNPJ from this list of people',
  );
  for (const [index, one] of alternativesOf(rule).entries())
    checkSigners(company, rule, one, within(refuse, alternativeFieldOf(rule), index));
  checkExplicitRule(company, rule, refuse);
  if (!template) return;
  refuse(above ?? upTo, [], 'a template sets its own amounts: use "with" instead of "above" and "upTo"');
  refuse(
    template === 'isoladamente-exceto' && (power !== '*' || rule.exceptPowers),
    ['power'],
    'this template needs power "*" without exceptPowers',
  );
  for (const { path, message } of bindTemplate(company, rule).issues) refuse(true, path, message);
};

/** Checks the fields that go with `allow` and `require`. */
const checkExplicitRule = (company: Company, rule: MandateRule, refuse: Refuse): void => {
  const { allow, require, delegable } = rule;
  refuse(delegable && !isExplicit(rule), ['delegable'], 'allowed only with "allow" or "require"');
  if (!isExplicit(rule)) return;

  const isInGrant = citesPowerOfAttorney(company, rule);
  refuse(
    allow && isInGrant,
    ['allow'],
    'only the by-laws allow: list the acts in the procuração\'s "powers", and write "require" if its holders must sign jointly',
  );
  refuse(
    delegable && isInGrant,
    ['delegable'],
    'not allowed in a procuração: put it on the rule of the by-laws that its grantors meet',
  );
  refuse(
    delegable && rule.for,
    ['delegable'],
    'not allowed with "for": enter that company\'s rules and procurações in its own record',
  );
  refuse(
    rule.prevails !== undefined,
    ['prevails'],
    'remove it: an "allow" only adds signers, and a "require" binds whoever signs',
  );
  refuse(
    allow && rule.unless,
    ['unless'],
    'an "allow" cannot be lifted: write "needs" for its condition, or a separate rule with "forbid: true" and "unless"',
  );
  refuse(
    require && rule.needs,
    ['needs'],
    'not allowed on a whole "require": put it in one alternative, or write a separate rule with "forbid: true" and "unless"',
  );

  const spanOfRule = (one: MandateRule): Span => spanOf(validityOf(termOf(company, one)));
  const beside = (company.rules ?? []).findIndex(
    (other) =>
      (other.signers ?? other.template) && !isEmpty(intersection(spanOfRule(rule), spanOfRule(other))),
  );
  refuse(
    allow && beside >= 0,
    ['allow'],
    `cannot be in force beside "signers" or "template" (rules[${beside}]): end those rules, or rewrite the record with \`lastro mandates convert\``,
  );
};

const checkSigners = (
  { people = [] }: Company,
  rule: MandateRule,
  { roles = {}, mandatory = [], notTogether = [] }: Signers,
  refuse: Refuse,
): void => {
  const named = Object.keys(roles).map(roleId);
  refuse(named.length + mandatory.length === 0, [], 'expected at least one role or mandatory person');
  refuse(new Set(named).size < named.length, [], 'expected each role once');
  const isListed = (document: string): boolean => people.some((entry) => documentOf(entry) === document);
  for (const [index, document] of mandatory.entries())
    refuse(!isListed(document), ['mandatory', index], 'expected a person from this list of people');
  for (const [index, pair] of notTogether.entries())
    refuse(
      !pair.every(isListed) || pair[0] === pair[1],
      ['notTogether', index],
      'expected two different people from this list of people',
    );

  const lacksWeight = (entry: Representative, role: string): boolean => {
    if (entry.weight !== undefined) return false;
    if (roleId(entry.role) === roleId(role)) return true;

    const isListedInRole = people.some((other) => isSameGrant(other, { ...entry, role }));
    return isExplicit(rule) && isCompoundOf(entry.role, role) && !isListedInRole;
  };
  for (const [role, count] of Object.entries(roles))
    refuse(
      typeof count === 'object' && people.some((entry) => lacksWeight(entry, role)),
      [],
      `expected a weight for everyone with the role "${role}"`,
    );
};

const compiledIssues = (company: Company): Issue[] => {
  const mandate = mandateOf({ content: company, version: 1 });
  const parsed = parseInput(caseOf(mandate, '2000-01-01T00:00:00Z', openIds()));
  const refused = (parsed.ok ? [] : parsed.violations).map(
    ({ pointer, message }): Issue => ({ path: originAt(mandate, pointer), message }),
  );
  const facts = mandate.facts.map(({ id }) => id).filter((id) => !isQuestion(id));
  // Skip this check for a company without rules: its approvals may be meant for the rules of a partner
  // system.
  const unused = (company.rules?.length ? (company.approvals ?? []) : []).flatMap(
    ({ fact }, index): Issue[] =>
      facts.includes(fact)
        ? []
        : [
            {
              path: ['approvals', index, 'fact'],
              message: `expected a fact that a rule depends on (${facts.join(', ') || 'there is none'})`,
            },
          ],
  );
  return [...refused, ...unused];
};
