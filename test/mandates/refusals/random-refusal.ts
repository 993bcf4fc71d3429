import type { Company, MandateRule, Representative } from '../../../src/mandates/model/schema.ts';
import type { QuorumInput } from '../../../src/quorum/contract.ts';
import { newRandom } from '../../quorum/random.ts';
import { company, director, paper } from '../records.ts';

// Builds a company that can sign an order, then introduces one known fault that makes the order be refused.

export const order = { power: 'sign_credit_contract', reais: 80_000 };

const fullNames = [
  'Helena Duarte Pires',
  'Marcos Vinícius Leal',
  'Paulo de Tarso Andrade',
  'Maria das Graças de Souza e Silva',
  'Rui Sá',
  'Yara Nakamura',
  'José Carlos dos Santos Filho',
];

/** A company template whose last rule cannot be met without person A. `role` is A's role. */
type Shape = { role: string; others: Representative[]; rules: MandateRule[]; countsAll?: boolean };

const [B, C] = [director('B'), director('C')];
const twoDirectors: MandateRule = { power: '*', allow: [{ diretor: 2 }] };

const shapes: Shape[] = [
  { role: 'administrador', others: [], rules: [{ power: '*', allow: [{ administrador: 1 }] }] },
  { role: 'diretor', others: [B], rules: [twoDirectors] },
  {
    role: 'diretor',
    others: [B],
    rules: [{ power: '*', signers: [{ diretor: 1, procurador: 1 }, { diretor: 2 }] }],
  },
  {
    role: 'diretor',
    others: [B],
    rules: [
      { power: '*', upTo: '20000.00', allow: [{ diretor: 1 }] },
      { ...twoDirectors, above: '20000.00' },
    ],
  },
  {
    role: 'presidente',
    others: [B, C],
    rules: [twoDirectors, { power: order.power, require: [{ presidente: 1, diretor: 1 }] }],
  },
  { role: 'tesoureiro', others: [B, C], rules: [{ power: '*', allow: [{ diretor: 1, tesoureiro: 1 }] }] },
  {
    role: 'procurador',
    others: [B],
    rules: [{ power: '*', allow: [{ diretor: 2 }, { diretor: 1, procurador: 1 }] }],
  },
  { role: 'diretor', others: [B, C], rules: [{ power: '*', allow: [{ diretor: 'all' }] }], countsAll: true },
];

type Fault = {
  /** The real cause of the refusal. The placeholders NAME and ROLE stand for person A's name and role. */
  cause: string;
  /** What the first sentence of the refusal's explanation must contain. */
  mentions: string[];
  suits?: (shape: Shape) => boolean;
  entry?: Partial<Representative>;
  record?: (record: Company, clause: string) => Company;
  input?: (input: QuorumInput) => QuorumInput;
  party?: { chosen: string[]; declined?: string[] };
};

const hasFixedCount = ({ countsAll }: Shape): boolean => !countsAll;
const withRule =
  (rule: MandateRule) =>
  (record: Company, clause: string): Company => ({
    ...record,
    rules: [...(record.rules ?? []).map((one) => ({ ...one, clause: '2ª' })), { ...rule, clause }],
  });
const withOperator =
  (operator: { active: boolean; accountAccess: boolean }) =>
  (input: QuorumInput): QuorumInput => ({
    ...input,
    requiresChannelAccess: true,
    people: input.people.map((one) => ({
      ...one,
      operator: one.id === 'A' ? operator : { active: true, accountAccess: true },
    })),
  });

