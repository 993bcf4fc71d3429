import { addDays, type Day, daysBetween, isBusinessDay } from '../apis/calendar.ts';
import { type Random, random } from '../random.ts';

// A synthetic portfolio of working capital loans to companies. Each day's applications are derived from the
// date alone, so the portfolio is identical on every machine and has no end date. Amounts are in reais.

/** The date of the first application. */
export const portfolioStart: Day = '2025-01-02';

/**
 * The start of a simulated concept drift: companies in trade and construction default far more often, and
 * credit limit usage predicts default less well. The loan applications' features do not reveal the drift;
 * only the defaults do.
 */
export const shockFrom: Day = '2025-11-01';

/** The outcome window in months. A contract is bad if it becomes more than 90 days late within it. */
export const outcomeMonths = 6;

type Application = {
  proposta_id: string;
  empresa_id: string;
  data_proposta: Day;
  valor: number;
  uf: string;
  setor: string;
  faturamento_mensal: number;
  meses_atividade: number;
  aprovada: boolean;
  /** The probability of approval: 1, or less for an application below the credit policy's cut-off. */
  propensao: number;
};

/** A credit bureau's report on a company, with its reference date and the date it became available. */
type BureauReport = {
  empresa_id: string;
  data_referencia: Day;
  data_conhecimento: Day;
  pontuacao_bureau: number;
  atrasos_12m: number;
  consultas_3m: number;
};

type Account = { empresa_id: string; data_referencia: Day; uso_limite: number; dias_de_caixa: number };

type Contract = { contrato_id: string; proposta_id: string; data_contrato: Day; valor: number };

type CreditEvent = {
  evento_id: string;
  contrato_id: string;
  data_evento: Day;
  /** The event type. `inadimplencia` means more than 90 days late. */
  tipo: 'atraso_30' | 'inadimplencia' | 'quitacao';
  /** The contract's profit or loss up to the event, in reais. */
  resultado: number;
};

export type CreditCase = {
  readonly application: Application;
  readonly bureau: readonly BureauReport[];
  readonly accounts: readonly Account[];
  readonly contracts: readonly Contract[];
  readonly events: readonly CreditEvent[];
};

const sectors = ['comercio', 'servicos', 'industria', 'construcao', 'agro', 'transporte'] as const;
const states = ['SP', 'SP', 'SP', 'MG', 'RJ', 'PR', 'RS', 'BA', 'PE', 'GO'] as const;

const uniform = (numbers: Random): number => numbers.int(0, 999_999) / 1_000_000;

/** Returns an approximately standard normal value, from the sum of four uniform values. */
const normal = (numbers: Random): number =>
  Math.sqrt(3) * (uniform(numbers) + uniform(numbers) + uniform(numbers) + uniform(numbers) - 2);

const clamp = (min: number, value: number, max: number): number => Math.min(max, Math.max(min, value));
const round = (value: number, digits: number): number => Number(value.toFixed(digits));

/**
 * Seasonal effect on the log-odds of default, by month. Risk rises with Christmas borrowing and peaks in
 * January and February.
 */
const season = [0.3, 0.25, 0.05, 0, 0, -0.05, 0, 0, 0, 0.1, 0.15, 0.1] as const;
const volume = [0.8, 0.8, 1, 1, 1, 0.95, 0.95, 1, 1, 1.25, 1.3, 0.95] as const;

const monthOf = (day: Day): number => Number(day.slice(5, 7)) - 1;

const dailyApplications = 100;

/** Generates an applicant company's attributes and its probability of default. */
const makeCompany = (day: Day, numbers: Random) => {
  const quality = normal(numbers);
  const sector = numbers.pick(sectors);
  const revenue = Math.round(Math.exp(11 + 0.8 * normal(numbers)));
  const months = numbers.int(6, 240);
  const late = Math.max(0, Math.round(-0.9 * quality + 1.1 * normal(numbers) - 0.3));
  const used = round(clamp(0, 0.5 - 0.18 * quality + 0.2 * normal(numbers), 1), 2);
  const amount = Math.round((revenue * (0.5 + 2.5 * uniform(numbers))) / 100) * 100;
  const isShocked = day >= shockFrom;
  const sectorOdds = isShocked && (sector === 'comercio' || sector === 'construcao') ? 2 : 0;
  const odds =
    -2.5 -
    0.7 * quality +
    0.35 * Math.min(late, 5) +
    (isShocked ? 0.3 : 2) * (used - 0.5) -
    0.006 * (Math.min(months, 120) - 60) +
    0.3 * (amount / revenue - 1.75) +
    (season[monthOf(day)] ?? 0) +
    sectorOdds;
  return { quality, sector, revenue, months, late, used, amount, badChance: 1 / (1 + Math.exp(-odds)) };
};

type Company = ReturnType<typeof makeCompany>;

/**
 * Approves or declines a loan application by the fixed rule that the bank used before it had a credit model,
 * based on bureau score and late payments. One in five applicants who fail the rule is approved at random.
 */
const decideByHand = (score: number, { late }: Company, numbers: Random) => {
  const passes = score >= 510 && late <= 2;
  return { aprovada: passes || numbers.chance(0.2), propensao: passes ? 1 : 0.2 };
};

