/**
 * The laws of "Laws" in docs/reference/decision-rules.md, on seeded random companies that mix all features. They
 * restate no rule, so they can catch a wrong one. Each returns how it was broken, if it was.
 */
import { checkEntry } from '../../src/mandates/model/check.ts';
import { withFormerHolders } from '../../src/mandates/model/papers/holders.ts';
import type { Company, Instrument, MandateRule, Representative } from '../../src/mandates/model/schema.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { decideUnhashed } from '../../src/quorum/quorum.ts';
import { newRandom, type Random } from '../quorum/random.ts';
import {
  type Asked,
  attorney,
  company,
  cpfOf,
  director,
  type Order,
  ordersOf,
  paper,
  rule,
} from './records.ts';

const [loan, guarantee] = ['sign_credit_contract', 'sign_guarantee'];
const acts = [loan, 'issue_credit_note', guarantee, 'encumber_real_estate', 'open_account'];
const limit = '100.00';
const revokedAt = '2026-06-01T12:00:00.000Z';

const orders: Order[] = acts.flatMap((power) => [50, 500].map((reais) => ({ power, reais })));

const maybe = <const T extends object>(
  random: Random,
  chance: number,
  fields: T,
): { -readonly [K in keyof T]?: T[K] } => (random.chance(chance) ? fields : {});

const scopeOf = (random: Random): Pick<MandateRule, 'power' | 'above'> =>
  random.pick([
    { power: loan },
    { power: guarantee },
    { power: '*', above: limit },
    { power: loan, above: limit },
  ]);

const banOf = (random: Random, instrument: string): MandateRule => ({
  ...(random.chance(0.3) ? { power: 'grant_power_of_attorney' } : scopeOf(random)),
  instrument,
  forbid: true,
  binds: 'holders',
});

const stricter: Asked[] = [{ diretor: 'all' }, { 'Diretor-Presidente': 1, diretor: 1 }, { sócio: 'all' }];

export const byLawsOf = (random: Random): MandateRule[] => {
  const general = random.pick<Asked[]>([
    [{ diretor: 1 }],
    [{ diretor: 2 }],
    [{ diretor: 2 }, { diretor: 1, procurador: 1 }],
    [{ diretor: 2 }, { procurador: 2 }],
  ]);
  const first = random.pick<MandateRule[]>([
    [rule('*', general)],
    [rule('*', general)],
    [rule('*', general, { upTo: limit }), rule('*', random.pick(stricter), { above: limit })],
    [rule('*', general, { exceptPowers: [guarantee] }), rule(guarantee, random.pick(stricter))],
    [{ power: '*', template: 'acima-do-limite-com-o-presidente', with: { limite: limit } }],
  ]);
  const further: MandateRule[] = [
    { ...scopeOf(random), signers: [random.pick(stricter)], ...maybe(random, 0.7, { prevails: true }) },
    { ...scopeOf(random), signers: general, needs: ['conselho'] },
    { ...scopeOf(random), forbid: true, ...(random.chance(0.6) && { unless: ['conselho'] }) },
    rule('*', { sócio: 1 }, { needs: ['ausência'], prevails: false }),
  ];
  return [...first, ...random.some(further, 0.3)];
};

type Granted = { instrument: Instrument; people: Representative[]; rules: MandateRule[] };

const limitsOf = (random: Random): Partial<Representative> => ({
  ...maybe(random, 0.08, { upTo: limit }),
  ...maybe(random, 0.06, { revokedAt }),
  ...(random.chance(0.06) && { suspended: [random.pick(acts)] }),
  ...(random.chance(0.04) && { reservations: ['Só capital de giro.'] }),
});

