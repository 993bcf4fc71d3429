import type { Company, Instrument, MandateRule, Signers } from '../../../src/mandates/model/schema.ts';
import { decideUnhashed } from '../../../src/quorum/quorum.ts';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { diceOf } from '../dice.ts';
import { attorney, company, cpfOf, director, ordersOf, paper } from '../records.ts';
import type { Order } from './brute-force.ts';

/**
 * Seeded companies with `allow` and `require`. A, B and C are officers or partners; P and Q hold the procurações `p` and
 * `q`, and S is P's sub-delegate. G manages the branch, and H and I direct the holding.
 */

export type FullRecord = Company & Required<Pick<Company, 'people' | 'rules' | 'instruments'>>;
export type Group = { head: FullRecord; branch?: Company | undefined; holding?: Company | undefined };

const powers = ['open_account', 'sign_credit_contract', 'issue_credit_note', 'sign_guarantee'];

const ofByLaws: Signers[] = [
  { roles: { administrador: 1 } },
  { roles: { administrador: 2 } },
  { roles: { administrador: 'majority' } },
  { roles: { Presidente: 1, sócio: 1 } },
  { roles: { sócio: 'all' } },
  { roles: { sócio: { weight: 'majority' } } },
  { roles: { sócio: { weight: '2/3' } } },
  { roles: { procurador: 1 } },
  { roles: { procurador: 2 } },
  { roles: { procurador: 1, administrador: 1 } },
  { mandatory: [cpfOf('A')], roles: { administrador: 1 } },
];

export const generatorOf = (seed: number) => {
  const { pick, maybe, odds } = diceOf(seed);
  const term = () => pick({}, {}, {}, {}, { from: '2026-06-01' }, { until: '2026-05-31' });
  const limits = () => ({
    ...maybe(0.2, { upTo: pick('100.00', '200.00') }),
    ...maybe(0.1, { suspended: [pick(...powers)] }),
  });
  const scope = (): MandateRule => ({
    ...(odds(0.5)
      ? { power: '*', ...maybe(0.3, { exceptPowers: [pick(...powers)] }) }
      : { power: [pick(...powers), pick(...powers, 'grant_power_of_attorney')] }),
    ...pick({}, {}, {}, { above: '100.00' }, { upTo: '200.00' }),
    ...term(),
  });
  const alternatives = (): Signers[] =>
    [1, 0.4].filter(odds).map(() => ({ ...pick(...ofByLaws), ...maybe(0.1, { needs: ['ata'] }) }));
  const [unless, delegable] = [() => maybe(0.3, { unless: ['ata'] }), () => maybe(0.6, { delegable: true })];

  const allow = (): MandateRule => ({
    ...scope(),
    allow: alternatives(),
    ...delegable(),
    ...maybe(0.1, { needs: ['ata'] }),
  });
  const require = (): MandateRule => ({ ...scope(), require: alternatives(), ...delegable(), ...unless() });
  const forbid = (): MandateRule => ({ ...scope(), forbid: true, ...unless() });
  const ofHolders = (instrument: string): MandateRule =>
    odds(0.7)
      ? { ...scope(), instrument, require: alternatives(), ...unless() }
      : { ...forbid(), instrument, binds: 'holders' };
  const procuracao = (id: string): Instrument =>
    paper(id, {
      issued: '2026-02-01',
      ...maybe(0.9, { grantedBy: [...pick('A', 'B', 'AB', 'AB')].map(cpfOf) }),
      ...maybe(0.9, { powers: powers.filter(() => odds(0.8)) }),
      ...maybe(0.2, { upTo: '200.00' }),
      ...maybe(0.1, { until: '2026-05-31' }),
    });

  const group = (): Group => {
    const ofHolding = [
      { power: '*', allow: [{ roles: { diretor: 1 } }] },
      { ...scope(), require: [{ roles: { diretor: 2 } }] },
    ];
    const holding = odds(0.3)
      ? { ...company([director('H'), director('I')], ofHolding), cnpj: cnpjNumber(2) }
      : undefined;
    const ofBranch = [{ ...scope(), allow: [{ roles: { gerente: 1 } }] }];
    const branch = odds(0.3) ? company([director('G', { role: 'gerente' })], ofBranch) : undefined;

    const people = [
      director('A', { role: 'sócio-administrador', title: 'Presidente', weight: pick(20, 60), ...limits() }),
      director('B', {
        ...pick({ role: 'administrador' }, { role: 'sócio-administrador', weight: 30 }),
        ...limits(),
      }),
      director('C', { role: pick('sócio', 'sócio-administrador'), weight: 30, ...term() }),
      attorney('P', 'p', limits()),
      attorney(pick('Q', 'Q', 'B'), 'q'),
      attorney('S', 's', { role: pick('procurador', 'substabelecido'), delegatedBy: { cpf: cpfOf('P') } }),
      ...(holding ? [{ cnpj: holding.cnpj, name: 'Holding', role: 'sócio', weight: 40 }] : []),
    ];
    const rules = [
      { power: '*', allow: [{ roles: { administrador: pick(1, 1, 2) } }], ...delegable() },
      ...[0.9, 0.5].filter(odds).map(allow),
      ...[0.7, 0.3].filter(odds).map(require),
      ...[0.2].filter(odds).map(forbid),
      ...['p', 'q'].filter(() => odds(0.4)).map(ofHolders),
      ...(odds(0.2) ? [{ ...scope(), instrument: 's', require: [{ roles: { administrador: 1 } }] }] : []),
    ];
    const subDelegation = paper('s', {
      kind: 'substabelecimento',
      delegatedFrom: 'p',
      ...maybe(0.3, { upTo: '100.00' }),
      ...maybe(0.3, { powers: [pick(...powers)] }),
    });
    const instruments = [procuracao('p'), procuracao('q'), subDelegation];
    return { head: { cnpj: cnpjNumber(1), name: 'Aurora', people, rules, instruments }, branch, holding };
  };

  const orders = (): Order[] =>
    powers.map((power) => ({
      power,
      reais: power === 'open_account' ? null : pick(100, 101, 201),
      day: pick('2026-05-31', '2026-06-01'),
      facts: odds(0.4) ? ['ata'] : [],
    }));
  return { group, orders, allow, require, forbid, ofHolders, procuracao, pick };
};

/** Returns the product's minimal sets of signers for each order: of the branch, if the group has one. */
export const signersFor = ({ head, branch, holding }: Group, orders: readonly Order[]): string[][][] => {
  const inputOf = ordersOf(branch ?? head, { headOffice: branch && head, holding });

  return orders.map(({ power, reais, day, facts: onRecord }) => {
    const input = inputOf({ power, reais, at: `${day}T15:00:00.000Z` });
    const facts = input.facts?.map((fact) => (onRecord.includes(fact.id) ? { ...fact, holds: true } : fact));
    const { verdict, coalitions } = decideUnhashed({ ...input, facts, limit: 1_000 });
    return verdict === 'quorum' ? coalitions.minimal.toSorted() : [];
  });
};
