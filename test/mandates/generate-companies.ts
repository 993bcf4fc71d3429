/** Generates seeded random company records, with their representatives, signing rules and approvals. */
import { type Dice, people, powers } from './dice.ts';
import { withInstruments } from './generate-instruments.ts';
import { attorneyTemplate, factsIn, plain, templates } from './model-rules.ts';
import { effectiveDates } from './model-terms.ts';
import {
  type Alternative,
  type Approval,
  type Company,
  type Count,
  type Grant,
  isCompany,
  type Rule,
  type World,
} from './story.ts';

/**
 * For each company, the person whom its rules may list as a `mandatory` signer. That person has no other
 * entry in the company's record.
 */
const chairs: Record<string, string> = { P: 'K', Q: 'L', R: 'M', S: 'N' };

const amountOf = ({ pick }: Dice): number => pick(100, 100, 200, 300);
const scopeOf = ({ maybe, pick }: Dice) => ({
  ...maybe(0.07, { channels: [pick('bankline', 'mobile')] }),
  ...maybe(0.05, { products: ['giro'] }),
});
const datesOf = ({ odds, pick }: Dice, chance: number): { from?: number; until?: number } =>
  odds(chance)
    ? pick(
        { until: -1 },
        { until: 0 },
        { from: 0 },
        { from: 1 },
        { from: -90, until: 90 },
        { until: -500 },
        { from: -60 },
      )
    : {};

export const limitsOf = (dice: Dice) => [
  {
    per: dice.pick('act', 'day', 'week', 'month', 'quarter', 'half_year', 'year'),
    upTo: dice.pick(150, 200, 200, 300),
    ...dice.maybe(0.15, { powers: [dice.pick(...powers)] }),
    ...scopeOf(dice),
  },
];

const grantOf = (dice: Dice, who: string, role: string): Grant => {
  const { maybe, pick, often } = dice;
  const dates = datesOf(dice, 0.18);
  if (role === 'socio' && often('capital', 0.3)) Object.assign(dates, { from: -90, until: -1 });
  const afterTerm = {
    afterTerm: pick('stays', 'unconfirmed'),
    ...maybe(0.4, { afterTermUntil: pick(-1, 0, 30) }),
  };
  const spellings = { diretor: ['diretora', 'Diretora', 'diretores', 'DIRETOR'], socio: ['Sócio', 'sócia'] }[
    role
  ];
  return {
    key: dice.key(),
    who,
    role: spellings && often('spelling', 0.4) ? pick(...spellings) : role,
    ...dates,
    ...(role === 'socio' ? { weight: pick(10, 20, 30, 50) } : {}),
    ...((dates.until ?? 0) < 0 ? maybe(0.4, afterTerm) : {}),
    ...maybe(0.12, { upTo: amountOf(dice) }),
    ...maybe(0.04, { suspended: dice.odds(0.5) ? true : [pick(...powers)] }),
    ...maybe(0.03, { reservations: ['Somente com anuência da matriz'] }),
    ...(isCompany(who) ? {} : maybe(0.03, { access: false })),
    ...(!isCompany(who) && often('limits', 0.75) ? { limits: limitsOf(dice) } : {}),
  };
};

const rosterOf = (dice: Dice, company: string, holdings: string[]): Grant[] => {
  const { pick, odds, often } = dice;
  const roles = ['diretor', 'diretor', 'procurador', pick('diretor', 'presidente'), 'socio', 'socio'];
  if (often('capital', 1)) roles.push('socio', 'socio');
  const first = pick(0, 1, 2, 3, 4, 5);
  const grants = roles.map((role, n) =>
    grantOf(dice, odds(0.8) ? (people[(first + n) % 6] ?? '') : pick(...people), role),
  );
  if (often('seats', 0.9)) grants.push(grantOf(dice, chairs[company] ?? '', 'diretor'));
  for (const holding of holdings)
    grants.push(grantOf(dice, holding, dice.odds(0.75) ? 'controladora' : pick('diretor', 'socio')));
  const attorney = grants[2];
  if (attorney && often('delegation', 0.95)) {
    if (odds(0.5)) Object.assign(attorney, pick({ upTo: 50 }, { upTo: 100 }, { limits: limitsOf(dice) }));
    if (odds(0.35)) {
      Object.assign(attorney, { from: -200, until: -30 });
      grants.push({ key: dice.key(), who: attorney.who, role: 'procurador', from: -20 });
    }
    const delegate = (who: string, source: Grant): Grant => ({
      ...grantOf(dice, who, pick('procurador', 'substabelecido', 'substabelecido', 'substabelecido')),
      ...dice.maybe(0.7, { from: pick(-100, -10) }),
      delegatedBy: { cpf: source.who, role: source.role },
    });
    const second = delegate('G', attorney);
    grants.push(second, ...(odds(0.25) ? [delegate('H', second)] : []));
  }
  return grants;
};