const procuracaoOf = (random: Random, id: string, holders: readonly string[]): Granted => {
  const signers = random.pick<Asked>([
    { procurador: 1 },
    { procurador: 1 },
    { procurador: 2 },
    { procurador: 'all' },
    { procurador: 1, diretor: 1 },
  ]);
  const own = rule(random.pick(['*', loan, [loan, guarantee]]), signers, {
    instrument: id,
    ...maybe(random, 0.2, { holdersOnly: true }),
  });
  const ban = banOf(random, id);
  const grantedBy = random.pick(['AB', 'BC', 'ABC', 'A', 'AF']);

  return {
    instrument: paper(id, {
      ...maybe(random, 0.8, { issued: random.pick(['2026-01-10', '2025-01-10']) }),
      ...(random.chance(0.6) && { grantedBy: [...grantedBy].map(cpfOf) }),
      ...(random.chance(0.3) && { powers: random.some(acts, 0.6) }),
      ...maybe(random, 0.5, { upTo: random.pick([limit, '1000.00', '1000.00']) }),
      ...maybe(random, 0.15, { grantorsConfirmed: true }),
    }),
    people: holders.map((name) => attorney(name, id, limitsOf(random))),
    rules: [...(random.chance(0.75) ? [own] : []), ...(random.chance(0.15) ? [ban] : [])],
  };
};

const substabelecimentoOf = (random: Random): Granted => ({
  instrument: paper('s', {
    kind: 'substabelecimento',
    delegatedFrom: 'p',
    ...maybe(random, 0.2, { withoutReserve: true }),
  }),
  people: [attorney('S', 's', { delegatedBy: { cpf: cpfOf('P') }, ...limitsOf(random) })],
  rules: random.chance(0.3)
    ? [rule('*', random.pick<Asked>([{ procurador: 1 }, { procurador: 1, diretor: 1 }]), { instrument: 's' })]
    : [],
});

const adding = (record: Company, { instrument, people, rules }: Granted): Company => ({
  ...record,
  instruments: [...(record.instruments ?? []), instrument],
  people: [...(record.people ?? []), ...people],
  rules: [...(record.rules ?? []), ...rules],
});

/**
 * Three directors, of whom A presides and A and B are partners, and a former one, F. P and Q hold one procuração, R
 * another, and S is P's sub-delegate.
 */
export const companyOf = (random: Random, byLaws = byLawsOf(random)): Company => {
  const officers = [
    director('A', { title: 'Diretora-Presidente' }),
    director('B', limitsOf(random)),
    director('C', limitsOf(random)),
    director('F', { until: '2025-06-30' }),
    ...['A', 'B'].map((name) => director(name, { role: 'sócio' })),
  ];
  const granted = [
    procuracaoOf(random, 'p', ['P', 'Q']),
    procuracaoOf(random, 'q', ['R']),
    substabelecimentoOf(random),
  ];
  const record = granted.reduce(adding, company(officers, byLaws));
  const isApproved = JSON.stringify(byLaws).includes('conselho') && random.chance(0.4);
  return isApproved ? { ...record, approvals: [{ fact: 'conselho' }] } : record;
};

/** Returns the engine input of each order. A planted fault replaces it. */
export type Desk = (record: Company, headOffice?: Company) => (order: Order) => QuorumInput;

export const realDesk: Desk = (record, headOffice) => ordersOf(record, { headOffice });

/** For each order, the minimal sets that may sign it. */
type Answers = string[][][];

const answersOf = (desk: Desk, record: Company, headOffice?: Company): Answers => {
  const { issues } = checkEntry('companies', record);
  if (issues.length > 0) throw new Error(`the generated record is invalid: ${JSON.stringify(issues)}`);

  const inputOf = desk(record, headOffice);
  return orders.map((order) => {
    const { verdict, coalitions } = decideUnhashed({ ...inputOf(order), limit: 1_000 });
    return verdict === 'quorum' ? coalitions.minimal : [];
  });
};

const signs = (sets: readonly string[][] = [], people: readonly string[]): boolean =>
  sets.some((set) => set.every((person) => people.includes(person)));

