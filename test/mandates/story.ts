/**
 * A story is a few companies and what happens to them. Records have the fields of a mandates file, in a short
 * form: a person or company is a letter ("P2" is a branch of "P"), a date is a number of days from today, and an
 * amount is whole reais. An instant is a number of days from the start of today: -0.5 is yesterday's noon.
 */

type Dated = { key: number; from?: number; until?: number };
export type Instrument = Dated & {
  kind?: 'procuracao';
  powers?: string[];
  upTo?: number;
  delegatedFrom?: number;
  revokedAt?: number;
};
export type Entry = Dated & { instrument?: number };
export type Scoped = { powers?: string[]; channels?: string[]; products?: string[] };
/**
 * A limit on the amounts that someone may sign. If a rule made from a template sets the limit, `rule` is that
 * rule's key.
 */
export type Limit = Scoped & { per: string; upTo: number; rule?: number };

export type Grant = Entry & {
  who: string;
  role: string;
  afterTerm?: 'stays' | 'unconfirmed';
  afterTermUntil?: number;
  revokedAt?: number;
  upTo?: number;
  limits?: Limit[];
  weight?: number;
  delegatedBy?: { cpf: string; role: string };
  suspended?: true | string[];
  reservations?: string[];
  access?: false;
};

export type Count = number | 'all' | 'majority';

export type Alternative = {
  roles: Record<string, Count | { weight: Count }>;
  mandatory?: string[];
  mandatoryCounts?: true;
  notTogether?: string[][];
  excludesRequester?: true;
  counting?: 'cumulative';
  needs?: string[];
};

export type Rule = Entry &
  Omit<Scoped, 'powers'> & {
    power: '*' | string[];
    exceptPowers?: string[];
    above?: number;
    upTo?: number;
    for?: string;
    signers?: Alternative[];
    template?: string;
    with?: { limite?: number; quantos?: number; porAto?: number; porMes?: number; excecoes?: string[] };
    needs?: string[];
    holdersOnly?: true;
    forbid?: true;
    binds?: 'holders';
    unless?: string[];
    review?: true;
    addsSigners?: true;
  };

export type Approval = Entry & {
  fact: string;
  holds?: false;
  upTo?: number;
  powers?: string[];
  contract?: string;
};
export type Company = {
  active?: boolean;
  instruments: Instrument[];
  people: Grant[];
  rules: Rule[];
  approvals: Approval[];
};
export type World = Record<string, Company>;
export type Section = 'instruments' | 'people' | 'rules' | 'approvals';

export type Request = {
  area: keyof typeof areas;
  /** The requester, then the guarantors. */
  parties: string[];
  power: string;
  platform: string;
  amount?: number | 'open';
  contract?: string;
  requestedBy?: string;
};

/**
 * A change to a company's record. `and` is a further change that is stored in the same version of the record.
 */
export type Change = { do: 'change'; company: string; and?: Change } & (
  | { active: boolean }
  | { section: Section; add: Instrument | Grant | Rule | Approval }
  | { section: Section; remove: number }
  /** Edits one instrument, representative, rule or approval. A null value in `set` removes that field. */
  | { section: Section; edit: number; set: Record<string, unknown> }
);

/**
 * One step of a generated scenario. `order` is the id of the step that placed the order. A signature is dated
 * just after the step whose id is `after`.
 */
export type Step = { id: number } & (
  | Change
  | { do: 'place'; request: Request }
  | { do: 'withdraw'; order: number }
  | { do: 'sign'; order: number; who: string[]; after: number }
);

export type Story = { world: World; deceased: string[]; steps: Step[] };

export const areas: Record<'JUR01' | 'JUR02', { product?: string; guarantorPower?: string }> = {
  JUR01: {},
  JUR02: { product: 'giro', guarantorPower: 'sign_receipt_term' },
};

export const sections: Section[] = ['instruments', 'people', 'rules', 'approvals'];
export const isCompany = (who: string): boolean => who >= 'P';
export const headOffice = (company: string): string => company.charAt(0);

/**
 * Returns the instant at which a scenario step begins, in days from the start of today. Step -1 stores the
 * initial company records.
 */
export const instantOf = (step: number): number => (step + 2) / 1000;

const changedOnce = (world: World, change: Change): World => {
  const record = world[change.company];
  if (!record) return world;
  if ('active' in change) return { ...world, [change.company]: { ...record, active: change.active } };
  const edited = (entry: Dated): object[] => {
    if ('remove' in change && change.remove === entry.key) return [];
    if (!('edit' in change) || change.edit !== entry.key) return [entry];
    return [Object.fromEntries(Object.entries({ ...entry, ...change.set }).filter(([, to]) => to !== null))];
  };
  const entries = [...record[change.section].flatMap(edited), ...('add' in change ? [change.add] : [])];
  return { ...world, [change.company]: { ...record, [change.section]: entries } };
};

export const changed = (world: World, change: Change): World =>
  change.and ? changed(changedOnce(world, change), change.and) : changedOnce(world, change);

/**
 * Thrown by the reference model if the manual allows more than one result for a scenario step. The scenario
 * generator then draws another step.
 */
export class Unspecified extends Error {}
