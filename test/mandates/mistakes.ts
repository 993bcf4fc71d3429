import { type EditedVersion, editsIn } from '../../src/mandates/model/doubts/edits.ts';
import type { DoubtCode } from '../../src/mandates/model/finding-classes.ts';
import type { Company, Instrument, MandateRule, Representative } from '../../src/mandates/model/schema.ts';
import { cnpjNumber } from '../services/builders/document-numbers.ts';
import { diceOf } from './dice.ts';
import { attorney, cpfOf, director, paper } from './records.ts';

/** Seeded companies, each entered once as its papers say and once with an ordinary mistake. */

type Full = Company & Required<Pick<Company, 'people' | 'rules' | 'instruments'>>;

export type Mistaken = {
  right: Company;
  wrong: Company;
  /** The version that `wrong` replaced. */
  before?: Company;
  /** The acts that the mistake is about. By default, all. */
  acts?: string[];
};

export const grave = ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'];
export const loans = ['sign_credit_contract', 'issue_credit_note'];
export const product = 'capital_giro';

const [past, future] = ['2026-03-31', '2030-12-31'];

const plus = (base: Full, { people = [], rules = [], instruments = [] }: Partial<Company>): Full => ({
  ...base,
  people: [...base.people, ...people],
  rules: [...base.rules, ...rules],
  instruments: [...base.instruments, ...instruments],
});

const edited = (base: Full, name: string, more: Partial<Representative>): Full => ({
  ...base,
  people: base.people.map((entry) => (entry.name === name ? { ...entry, ...more } : entry)),
});

/** Returns the edits that storing these versions on consecutive days of June 2026 leaves in doubt. */
export const editsOf = (...contents: Company[]) =>
  editsIn(
    contents.map(
      (content, index): EditedVersion => ({
        content,
        storedAt: new Date(2026, 5, index + 1, 12),
        isExempt: false,
      }),
    ),
  );