const describe = (index: number, what: string): string =>
  `${orders[index]?.power} of ${orders[index]?.reais}: ${what}`;

const newSigners = (before: Answers, after: Answers): string[] =>
  after.flatMap((sets, index) =>
    sets.filter((set) => !signs(before[index], set)).map((set) => describe(index, `${set.join('+')} is new`)),
  );

const differences = (one: Answers, other: Answers): string[] => [
  ...newSigners(one, other),
  ...newSigners(other, one),
];

const editing = <Item>(items: readonly Item[] = [], target: Item, fields: Partial<Item>): Item[] =>
  items.map((item) => (item === target ? { ...item, ...fields } : item));

type Law = (random: Random, desk: Desk) => string[];

/** Not covered: `powers` and `upTo` on a procuração, which also say for what it may take a special clause's place. */
const restricting: Law = (random, desk) => {
  const record = companyOf(random);
  const { people = [], rules = [] } = record;
  const permissions = rules.filter(({ signers }) => signers);
  // By-laws that are only a template have no rule to which `needs` could be added.
  const [person, permission] = [random.pick(people), permissions[0] && random.pick(permissions)];
  const changes: Partial<Company>[] = [
    {
      rules: [
        ...rules,
        { ...scopeOf(random), forbid: true, ...(random.chance(0.5) && { unless: ['assembleia'] }) },
      ],
    },
    { rules: [...rules, banOf(random, 'p')] },
    { rules: editing(rules, permission, { needs: [...(permission?.needs ?? []), 'assembleia'] }) },
    { people: editing(people, person, random.pick([{ upTo: '10.00' }, { suspended: true }])) },
    { instruments: [...(record.instruments ?? []), paper('e', { kind: 'estatuto', maxAttorneyMonths: 12 })] },
  ];
  const before = answersOf(desk, record);
  const approved = (change: Partial<Company>): Company => {
    const changed = { ...record, ...change };
    const isNamed = JSON.stringify(changed.rules).includes('assembleia') && random.chance(0.5);
    return isNamed
      ? { ...changed, approvals: [...(record.approvals ?? []), { fact: 'assembleia' }] }
      : changed;
  };
  return random.some(changes, 0.5).flatMap((change) => newSigners(before, answersOf(desk, approved(change))));
};

/** Not covered: a prohibition or a clause in words that a procuração states for the whole company, and *sem reserva*. */
const granting: Law = (random, desk) => {
  const record = { ...companyOf(random), approvals: [] };
  const granted = adding(record, procuracaoOf(random, 'n', ['N']));
  const [before, after] = [answersOf(desk, record), answersOf(desk, granted)];
  const withoutHolder = after.map((sets) => sets.filter((set) => !set.includes('N')));

  // If nobody signs only for lack of the board's approval, or because of a prohibition, the new attorney does not either.
  const officers = company(
    (record.people ?? []).filter(({ instrument }) => !instrument),
    (record.rules ?? []).filter(({ instrument }) => !instrument),
  );
  const unrestricted = { ...officers, rules: officers.rules?.filter(({ forbid }) => !forbid) };
  const approvals = unrestricted.rules?.some(({ needs }) => needs?.includes('conselho'))
    ? [{ fact: 'conselho' }]
    : [];
  const [bound, free] = [answersOf(desk, officers), answersOf(desk, { ...unrestricted, approvals })];
  const lifted = after.flatMap((sets, index) =>
    sets.length > 0 && bound[index]?.length === 0 && free[index]?.length
      ? describe(index, 'a restriction is lifted')
      : [],
  );
  return [...differences(before, withoutHolder), ...lifted];
};

