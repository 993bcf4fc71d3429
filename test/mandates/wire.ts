/** Converts the compact notation of generated test scenarios to a mandates file and API requests. */
import { cnpjNumber, cpfNumber } from '../services/builders/document-numbers.ts';
import { factsIn, templates } from './model-rules.ts';
import { type Company, instantOf, isCompany, type Request, type World } from './story.ts';

export const today = (): string => new Date().toLocaleDateString('en-CA', { timeZone: 'America/Sao_Paulo' });

export const namesOf = (play: number) => {
  const letters = new Map<string, string>();
  const documentOf = (who: string): string => {
    const n = play * 32 + who.charCodeAt(0);
    const document = isCompany(who) ? cnpjNumber(n, Number(who[1] ?? 1)) : cpfNumber(n);
    letters.set(document, who);
    return document;
  };
  /** The start time of each scenario step, by step id. */
  const starts = new Map<number, string>();
  return {
    day: today(),
    starts,
    documentOf,
    letterOf: (document: string) => letters.get(document) ?? document,
  };
};

export type Names = ReturnType<typeof namesOf>;

const dates = ['from', 'until', 'afterTermUntil'];
const amounts = ['upTo', 'above', 'limite', 'porAto', 'porMes'];
const documents = ['cpf', 'cnpj', 'for', 'mandatory', 'notTogether'];

const timestampOf = ({ day, starts }: Names, instant: number): string | undefined =>
  instant > 0 && instant < 0.5
    ? [...starts].find(([step]) => instantOf(step) >= instant)?.[1]
    : new Date(Date.parse(`${day}T00:00:00-03:00`) + instant * 86_400_000).toISOString();

const spelledOut = (names: Names, value: unknown, field = ''): unknown => {
  if (Array.isArray(value)) return value.map((item) => spelledOut(names, item, field));
  if (typeof value === 'object' && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([name, item]) => [name, spelledOut(names, item, name)]),
    );
  if (dates.includes(field))
    return new Date(Date.parse(names.day) + Number(value) * 86_400_000).toISOString().slice(0, 10);
  if (field === 'revokedAt') return timestampOf(names, Number(value));
  if (field === 'instrument' || field === 'delegatedFrom') return `i${value}`;
  if (amounts.includes(field)) return `${value}.00`;
  return documents.includes(field) ? names.documentOf(String(value)) : value;
};

const companyFor = (cnpj: string, { instruments, people, rules, approvals, ...rest }: Company) => ({
  cnpj,
  name: `Empresa ${cnpj}`,
  ...rest,
  instruments: instruments.map(({ key, ...one }) => ({ id: `i${key}`, kind: 'outro', ...one })),
  people: people.map(({ key: _, who, ...grant }) => ({
    [isCompany(who) ? 'cnpj' : 'cpf']: who,
    name: who,
    ...grant,
  })),
  rules: rules.map(({ key, ...rule }) => ({
    id: `r${key}`,
    ...rule,
    // The model infers nothing from neighbouring rules. test/upgrade/released-mandates.ts tests that inference.
    ...((rule.signers ?? rule.template) ? { prevails: false } : {}),
    ...(rule.review ? { text: `Cláusula ${key} do contrato social` } : {}),
    ...(rule.template ? { with: { ...templates[rule.template]?.[0], ...rule.with } } : {}),
  })),
  facts: Object.fromEntries(factsIn(rules).map((fact) => [fact, fact])),
  approvals: approvals.map(({ key, ...approval }) => ({ ...approval, text: `Ata ${key}` })),
});

export const recordsFor = (
  names: Names,
  world: World,
  companies: string[],
  deceased: string[] = [],
): object =>
  spelledOut(names, {
    companies: Object.entries(world).flatMap(([id, record]) =>
      companies.includes(id) ? [companyFor(id, record)] : [],
    ),
    people: deceased.map((cpf) => ({ cpf, name: cpf, deceased: true })),
  }) as object;

export const requestFor = (names: Names, request: Request): object => {
  const { area, parties, power, platform, amount, contract, requestedBy } = request;
  const [requester, ...guarantors] = parties.map((party) => ({
    type: 'company',
    document: names.documentOf(party),
  }));
  return {
    areaId: area,
    signatureMethod: 'digital',
    platform,
    power,
    requester,
    guarantors,
    amountCents: typeof amount === 'number' ? amount * 100 : null,
    ...(amount === 'open' ? { openAmount: true } : {}),
    contractId: contract,
    requestedBy: requestedBy && names.documentOf(requestedBy),
  };
};