const alternativeOf = (dice: Dice, roster: Grant[]): Alternative => {
  const { pick, maybe, often } = dice;
  const has = (role: string) => roster.some((one) => one.role === role);
  const chair = roster.find(({ who }) => Object.values(chairs).includes(who))?.who;
  if (has('controladora') && dice.odds(0.85))
    return { roles: { controladora: 1, ...maybe(0.3, { diretor: 1 }) } };
  if (has('substabelecido') && dice.odds(0.9)) return { roles: { substabelecido: 1 } };
  if (often('capital', 0.9))
    return {
      roles: { socio: { weight: pick<Count>('majority', 'majority', 'majority', 'majority', 'all', 40) } },
    };
  if (often('spelling', 0.8))
    return { roles: { diretor: pick('all', 'majority'), ...maybe(0.15, { diretora: 1 }) } };
  if (often('delegation', 0.6) || often('limits', 0.4)) return { roles: { procurador: 1 } };
  return {
    roles: pick<Alternative['roles']>(
      { diretor: 1 },
      { diretor: 1 },
      { diretor: 2 },
      { diretor: 2 },
      { procurador: 1 },
      { diretor: 1, procurador: 1 },
      { socio: 1, diretor: 1 },
      { diretor: 'majority' },
    ),
    ...(chair ? maybe(0.5, { mandatory: [chair], ...maybe(0.5, { mandatoryCounts: true }) }) : {}),
    ...(often('seats', 0.3) ? { notTogether: [[roster[0]?.who ?? '', pick(...roster).who]] } : {}),
    ...(often('seats', 0.3) ? { excludesRequester: true } : {}),
    ...(often('seats', 0.2) ? { counting: 'cumulative' } : {}),
    ...(often('needs', 0.12) ? { needs: [pick('conselho', 'assembleia')] } : {}),
  };
};

const templateOf = (dice: Dice): Partial<Rule> => {
  const isForAttorneys = dice.often('limits', 0.5) || dice.often('delegation', 0.9);
  const template = isForAttorneys ? attorneyTemplate : dice.pick(...Object.keys(templates));
  if (template.includes('limite')) return { template, with: { limite: amountOf(dice) } };
  if (template === attorneyTemplate) return { template, with: { porAto: amountOf(dice), porMes: 300 } };
  if (template === 'em-conjunto') return { template, with: { quantos: dice.pick(2, 3) } };
  return {
    template,
    ...(template === 'isoladamente-exceto' ? { with: { excecoes: [dice.pick(...powers)] } } : {}),
  };
};

export const ruleOf = (dice: Dice, roster: Grant[], isFirst = false): Rule => {
  const { pick, maybe, odds, often } = dice;
  const key = dice.key();
  if (often('templates', 0.9) || often('delegation', 0.15) || odds(0.08))
    return { key, power: '*', ...templateOf(dice) };
  const signers = () => [alternativeOf(dice, roster), ...(odds(0.3) ? [alternativeOf(dice, roster)] : [])];
  if (isFirst) return { key, power: '*', signers: signers(), ...maybe(0.15, { upTo: 300 }) };
  const holding = roster.find(({ who }) => isCompany(who))?.who;
  const rule: Rule = {
    key,
    ...(odds(0.15) || often('guarantors')
      ? { power: [pick(...powers)] }
      : { power: '*', ...maybe(0.15, { exceptPowers: [pick(...powers)] }) }),
    ...(odds(0.18) ? pick({ upTo: amountOf(dice) }, { above: 100 }) : {}),
    ...datesOf(dice, 0.1),
    ...scopeOf(dice),
    ...(holding ? maybe(0.4, { for: holding }) : {}),
  };
  if (often('clauses', 0.6))
    return {
      ...rule,
      review: true,
      ...pick({}, {}, {}, { addsSigners: true }, { addsSigners: true }, { forbid: true }),
    };
  if (often('clauses', 0.7) || often('guarantors', 0.3) || often('holdings', 0.3))
    return { ...rule, forbid: true, ...maybe(0.7, { unless: ['conselho'] }) };
  if (!rule.for && often('needs', 0.7))
    return {
      ...rule,
      signers: [
        {
          roles: pick<Alternative['roles']>(
            { diretor: 2 },
            { diretor: 'all' },
            { diretor: 1, procurador: 1 },
          ),
        },
      ],
      needs: ['conselho'],
    };
  if (rule.for)
    return { ...rule, signers: [{ roles: { procurador: 1 } }], ...maybe(0.2, { needs: ['conselho'] }) };
  return {
    ...rule,
    signers: signers(),
    ...(often('needs', 0.9) ? { needs: [pick('conselho', 'conselho', 'assembleia')] } : {}),
  };
};

export const approvalOf = (dice: Dice, rules: Rule[]): Approval => ({
  key: dice.key(),
  fact: dice.pick(...factsIn(rules)),
  ...dice.maybe(0.45, { holds: false }),
  ...dice.maybe(0.25, { upTo: amountOf(dice) }),
  ...dice.maybe(0.15, { powers: [dice.pick(...powers)] }),
  ...dice.maybe(0.15, { contract: 'CCB-1' }),
  ...datesOf(dice, 0.25),
});