const neverInForce: Law = (random, desk) => {
  const record = companyOf(random);
  const dates = { from: '2026-03-01', revokedAt: '2026-02-01T12:00:00.000Z' };
  const amendment: Granted = {
    instrument: paper('v', { kind: 'estatuto', maxAttorneyMonths: 1 }),
    people: [director('N', { instrument: 'v' })],
    rules: byLawsOf(random).map((one) => ({ ...one, instrument: 'v' })),
  };
  const transfer: Granted = {
    instrument: paper('v', { kind: 'substabelecimento', delegatedFrom: 'q', withoutReserve: true }),
    people: [attorney('N', 'v', { delegatedBy: { cpf: cpfOf('R') } })],
    rules: [],
  };
  const added = random.pick([amendment, amendment, transfer, procuracaoOf(random, 'v', ['N', 'R'])]);
  const voided = adding(record, { ...added, instrument: { ...added.instrument, ...dates } });
  return differences(answersOf(desk, record), answersOf(desk, voided));
};

/** Not covered: removing the holder of a substabelecimento *sem reserva*, whose delegator is then unknown. */
const ending: Law = (random, desk) => {
  const record = companyOf(random);
  const { people = [], instruments = [] } = record;
  const grant = random.pick(people.filter(({ instrument }) => instrument));
  const instrument = random.pick(instruments);
  const isMoved = instruments.some(({ withoutReserve }) => withoutReserve);
  const removed = people.filter((entry) => entry.cpf !== grant.cpf && entry.delegatedBy?.cpf !== grant.cpf);

  const changes: Company[] = [
    { ...record, people: editing(people, grant, { revokedAt }) },
    { ...record, instruments: editing(instruments, instrument, { until: '2026-06-01' }) },
    ...(isMoved && grant.delegatedBy ? [] : [withFormerHolders(record, { ...record, people: removed })]),
  ];
  const before = answersOf(desk, record);
  return changes.flatMap((changed) => newSigners(before, answersOf(desk, changed)));
};

/** Not covered: *sem reserva*, after which the delegator has no grant. */
const delegating: Law = (random, desk) => {
  const generated = companyOf(random);
  const record = {
    ...generated,
    instruments: generated.instruments?.map(({ withoutReserve: _, ...rest }) => rest),
  };
  return answersOf(desk, record).flatMap((sets, index) =>
    sets
      .filter(
        (set) =>
          set.includes('S') &&
          !signs(
            sets,
            set.map((person) => (person === 'S' ? 'P' : person)),
          ),
      )
      .map((set) => describe(index, `${set.join('+')} signs, but not with P for S`)),
  );
};

/** Returns two spellings of the same by-laws. */
const spellingsOf = (random: Random): [MandateRule[], MandateRule[]] => {
  const [one, two, special] = [{ diretor: 1 }, { diretor: 2 }, random.pick(stricter)];
  const banded = (lower: Asked, upper: Asked, more: Partial<MandateRule> = {}) => [
    rule('*', lower, { upTo: limit }),
    rule('*', upper, { above: limit, ...more }),
  ];
  const template = (name: string, values: MandateRule['with'] = {}): MandateRule[] => [
    { power: '*', template: name, with: values },
  ];
  const [act, administradores] = [random.pick([loan, guarantee]), 'diretor'];

  return random.pick<[MandateRule[], MandateRule[]]>([
    [template('isoladamente-ate-o-limite', { administradores, limite: limit }), banded(one, two)],
    [
      template('com-aprovacao-acima-do-limite', { limite: limit }),
      banded(two, two, { needs: ['aprovacao-do-conselho'] }),
    ],
    [
      template('acima-do-limite-com-o-presidente', { limite: limit }),
      banded(two, { 'Diretor-Presidente': 1, diretor: 1 }),
    ],
    [
      template('isoladamente-exceto', { administradores, excecoes: [act] }),
      [rule('*', one, { exceptPowers: [act] }), rule(act, { diretor: 'all' })],
    ],
    [[rule('*', two), rule('*', special, { above: limit, prevails: true })], banded(two, special)],
    [
      [rule('*', two), rule(act, special, { prevails: true })],
      [rule('*', two, { exceptPowers: [act] }), rule(act, special)],
    ],
  ]);
};

