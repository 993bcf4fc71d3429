/** Builders of small company records, and who may sign under them, for the tests of the mandate model. */

import { checkEntry } from '../../src/mandates/model/check.ts';
import type { Evidence } from '../../src/mandates/model/doubts/doubt.ts';
import type { Versioned } from '../../src/mandates/model/holdings.ts';
import { mandateAsWritten, mandateOf, powersFor } from '../../src/mandates/model/powers.ts';
import type { ImpliedAct } from '../../src/mandates/model/reading/implied-acts.ts';
import type { Company, Instrument, MandateRule, Representative } from '../../src/mandates/model/schema.ts';
import { companyInput } from '../../src/orders/decide/quorum-input.ts';
import type { OrderTerms } from '../../src/orders/model.ts';
import type { QuorumInput } from '../../src/quorum/contract.ts';
import { decideUnhashed, parseInput } from '../../src/quorum/quorum.ts';
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';

export const now = '2026-06-15T15:00:00.000Z';

const cpfs = new Map([...'ABCDEFGHIJKLMNOPQRSTUVWXYZ'].map((name) => [name, cpfNumber(name.charCodeAt(0))]));
const names = new Map([...cpfs].map(([name, cpf]) => [cpf, name]));

/** People are named by one capital letter. */
export const cpfOf = (name: string): string => cpfs.get(name) ?? '';

export const director = (name: string, more: Partial<Representative> = {}): Representative => ({
  cpf: cpfOf(name),
  name,
  role: 'diretor',
  ...more,
});

export const attorney = (
  name: string,
  instrument: string,
  more: Partial<Representative> = {},
): Representative => director(name, { role: 'procurador', instrument, ...more });

export const paper = (id: string, more: Partial<Instrument> = {}): Instrument => ({
  id,
  kind: 'procuracao',
  ...more,
});

export type Asked = NonNullable<MandateRule['signers']>[number];

export const rule = (
  power: MandateRule['power'],
  signers: Asked | Asked[],
  more: Partial<MandateRule> = {},
): MandateRule => ({
  power,
  signers: [signers].flat(),
  ...more,
});

export const company = (
  people: Representative[],
  rules: MandateRule[],
  ...instruments: Instrument[]
): Company => ({
  cnpj: cnpjNumber(1),
  name: 'Aurora',
  people,
  rules,
  instruments,
});

export type Order = {
  power: string;
  reais?: number | null;
  at?: string;
  headOffice?: Company | undefined;
  holding?: Company | undefined;
  isGuarantor?: boolean;
  implied?: ImpliedAct[];
  /** With this, the record's doubts are open. Without it, the record is read as if they were all confirmed. */
  doubts?: Partial<Evidence> | undefined;
};

type Related = Pick<Order, 'headOffice' | 'holding' | 'implied' | 'doubts'>;

export const nameOfDocument = (document: string): string =>
  names.get(document) ?? `company${document.slice(14)}`;

export const compiled = (content: Company, { headOffice, holding, implied, doubts }: Related) => {
  const own: Versioned = {
    content,
    version: 1,
    evidence: { edits: [], products: [], ...doubts },
    ...(headOffice && { headOffice: { content: headOffice, version: 1 } }),
  };
  const compile = doubts ? mandateOf : mandateAsWritten;
  return compile(own, new Map(holding && [[holding.cnpj, { content: holding, version: 1 }]]), implied);
};

/** Compiles a record once, and returns the engine input of any order for it, built as the desk builds it. */
export const ordersOf = (content: Company, related: Related = {}) => {
  const mandate = compiled(content, related);

  return ({ power, reais = 10, at = now, isGuarantor = false }: Order): QuorumInput => {
    const party = { type: 'company', document: content.cnpj } as const;
    const facts = {
      orderKey: '',
      request: {
        platform: 'any',
        power,
        amountCents: reais && reais * 100,
        requester: party,
        guarantors: [],
      },
      terms: {
        consultsPowers: true,
        requiresRegistry: false,
        product: null,
        guarantorPower: power,
      } as OrderTerms,
      party: {
        ...party,
        index: Number(isGuarantor),
        role: isGuarantor ? ('guarantor' as const) : ('requester' as const),
      },
      at: new Date(at),
      settlements: [],
      uses: [],
      idOf: nameOfDocument,
    };
    return companyInput(facts, powersFor(content, mandate, power), null, new Map());
  };
};

/** Returns the engine input of an order. @throws Error if the record or the input is invalid */
export const inputFor = (content: Company, order: Order): QuorumInput => {
  const input = ordersOf(content, order)(order);
  const parsed = parseInput(input);
  const faults = [...checkEntry('companies', content).issues, ...(parsed.ok ? [] : parsed.violations)];
  if (faults.length > 0) throw new Error(JSON.stringify(faults));
  return input;
};

/** Returns who may sign, formatted like "A B+C", or the verdict if nobody may. */
export const signersIn = (input: QuorumInput): string => {
  const { verdict, coalitions } = decideUnhashed(input);
  return verdict === 'quorum' ? coalitions.minimal.map((set) => set.join('+')).join(' ') : verdict;
};