/** A, B and C are directors, M and N are partners, and G is a manager. P holds the procuração `p`. */
export const mistakesOf = (seed: number) => {
  const { pick, maybe, odds } = diceOf(seed);
  const delegable = maybe(0.5, { delegable: true });
  const general: MandateRule = {
    id: 'geral',
    instrument: 'contrato',
    power: '*',
    allow: [{ diretor: 1 }, ...(odds(0.3) ? [{ gerente: 1, sócio: 1 }] : [])],
    ...delegable,
  };
  const ofGraveActs: MandateRule = pick<MandateRule>(
    { power: grave, require: [{ sócio: 1 }] },
    { power: grave, require: [{ diretor: 2 }], ...delegable },
    { power: grave, above: '1000.00', forbid: true, unless: ['ata'] },
  );
  const granted = paper('p', {
    issued: '2026-02-01',
    grantedBy: [...pick('A', 'AB')].map(cpfOf),
    powers: ['open_account', ...loans],
    upTo: '500.00',
  });

  const people = [
    director('A', { ...maybe(0.3, { upTo: '5000.00' }) }),
    director('B', { ...maybe(0.2, { suspended: ['sign_guarantee'] }) }),
    director('C'),
    director('M', { role: pick('sócio', 'sócio-diretor'), weight: pick(10, 40) }),
    director('N', { role: 'sócio', weight: pick(30, 60, 90) }),
    director('G', { role: 'gerente' }),
  ];
  const bare: Full = {
    cnpj: cnpjNumber(1),
    name: 'Aurora',
    instruments: [{ id: 'contrato', kind: 'contrato_social', issued: '2020-01-10' }],
    people,
    rules: [general, ofGraveActs, ...(odds(0.3) ? [{ power: 'open_account', allow: [{ gerente: 1 }] }] : [])],
  };
  const base = odds(0.5) ? plus(bare, { instruments: [granted], people: [attorney('P', 'p')] }) : bare;
  const withAttorneys = plus(bare, {
    rules: [{ power: '*', allow: [pick({ procurador: 1 }, { procurador: 1, gerente: 1 })] }],
  });

  /** Puts a count in a requirement, or in the only permission. */
  const counting = (company: Full, count: NonNullable<MandateRule['allow']>[number]): Full =>
    odds(0.5)
      ? plus(company, {
          rules: [{ power: pick('*', 'sign_credit_contract'), require: [count], ...delegable }],
        })
      : { ...company, rules: [{ ...general, allow: [count] }, ofGraveActs] };

  const asSecondAllow = (): Mistaken => {
    const signers = pick({ diretor: 2 }, { diretor: 'all' }, { diretor: 1, sócio: 1 }, { sócio: 2 });
    const isOfOthers = !('diretor' in signers);
    const scope =
      isOfOthers || odds(0.5) ? { power: '*', above: '100.00' } : { power: 'sign_credit_contract' };
    const wrong = plus(base, { rules: [{ ...scope, allow: [signers] }] });
    return { wrong, right: plus(wrong, { rules: [{ ...scope, require: [signers] }] }) };
  };

  const withoutReplacesRules = (): Mistaken => {
    const amended = (more: Partial<Instrument>): Full =>
      plus(base, {
        instruments: [{ id: 'alteracao', kind: 'contrato_social', issued: past, ...more }],
        rules: [{ instrument: 'alteracao', power: '*', allow: [signers] }],
      });
    const signers = pick({ diretor: 2 }, { sócio: 2 }, { diretor: 'majority' });
    return { wrong: amended({}), right: amended({ replacesRules: ['geral'] }) };
  };

  const inSignersSpelling = (): Mistaken => {
    const [signers, scope] = [
      pick({ sócio: 2 }, { gerente: 1, sócio: 1 }),
      pick({ power: 'sign_credit_contract' }, { power: '*', above: '100.00' }),
    ];
    const [officers, forbidden] = [
      { ...edited(bare, 'M', { role: 'sócio' }) },
      { power: grave, forbid: true },
    ];
    return {
      wrong: {
        ...officers,
        rules: [{ power: '*', signers: [{ diretor: 1 }] }, { ...scope, signers: [signers] }, forbidden],
      },
      right: {
        ...officers,
        rules: [{ power: '*', allow: [{ diretor: 1 }] }, { ...scope, require: [signers] }, forbidden],
      },
    };
  };

  const withoutReplaces = (): Mistaken => {
    const signers = pick({ presidente: 1 }, { presidente: 1, gerente: 1 }, { mandatory: [cpfOf('X')] });
    const elected = (more: Partial<Instrument>): Full =>
      plus(base, {
        instruments: [
          { id: 'a1', kind: 'ata', issued: '2023-04-20' },
          { id: 'a2', kind: 'ata', issued: past, ...more },
        ],
        people: [
          director('X', { role: 'presidente', instrument: 'a1' }),
          director('Y', { role: 'presidente', instrument: 'a2' }),
        ],
        rules: [{ power: '*', allow: [signers] }],
      });
    return { wrong: elected({}), right: elected({ replaces: ['a1'] }) };
  };

  const misspeltRole = (): Mistaken => {
    const right = counting(base, { diretor: pick('all', 'majority') });
    return { right, wrong: edited(right, 'C', { role: pick('dirteor', 'diretro', 'direor') }) };
  };

  const keptAfterTerm = (): Mistaken => ({
    before: edited(base, 'A', { until: future, afterTerm: 'stays' }),
    wrong: edited(base, 'A', { until: past, afterTerm: 'stays' }),
    right: edited(base, 'A', { until: past }),
  });

  const extendedTerm = (): Mistaken => {
    const right = edited(base, 'A', { until: past });
    return { before: right, right, wrong: edited(base, 'A', maybe(0.5, { until: future })) };
  };

  const unweightedPartner = (): Mistaken => {
    const partners = plus(edited(base, 'M', { role: 'sócio' }), {
      people: odds(0.5) ? [director('O', { role: 'sócio', weight: 5 })] : [],
    });
    const right = edited(counting(partners, { sócio: pick('all', 'majority') }), 'N', { until: past });
    return { right, wrong: { ...right, people: right.people.map(({ weight: _, ...entry }) => entry) } };
  };

  const deletedPartner = (): Mistaken => {
    const before = counting(base, {
      sócio: pick('all', { weight: 'majority' }, { weight: '2/3' }, { weight: 'all' }),
    });
    return {
      before,
      right: edited(before, 'N', { until: past }),
      wrong: { ...before, people: before.people.filter(({ name }) => name !== 'N') },
    };
  };

  const unlinkedAttorney = (): Mistaken => {
    const instruments = [{ ...granted, ...maybe(0.5, { revokedAt: '2026-04-01T12:00:00.000Z' }) }];
    const right = plus(withAttorneys, { instruments, people: [attorney('P', 'p')] });
    return { right, wrong: edited(right, 'P', { instrument: undefined }) };
  };

  const unlinkedDelegation = (): Mistaken => {
    const right = plus(withAttorneys, {
      instruments: [granted, paper('s', { kind: 'substabelecimento', issued: '2026-03-01' })],
      people: [attorney('P', 'p'), attorney('S', 's', { delegatedBy: { cpf: cpfOf('P') } })],
    });
    return { right, wrong: edited(right, 'S', { delegatedBy: undefined }) };
  };

  const withoutPowers = (): Mistaken => {
    const { powers: _, upTo: __, ...unbounded } = granted;
    const sub = pick(
      [],
      [
        paper('s', {
          kind: 'substabelecimento',
          issued: '2026-03-01',
          ...maybe(0.5, { withoutReserve: true }),
        }),
      ],
    );
    const holders = [
      attorney('P', 'p'),
      ...sub.map(() => attorney('S', 's', { delegatedBy: { cpf: cpfOf('P') } })),
    ];
    return {
      acts: [...grave, ...loans],
      wrong: plus(withAttorneys, { instruments: [unbounded, ...sub], people: holders }),
      right: plus(withAttorneys, {
        instruments: [{ ...unbounded, powers: ['open_account'] }, ...sub],
        people: holders,
      }),
    };
  };

  /** The right record asks for all the capital, as the law does where the by-laws are silent. */
  const unnamedActs = (named: string[]) => (): Mistaken => {
    const acts = grave.filter((act) => !named.includes(act));
    const wrong = { ...base, rules: [general, ...named.map((power) => ({ power, forbid: true }))] };
    return {
      acts,
      wrong,
      right: plus(wrong, { rules: [{ power: acts, require: [{ sócio: { weight: 'all' } }] }] }),
    };
  };

  const misspeltProduct = (): Mistaken => {
    const rule = pick<MandateRule>(
      { power: '*', forbid: true },
      { power: 'sign_credit_contract', above: '100.00', require: [{ diretor: 2 }] },
    );
    const written = (key: string): Full =>
      isLimit
        ? edited(base, 'C', { limits: [{ per: 'act', upTo: '50.00', products: [key] }] })
        : plus(base, { rules: [{ ...rule, products: [key] }] });
    const isLimit = odds(0.3);
    return { right: written(product), wrong: written('capital-giro') };
  };

  const mistakes: [string, DoubtCode, () => Mistaken][] = [
    ['a stricter clause is a second allow', 'stricter_allow', asSecondAllow],
    ['an amendment lacks replacesRules', 'older_rule_remains', withoutReplacesRules],
    ['a stricter clause has other signers', 'two_readings', inSignersSpelling],
    ['new minutes lack replaces', 'seems_replaced', withoutReplaces],
    ['a role is misspelt', 'role_misspelt', misspeltRole],
    ['a leaver keeps afterTerm', 'term_still_in_force', keptAfterTerm],
    ['an old file extends a past term', 'term_extended', extendedTerm],
    ['a partner without weight leaves', 'partner_left', unweightedPartner],
    ["a partner's entry is deleted", 'partner_removed', deletedPartner],
    ['an attorney cites no instrument', 'attorney_unlinked', unlinkedAttorney],
    ['a substabelecimento lacks delegatedBy', 'delegation_unlinked', unlinkedDelegation],
    ['a procuração lacks powers', 'grant_unbounded', withoutPowers],
    ['only selling real estate is forbidden', 'acts_unnamed', unnamedActs(['sell_real_estate'])],
    ['there is only a rule for all acts', 'acts_unnamed', unnamedActs([])],
    ['a product is misspelt', 'product_misspelt', misspeltProduct],
  ];
  return { base, mistakes };
};
