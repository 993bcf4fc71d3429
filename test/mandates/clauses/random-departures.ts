import type { Company, MandateRule, Signers } from '../../../src/mandates/model/schema.ts';
import { cnpjNumber } from '../../services/builders/document-numbers.ts';
import { diceOf } from '../dice.ts';
import { company, director } from '../records.ts';
import type { Group } from './random-company.ts';

/**
 * Generates random companies whose people join or leave between 31 May and 1 June. People are named by letters: A to D
 * are partners or officers, and N is a possible successor. The holding company's directors are H and either A or I.
 */

export const [lastDay, nextDay] = ['2026-05-31', '2026-06-01'];

const counts: NonNullable<Signers['roles']>[] = [
  { sócio: 'all' },
  { sócio: 'all' },
  { sócio: 'majority' },
  { sócio: 2 },
  { sócio: { weight: 'majority' } },
  { sócio: { weight: '2/3' } },
  { sócio: 'majority', administrador: 1 },
  { administrador: 'all' },
  { administrador: 'majority' },
];

export const groupWithDepartures = (seed: number): Group => {
  const { pick, maybe, odds } = diceOf(seed);
  const [leaves, enters] = [{ until: lastDay }, { from: nextDay }];
  const partner = () => ({ role: pick('sócio', 'sócio-administrador'), weight: pick(10, 30) });
  const scope = (): MandateRule =>
    pick<MandateRule>(
      { power: '*' },
      { power: 'sign_guarantee' },
      { power: '*', above: '100.00' },
      { power: '*', exceptPowers: ['sign_guarantee'] },
    );

  const ofHolding: MandateRule[] = [
    { power: '*', allow: [{ roles: { diretor: pick(1, 1, 2) } }] },
    { ...scope(), ...pick<object>({ forbid: true }, { require: [{ roles: { diretor: 2 } }] }) },
  ];
  const holding: Company | undefined = odds(0.6)
    ? { ...company([director('H'), director(pick('A', 'A', 'I'))], ofHolding), cnpj: cnpjNumber(2) }
    : undefined;

  const [departing, sequel] = [
    director('C', { ...partner(), ...leaves }),
    pick('none', 'none', 'sale', 'part', 'reduction'),
  ];
  const people = [
    director('A', { ...partner(), role: 'sócio-administrador' }),
    director('B', partner()),
    departing,
    director('D', { role: 'administrador', ...maybe(0.5, leaves) }),
    ...(sequel === 'sale' || sequel === 'part'
      ? [director('N', { ...partner(), weight: sequel === 'sale' ? departing.weight : 5, ...enters })]
      : []),
    ...(holding
      ? [
          {
            cnpj: holding.cnpj,
            name: 'Holding',
            role: 'sócio',
            weight: 40,
            ...maybe(0.5, { onlyConsents: true }),
          },
        ]
      : []),
  ];
  const capital = people.reduce((total, entry) => total + (entry === departing ? 0 : (entry.weight ?? 0)), 0);
  const instruments =
    sequel === 'reduction' ? [{ id: 'reducao', kind: 'ata' as const, issued: nextDay, capital }] : [];

  const rules = [
    { power: '*', allow: [{ roles: pick({ administrador: 1 }, pick(...counts)) }] },
    ...[0.9, 0.3].filter(odds).map(() => ({ ...scope(), require: [{ roles: pick(...counts) }] })),
  ];
  return { head: { cnpj: cnpjNumber(1), name: 'Aurora', people, rules, instruments }, holding };
};
