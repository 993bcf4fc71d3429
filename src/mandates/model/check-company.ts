import { checkInput } from '../../quorum/quorum.ts';
import { isCompoundOf, isPartner, roleId } from '../../shared/wording/roles.ts';
import { type ViolationDetail, violation } from '../../shared/wording/violations/violations.ts';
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
import { mandateAsWritten, originAt } from './powers.ts';
import { caseOf, openIds } from './quorum-case.ts';
import { isQuestion } from './reading/implied-acts.ts';
import {
  alternativeFieldOf,
  alternativesOf,
  type Company,
  documentOf,
  type Instrument,
  isExplicit,
  type MandateRule,
  type Path,
  type RecordViolation,
  type Representative,
  type Signers,
} from './schema.ts';
import { bindTemplate } from './templates.ts';
import { intersection, isEmpty, type Span, spanOf } from './terms.ts';

type Refuse = (isWrong: unknown, path: Path, detail: ViolationDetail) => void;

const within =
  (refuse: Refuse, ...base: Path): Refuse =>
  (isWrong, path, detail) => {
    if (isWrong) refuse(true, [...base, ...path], detail);
  };

/**
 * Returns the internal inconsistencies of a company record, or else the violations that the quorum engine
 * would report for it.
 */
export const companyIssues = (company: Company): RecordViolation[] => {
  const issues: RecordViolation[] = [];
  const refuse: Refuse = (isWrong, path, detail) => {
    if (isWrong) issues.push({ path, ...detail });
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
  refuse(from && until && until < from, ['until'], {
    code: 'end_before_start',
    message: 'expected a day on or after "from"',
  });

const checkReplacements = (company: Company, instrument: Instrument, refuse: Refuse): void => {
  const { replaces = [], replacesRules = [] } = instrument;
  if (replaces.length + replacesRules.length === 0) return;

  const start = startOf(instrument);
  refuse(!start, ['issued'], violation('instrument_start_required'));
  const isNotOlder = (id: string | undefined): boolean => {
    const [other] = chainOf(company, id);
    return Boolean(other && start && (startOf(other) ?? '') >= start);
  };
  const unknown = (list: string) => violation('replaced_unknown', { list });

  for (const [index, id] of replaces.entries()) {
    const path = ['replaces', index];
    const isAbove = chainOf(company, instrument.delegatedFrom).some((other) => other.id === id);
    refuse(chainOf(company, id).length === 0, path, unknown('instruments'));
    refuse(isNotOlder(id), path, violation('replaced_not_older'));
    refuse(isAbove, path, violation('replaces_source'));
  }

  for (const [index, id] of replacesRules.entries()) {
    const path = ['replacesRules', index];
    const rule = company.rules?.find((other) => other.id === id);
    refuse(!rule, path, unknown('rules'));
    refuse(isNotOlder(rule?.instrument), path, {
      code: 'replaced_not_older',
      message: 'expected a rule of an instrument that starts before this one',
    });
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
  const unknown = violation('instrument_unknown');
  for (const [index, instrument] of instruments.entries()) {
    const { id, delegatedFrom } = instrument;
    const refuseIt = within(refuse, 'instruments', index);
    checkTerm(instrument, refuseIt);
    checkReplacements(company, instrument, refuseIt);
    for (const field of ['powers', 'upTo', 'grantedBy', 'formerHolders'] as const)
      refuseIt(instrument[field] && !isPowerOfAttorney(instrument), [field], violation('only_in_grant'));
    for (const [field, kind] of fieldsOfKind)
      refuseIt(instrument[field] && instrument.kind !== kind, [field], violation('only_in_kind', { kind }));
    for (const field of ['maxAttorneyMonths', 'capital'] as const)
      refuseIt(instrument[field] && isPowerOfAttorney(instrument), [field], violation('only_in_bylaws'));
    refuseIt(instrument.capital && !startOf(instrument), ['issued'], violation('capital_start_required'));
    refuseIt(
      instrument.withoutReserve &&
        company.people?.some((entry) => entry.instrument === id && !entry.delegatedBy),
      ['withoutReserve'],
      violation('delegator_required'),
    );
    refuseIt(
      instruments.findIndex((one) => one.id === id) < index,
      ['id'],
      violation('instrument_id_repeated'),
    );
    refuseIt(isUnknown(delegatedFrom), ['delegatedFrom'], unknown);
    refuseIt(
      chainOf(company, delegatedFrom).includes(instrument),
      ['delegatedFrom'],
      violation('delegation_cycle'),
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
  refuse((cpf === undefined) === (cnpj === undefined), [], violation('cpf_or_cnpj_required'));
  refuse(cnpj === company.cnpj, ['cnpj'], violation('represents_itself'));
  refuse(entry.onlyConsents && !(cnpj && isPartner(entry)), ['onlyConsents'], violation('only_for_holding'));
  checkTerm(entry, refuse);
  refuse(afterTerm && !until, ['afterTerm'], violation('term_end_required'));
  refuse(
    afterTermUntil && !(afterTerm && until && afterTermUntil > until),
    ['afterTermUntil'],
    violation('extension_before_term_end'),
  );
  const own = (company.people ?? []).filter((other) => documentOf(other) === documentOf(entry));
  const earlier = own.slice(0, own.indexOf(entry));
  refuse(
    earlier.some(({ name }) => roleId(name) !== roleId(entry.name)),
    ['name'],
    violation('name_differs'),
  );
  refuse(
    earlier.some(
      (other) =>
        isSameGrant(other, entry) &&
        !mayOverlap(company, other, entry) &&
        overlap(grantDaysOf(company, other), grantDaysOf(company, entry)),
    ),
    [],
    violation('terms_overlap'),
  );
  if (delegatedBy) {
    const { length } = sourceRoles(company, entry);
    refuse(length === 0, ['delegatedBy'], violation('person_not_listed'));
    refuse(length > 1, ['delegatedBy'], violation('delegator_role_required'));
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
    violation('mandatory_person_restricted'),
  );
};

const checkRule = (company: Company, rule: MandateRule, refuse: Refuse): void => {
  const { id, power, signers, template, forbid, review, above, upTo } = rule;
  checkTerm(rule, refuse);
  refuse(
    id && company.rules?.find((other) => other.id === id) !== rule,
    ['id'],
    violation('rule_id_repeated'),
  );
  refuse(above && upTo && centsOf(above) >= centsOf(upTo), ['upTo'], violation('amount_range'));
  refuse(rule.exceptPowers && power !== '*', ['exceptPowers'], violation('exceptions_need_all_powers'));
  refuse(
    rule.unless && !forbid && !isExplicit(rule),
    ['unless'],
    violation('only_with', { fields: ['forbid: true', 'require'] }),
  );
  refuse(
    rule.binds && (!forbid || rule.for || !citesPowerOfAttorney(company, rule)),
    ['binds'],
    violation('only_in_grant_rule'),
  );
  refuse(rule.binds === 'holders' && review, ['binds'], violation('restriction_is_reservation'));
  refuse(
    rule.holdersOnly && (!(signers ?? rule.require) || rule.for || !citesPowerOfAttorney(company, rule)),
    ['holdersOnly'],
    {
      code: 'only_in_grant_rule',
      message:
        'allowed only with "signers" or "require" in a procuracao or substabelecimento, and without "for"',
    },
  );
  refuse(
    rule.needs && !signers && !isExplicit(rule),
    ['needs'],
    violation('only_with', { fields: ['signers', 'allow'] }),
  );
  refuse(
    rule.prevails !== undefined && !signers && !template && !isExplicit(rule),
    ['prevails'],
    violation('only_with', { fields: ['signers', 'template'] }),
  );
  refuse(rule.with && !template, ['with'], violation('only_with', { fields: ['template'] }));
  refuse(rule.addsSigners && (!review || forbid), ['addsSigners'], violation('only_in_review_rule'));
  refuse(review && !rule.text, ['text'], violation('clause_text_required'));
  refuse(
    [rule.allow, rule.require, signers, template, forbid || review].filter(Boolean).length !== 1,
    [],
    violation('rule_kind_required'),
  );
  refuse(
    rule.for && !company.people?.some(({ cnpj }) => cnpj === rule.for),
    ['for'],
    violation('company_not_listed'),
  );
  for (const [index, one] of alternativesOf(rule).entries())
    checkSigners(company, rule, one, within(refuse, alternativeFieldOf(rule), index));
  checkExplicitRule(company, rule, refuse);
  if (!template) return;
  refuse(above ?? upTo, [], violation('template_amounts'));
  refuse(
    template === 'isoladamente-exceto' && (power !== '*' || rule.exceptPowers),
    ['power'],
    violation('template_needs_all_powers'),
  );
  for (const { path, ...detail } of bindTemplate(company, rule).issues) refuse(true, path, detail);
};

/** Checks the fields that go with `allow` and `require`. */
const checkExplicitRule = (company: Company, rule: MandateRule, refuse: Refuse): void => {
  const { allow, require, delegable } = rule;
  refuse(
    delegable && !isExplicit(rule),
    ['delegable'],
    violation('only_with', { fields: ['allow', 'require'] }),
  );
  if (!isExplicit(rule)) return;

  const isInGrant = citesPowerOfAttorney(company, rule);
  refuse(allow && isInGrant, ['allow'], violation('allow_in_grant'));
  refuse(delegable && isInGrant, ['delegable'], violation('delegable_in_grant'));
  refuse(delegable && rule.for, ['delegable'], violation('delegable_for_company'));
  refuse(rule.prevails !== undefined, ['prevails'], violation('prevails_not_allowed'));
  refuse(allow && rule.unless, ['unless'], violation('allow_with_unless'));
  refuse(require && rule.needs, ['needs'], violation('require_with_needs'));

  const spanOfRule = (one: MandateRule): Span => spanOf(validityOf(termOf(company, one)));
  const beside = (company.rules ?? []).findIndex(
    (other) =>
      (other.signers ?? other.template) && !isEmpty(intersection(spanOfRule(rule), spanOfRule(other))),
  );
  refuse(allow && beside >= 0, ['allow'], violation('mixed_spellings', { rule: beside }));
};

const checkSigners = (
  { people = [] }: Company,
  rule: MandateRule,
  { roles = {}, mandatory = [], notTogether = [] }: Signers,
  refuse: Refuse,
): void => {
  const named = Object.keys(roles).map(roleId);
  refuse(named.length + mandatory.length === 0, [], violation('signers_required'));
  refuse(new Set(named).size < named.length, [], violation('role_repeated'));
  const isListed = (document: string): boolean => people.some((entry) => documentOf(entry) === document);
  for (const [index, document] of mandatory.entries())
    refuse(!isListed(document), ['mandatory', index], {
      code: 'person_not_listed',
      message: 'expected a person from this list of people',
    });
  for (const [index, pair] of notTogether.entries())
    refuse(!pair.every(isListed) || pair[0] === pair[1], ['notTogether', index], violation('pair_of_people'));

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
      violation('weight_required', { role }),
    );
};

const compiledIssues = (company: Company): RecordViolation[] => {
  const mandate = mandateAsWritten({ content: company, version: 1 });
  const refused = checkInput(caseOf(mandate, '2000-01-01T00:00:00Z', openIds())).map(
    ({ pointer, ...detail }): RecordViolation => ({ path: originAt(mandate, pointer), ...detail }),
  );
  const facts = mandate.facts.map(({ id }) => id).filter((id) => !isQuestion(id));
  // Skip this check for a company without rules: its approvals may be meant for the rules of a partner
  // system.
  const unused = (company.rules?.length ? (company.approvals ?? []) : []).flatMap(
    ({ fact }, index): RecordViolation[] =>
      facts.includes(fact)
        ? []
        : [
            {
              path: ['approvals', index, 'fact'],
              ...violation('approval_unused', { facts }),
            },
          ],
  );
  return [...refused, ...unused];
};