const makeContract = (application: Application, { badChance }: Company, numbers: Random) => {
  const { proposta_id, data_proposta, valor } = application;
  const contrato_id = proposta_id.replace('p-', 'c-');
  const data_contrato = addDays(data_proposta, numbers.int(1, 10));
  const isBad = numbers.chance(badChance);
  // The first instalment is due after a month, so the earliest default (90 days late) comes after four
  // months. A few contracts labelled good also default, but only after the six months that determine the
  // label.
  const isLate = isBad || numbers.chance(0.02);
  const failure = numbers.int(isBad ? 121 : 200, isBad ? 178 : 330);
  const event = (days: number, tipo: CreditEvent['tipo'], share: number): CreditEvent => ({
    evento_id: `${contrato_id}-${tipo}`,
    contrato_id,
    data_evento: addDays(data_contrato, days),
    tipo,
    resultado: round(valor * share, 2),
  });
  const events = isLate
    ? [event(failure - 60, 'atraso_30', 0.02), event(failure, 'inadimplencia', -0.55)]
    : [event(360, 'quitacao', 0.09)];
  return { contract: { contrato_id, proposta_id, data_contrato, valor }, events, isBad };
};

const makeCase = (day: Day, number: number): CreditCase => {
  const numbers = random((Date.parse(day) / 86_400_000) * 1_000 + number);
  const company = makeCompany(day, numbers);
  const { quality, sector, revenue, months, late, used, amount } = company;
  const id = `${day.replaceAll('-', '')}-${String(number).padStart(3, '0')}`;
  const score = Math.round(clamp(1, 550 + 90 * quality + 70 * normal(numbers), 999));
  const application: Application = {
    proposta_id: `p-${id}`,
    empresa_id: `e-${id}`,
    data_proposta: day,
    valor: amount,
    uf: numbers.pick(states),
    setor: sector,
    faturamento_mensal: revenue,
    meses_atividade: months,
    ...decideByHand(score, company, numbers),
  };
  const { empresa_id } = application;
  const isTaken = application.aprovada && numbers.chance(0.92);
  const made = makeContract(application, company, numbers);
  const report = (speaksOf: number, known: number, points: number): BureauReport => ({
    empresa_id,
    data_referencia: addDays(day, speaksOf),
    data_conhecimento: addDays(day, known),
    pontuacao_bureau: Math.round(clamp(1, points, 999)),
    atrasos_12m: late,
    consultas_3m: numbers.int(0, 2 + Math.min(late, 4)),
  });
  return {
    application,
    // The second credit bureau report is dated before the loan application but published after it, and its
    // score reflects whether the loan defaults. A join on the reference date alone would leak the label.
    bureau: [report(-25, -20, score), report(-5, 45, score + (made.isBad ? -250 : 20))],
    // Not every company has an account at the bank.
    accounts: numbers.chance(0.75)
      ? [
          {
            empresa_id,
            data_referencia: addDays(day, -1),
            uso_limite: used,
            dias_de_caixa: round(clamp(0, 12 + 5 * quality + 6 * normal(numbers), 90), 1),
          },
        ]
      : [],
    contracts: isTaken ? [made.contract] : [],
    events: isTaken ? made.events : [],
  };
};

/** Generates one day's applications, with their reports, accounts, contracts and events. */
export const casesOf = (day: Day): readonly CreditCase[] => {
  if (day < portfolioStart || !isBusinessDay(day)) return [];
  const count = Math.round(dailyApplications * (volume[monthOf(day)] ?? 1));
  return Array.from({ length: count }, (_, number) => makeCase(day, number));
};

type TableRule = {
  /**
   * The name of the column with the date on which a row becomes available. `after` gives the minimum and
   * maximum days from the loan application to that date.
   */
  readonly day: string;
  readonly after: readonly [number, number];
  readonly of: (one: CreditCase) => readonly object[];
};

const tables = {
  propostas: { day: 'data_proposta', after: [0, 0], of: ({ application }) => [application] },
  bureau: { day: 'data_conhecimento', after: [-20, 45], of: ({ bureau }) => bureau },
  contas: { day: 'data_referencia', after: [-1, -1], of: ({ accounts }) => accounts },
  contratos: { day: 'data_contrato', after: [1, 10], of: ({ contracts }) => contracts },
  eventos: { day: 'data_evento', after: [61, 370], of: ({ events }) => events },
} as const satisfies Record<string, TableRule>;

export type CreditTable = keyof typeof tables;

export const isCreditTable = (name: string): name is CreditTable => Object.hasOwn(tables, name);

/** Returns a table's rows that became known between `from` and `to` inclusive, in a fixed order. */
export const creditRows = (table: CreditTable, from: Day, to: Day): object[] => {
  const { after } = tables[table];
  const first = addDays(from, -after[1]);
  const days = daysBetween(first < portfolioStart ? portfolioStart : first, addDays(to, -after[0]));
  return rowsOf(table, days.flatMap(casesOf), from, to);
};

/**
 * Returns a table's rows that became known between `from` and `to` inclusive, taken from loan applications
 * that are already generated.
 */
export const rowsOf = (table: CreditTable, cases: readonly CreditCase[], from: Day, to: Day): object[] => {
  const { day, of }: TableRule = tables[table];
  return cases.flatMap(of).filter((row) => {
    const known = (row as Record<string, string>)[day] ?? '';
    return known >= from && known <= to;
  });
};