const faults: Fault[] = [
  {
    cause: 'NAME (ROLE) has died',
    mentions: ['NAME', 'falecimento'],
    entry: { suspended: true },
    input: (input) => ({ ...input, context: { ...input.context, deceased: ['A'] } }),
  },
  {
    cause: 'The powers of NAME (ROLE) were revoked',
    mentions: ['NAME', 'revogados em 02/06/2026'],
    suits: hasFixedCount,
    entry: { revokedAt: '2026-06-02T14:00:00Z' },
  },
  {
    cause: 'The term of NAME (ROLE) has expired',
    mentions: ['NAME', 'em 30/04/2026'],
    suits: hasFixedCount,
    entry: { until: '2026-04-30' },
  },
  {
    cause: 'The term of NAME (ROLE) has not begun',
    mentions: ['NAME', 'começam em 01/07/2026'],
    suits: hasFixedCount,
    entry: { from: '2026-07-01' },
  },
  { cause: 'NAME (ROLE) is suspended', mentions: ['NAME', 'suspensos'], entry: { suspended: true } },
  {
    cause: 'The amount is above the personal ceiling of NAME (ROLE)',
    mentions: ['NAME', 'R$ 50.000,00'],
    entry: { upTo: '50000.00' },
  },
  {
    cause: 'The amount is above the monthly limit of NAME (ROLE)',
    mentions: ['NAME', 'período'],
    entry: { limits: [{ per: 'month', upTo: '60000.00' }] },
  },
  {
    cause: 'NAME (ROLE) is not an active operator of the channel',
    mentions: ['NAME', 'operador'],
    input: withOperator({ active: false, accountAccess: true }),
  },
  {
    cause: 'NAME (ROLE) has no access to the account',
    mentions: ['NAME', 'acesso à conta'],
    input: withOperator({ active: true, accountAccess: false }),
  },
  {
    cause: 'NAME (ROLE) declined to sign',
    mentions: ['NAME', 'não vai assinar'],
    party: { chosen: ['B', 'C'], declined: ['A'] },
  },
  {
    cause: "NAME (ROLE) is not among the order's named signers",
    mentions: ['NAME', 'não inclui'],
    party: { chosen: ['B', 'C'] },
  },
  {
    cause: 'The power of attorney of NAME does not cover the act',
    mentions: ['NAME', 'não abrange'],
    suits: ({ role }) => role === 'procurador',
    record: (record) => ({ ...record, instruments: [paper('p', { powers: ['operate_account'] })] }),
  },
  {
    cause: 'Too few people are registered as ROLE',
    mentions: ['ROLE', 'o cadastro'],
    suits: ({ role, rules }) => ['presidente', 'tesoureiro'].includes(role) || rules[0] === twoDirectors,
    record: (record) => ({ ...record, people: record.people?.filter(({ name }) => !'AD'.includes(name)) }),
  },
  {
    cause: 'A clause forbids the act',
    mentions: ['proíbe'],
    record: withRule({ power: order.power, forbid: true }),
  },
  {
    cause: "The board's required approval was refused",
    mentions: ['aprovação do conselho', 'negado'],
    record: withRule({ power: order.power, forbid: true, unless: ['conselho'] }),
    input: (input) => ({
      ...input,
      facts: input.facts?.map((fact) => ({ ...fact, text: 'aprovação do conselho', holds: false })),
    }),
  },
  {
    cause: 'No rule covers an amount this high',
    mentions: ['só até R$ 70.000,00'],
    suits: ({ role }) => role !== 'presidente',
    record: (record) => ({ ...record, rules: record.rules?.map((rule) => ({ upTo: '70000.00', ...rule })) }),
  },
];

export const randomRefusal = (seed: number) => {
  const random = newRandom(seed);
  const fault = random.pick(faults);
  const { role, others, rules } = random.pick(shapes.filter(fault.suits ?? (() => true)));
  const names = Object.fromEntries(
    random.shuffle(fullNames).map((name, index) => ['ABCDEFG'.charAt(index), name]),
  );
  const clause = random.pick(['7ª', '9ª', '12ª, § 1º', 'art. 23']);

  // Decoys that the explanation must not blame: D left person A's role years ago, and E has no power to sign.
  const bystanders = random.some(
    [director('D', { role, until: '2019-12-31' }), director('E', { role: 'conselheiro' })],
    0.5,
  );
  const cited = rules.map((rule) => ({ ...rule, clause: rule === rules.at(-1) ? clause : '3ª' }));
  const recordWith = (entry: Partial<Representative> = {}): Company => {
    const signer = director('A', { role, ...(role === 'procurador' && { instrument: 'p' }), ...entry });
    return company(random.shuffle([signer, ...others, ...bystanders]), cited, paper('p'));
  };

  const fill = (text: string): string => text.replace('NAME', names['A'] ?? '').replace('ROLE', role);
  return {
    sound: recordWith(),
    record: fault.record?.(recordWith(), clause) ?? recordWith(fault.entry),
    options: { names, party: fault.party, edit: fault.input },
    cause: fill(fault.cause),
    mentions: [clause, ...fault.mentions.map(fill)],
  };
};