/**
 * Whether `lastro mandates apply` accepts a company's record, and the documentation fully specifies how
 * orders are decided with it.
 */
export const isSound = (record: Company): boolean => {
  const { people: grants, rules, approvals, instruments } = record;
  const has = (who: string) => grants.some((one) => one.who === who);
  const stem = ({ role }: Grant) => plain(role).slice(0, 4);
  const isBefore = (a: Grant, b: Grant) => {
    const { until, revokedAt } = effectiveDates(record, a);
    const next = effectiveDates(record, b);
    return until < next.from || (Math.floor(revokedAt) <= next.from && revokedAt <= next.revokedAt);
  };
  const overlap = (a: Grant, b: Grant) =>
    a !== b && a.who === b.who && stem(a) === stem(b) && !isBefore(a, b) && !isBefore(b, a);
  const isSoundGrant = (one: Grant) =>
    !grants.some((other) => overlap(one, other)) &&
    (!one.afterTerm || (one.until ?? Infinity) < (one.afterTermUntil ?? 1000)) &&
    (!one.delegatedBy ||
      grants.some(({ who, role }) => who === one.delegatedBy?.cpf && role === one.delegatedBy.role));
  const isSoundAlternative = ({ mandatory = [], notTogether = [], counting }: Alternative) =>
    mandatory.every((who) => grants.filter((one) => one.who === who).length === 1) &&
    !grants.some(({ who, afterTerm }) => mandatory.includes(who) && afterTerm === 'unconfirmed') &&
    notTogether.every((pair) => pair[0] !== pair[1] && pair.every((who) => has(who) && !isCompany(who))) &&
    !(counting && grants.some(({ who }) => isCompany(who)));
  const isSoundRule = (rule: Rule) =>
    (!rule.for || has(rule.for)) &&
    (rule.signers ?? []).every(isSoundAlternative) &&
    (rule.template !== 'socia-pessoa-juridica' ||
      (grants.some(({ role }) => role === 'controladora') &&
        !grants.some(({ who, role }) => isCompany(who) && role !== 'controladora')));
  return (
    [...grants, ...rules, ...approvals, ...instruments].every(
      ({ from = -Infinity, until = Infinity }) => from <= until,
    ) &&
    grants.every(isSoundGrant) &&
    rules.every(isSoundRule) &&
    approvals.every(({ fact }) => factsIn(rules).includes(fact))
  );
};

const companyOf = (dice: Dice, company: string, holdings: string[]): Company => {
  const roster = rosterOf(dice, company, holdings);
  const rules = [
    ruleOf(dice, roster, true),
    ...[0.9, 0.45].filter(dice.odds).map(() => ruleOf(dice, roster)),
  ];
  // Sometimes a company's own rules say who signs on behalf of its holding company. The holding company's
  // prohibitions still apply.
  for (const holding of holdings)
    if (dice.often('holdings', 0.4))
      rules.push({ key: dice.key(), power: '*', for: holding, signers: [{ roles: { procurador: 1 } }] });
  if (company === 'R' && dice.often('holdings', 0.35))
    rules.push({ key: dice.key(), power: '*', forbid: true, ...dice.maybe(0.5, { unless: ['conselho'] }) });
  const approvals = (factsIn(rules).length > 0 ? [0.7, 0.4] : [])
    .filter(dice.odds)
    .map(() => approvalOf(dice, rules));
  if (rules.some(({ unless }) => unless) && dice.odds(0.4))
    approvals.push({ key: dice.key(), fact: 'conselho' });
  else if (rules.some(({ needs }) => needs?.includes('conselho')) && dice.odds(0.5))
    approvals.push({ key: dice.key(), fact: 'conselho', holds: false });
  const bare = {
    instruments: [],
    people: roster,
    rules,
    approvals,
  };
  const record =
    dice.often('instruments', 0.9) || dice.often('revocations', 0.5) ? withInstruments(dice, bare) : bare;
  return isSound(record) ? record : companyOf(dice, company, holdings);
};

/**
 * Generates a scenario's companies. P and Q are parties to orders. R is a holding company of P or Q, S is a
 * holding company of R, and T has no stored record.
 */
export const worldFor = (dice: Dice): World => {
  const hasHolding = dice.often('holdings', 1) || dice.often('limits', 0.5) || dice.often('templates', 0.2);
  const holdings = hasHolding ? [dice.pick('R', 'R', 'R', 'R', 'R', 'R2', 'T')] : [];
  const above = hasHolding && dice.odds(0.25) ? ['S'] : [];
  return {
    P: companyOf(dice, 'P', holdings),
    ...(dice.often('guarantors', 1) || dice.odds(0.2)
      ? { Q: companyOf(dice, 'Q', dice.odds(0.5) ? holdings : []) }
      : {}),
    ...(hasHolding ? { R: { ...companyOf(dice, 'R', above), ...dice.maybe(0.12, { active: false }) } } : {}),
    ...(above.length > 0 ? { S: companyOf(dice, 'S', []) } : {}),
  };
};