/** Moves the acts of a procuração's only rule to the instrument. */
const withPowersMoved = (record: Company): Company =>
  (record.instruments ?? []).reduce((moved, instrument) => {
    const [own, second] = (moved.rules ?? []).filter(
      (one) => one.instrument === instrument.id && one.signers,
    );
    if (!own || second || own.power === '*' || instrument.powers) return moved;
    return {
      ...record,
      instruments: editing(moved.instruments, instrument, { powers: [own.power].flat() }),
      rules: editing(moved.rules, own, { power: '*' }),
    };
  }, record);

const respelling: Law = (random, desk) => {
  const [first, second] = spellingsOf(random);
  const spelled = companyOf(random, first);
  const respelled = { ...spelled, rules: [...second, ...(spelled.rules ?? []).slice(first.length)] };
  const bare = (record: Company): Company => ({ ...record, approvals: [] });

  const record = companyOf(random);
  const { people = [], rules = [], instruments = [] } = withPowersMoved(record);
  const shuffled = {
    ...record,
    people: random.shuffle(people),
    rules: random.shuffle(rules),
    instruments: random.shuffle(instruments),
  };
  return [
    ...differences(answersOf(desk, bare(spelled)), answersOf(desk, bare(respelled))),
    ...differences(answersOf(desk, record), answersOf(desk, shuffled)),
  ];
};

/** A branch's manager has every power that a paper can give, and still signs nothing that the head office restricts. */
const branching: Law = (random, desk) => {
  const restriction = random.pick<MandateRule>([
    { ...scopeOf(random), forbid: true },
    { ...scopeOf(random), signers: [{ diretor: 2 }], needs: ['assembleia'] },
    { ...scopeOf(random), signers: [{ diretor: 'all' }], prevails: true },
  ]);
  const headOffice = companyOf(random, [rule('*', { diretor: 2 }), restriction]);
  const branch = random.chance(0.5)
    ? company([attorney('M', 'm')], [rule('*', { procurador: 1 }, { instrument: 'm' })], paper('m'))
    : company([director('M', { role: 'gerente' })], [rule(acts, { gerente: 1 })]);

  const isRestricted = ({ power, reais = 0 }: Order): boolean =>
    [power, '*', ...(power === 'issue_credit_note' ? [loan] : [])].includes(String(restriction.power)) &&
    reais > Number(restriction.above ?? 0);
  const [atHead, atBranch] = [answersOf(desk, headOffice), answersOf(desk, branch, headOffice)];
  // The manager may complete a combination, but only beside those whom the restriction admits.
  const restricted = atBranch.map((sets, index) => (isRestricted(orders[index] as Order) ? sets : []));
  const isClause = restriction.prevails === true;
  return restricted.flatMap((sets, index) =>
    sets
      .filter((set) => (isClause ? set.length === 1 && !signs(atHead[index], set) : true))
      .map((set) => describe(index, `${set.join('+')} signs for the branch`)),
  );
};

export const laws = {
  '1. A prohibition, an approval or a limit never lets a new set sign': restricting,
  '2. A procuração lifts no restriction, and changes nothing for sets without its holders': granting,
  '3. An instrument that was never in force changes nothing': neverInForce,
  "4. Ending or removing an attorney's grant never lets a new set sign": ending,
  '5. A set that signs through a sub-delegate signs with the delegator instead': delegating,
  '6. Equal papers give equal answers': respelling,
  "8. A head office's restrictions hold for its branches": branching,
} satisfies Record<string, Law>;

/** Returns the first seed below `seeds` whose company breaks a law, and how; undefined if none does. */
export const firstBreach = (law: Law, seeds: number, desk: Desk = realDesk): string | undefined => {
  for (let seed = 0; seed < seeds; seed++) {
    const [breach] = law(newRandom(seed), desk);
    if (breach) return `seed ${seed}, ${breach}`;
  }
  return undefined;
};
