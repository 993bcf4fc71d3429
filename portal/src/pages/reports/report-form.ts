import type { Report, ReportKind } from '../../../../src/client/openapi.ts';
import type { Body } from '../../api/client.ts';
import type { Violation } from '../../api/problem.ts';
import { isoDay, plainDocument, startOfDay } from '../../format.ts';
import { badPeriod, mistakeIf, repointing } from '../../parts/checks.ts';
import { failureWords } from '../../words/order-state.ts';
import { previousWords, type repeatWords } from '../../words/reports.ts';
import { parameterName } from '../../words/words.ts';
import { amountWords, type OrderSearch, orderQuery, views } from '../orders/order-query.ts';

type ReportBody = Body<'POST /v1/reports'>;
type ParameterName = keyof typeof parameterName;

/** The page's URL parameters: a report's own, and the filters of the order list that is being exported. */
export type ReportSearch = Readonly<Partial<Record<ParameterName | 'source', string>>> & ListFilters;
type ListFilters = Readonly<
  Pick<OrderSearch, 'visao' | 'busca' | 'motivo' | 'de' | 'ate' | 'minimo' | 'maximo'>
>;

/** The report request form's state. */
export type ReportState = {
  readonly kind: string;
  readonly parameters: Readonly<Partial<Record<ParameterName, string>>>;
  readonly period: 'month' | 'year' | 'all' | 'dates';
  /** The first and last day that the report covers. Used only if the user chose a custom date range. */
  readonly from: string;
  readonly to: string;
  readonly status: string;
  readonly format: Report['request']['format'];
  readonly forExcel: boolean;
  readonly flat: boolean;
  readonly purpose: string;
  readonly unmasked: boolean;
  readonly email: string;
};

/** Whether the form has a field for a parameter. The others are the order list's filters. */
export const hasField = (name: string): name is ParameterName => name in parameterName;

const parameterNames = Object.keys(parameterName).filter(hasField);

/** Returns the initial form: the URL's parameters, and defaults for the rest. */
export const reportStateOf = (kind: string, search: ReportSearch): ReportState => ({
  kind,
  parameters: Object.fromEntries(
    parameterNames.flatMap((name) => (search[name] ? [[name, search[name]]] : [])),
  ),
  period: search.de || search.ate ? 'dates' : 'all',
  from: search.de ?? '',
  to: search.ate ?? '',
  status: '',
  format: 'xlsx',
  forExcel: true,
  flat: false,
  purpose: '',
  unmasked: false,
  email: '',
});

/** Returns the form of an earlier report. One that was too large for its format is asked for in Excel. */
export const stateOfReport = ({ request, purpose, unmasked, failure }: Report): ReportState => {
  const { kind, parameters, from, to, status = '', format, options } = request;
  const days = { de: from && isoDay(new Date(from)), ate: to && isoDay(new Date(Date.parse(to) - 1)) };

  return {
    ...reportStateOf(kind, { ...parameters, ...days }),
    status,
    format: failure?.reason === 'too_large' ? 'xlsx' : format,
    forExcel: format !== 'csv' || options.separator === ';',
    flat: options.json === 'flat',
    purpose,
    unmasked,
  };
};

/** Returns the filters of the order list that an earlier report had. The form has no fields for them. */
export const listParametersOf = ({ request }: Report): Record<string, string> =>
  Object.fromEntries(
    Object.entries(request.parameters).filter(([name]) => !hasField(name) && name !== 'details'),
  );

/** Returns what is wrong with the chosen dates. */
export const periodMistakes = ({ period, from, to }: ReportState): Violation[] =>
  period === 'dates'
    ? [
        ...mistakeIf(!from && !to, '/from', 'Informe pelo menos uma das datas, ou escolha o período Tudo.'),
        ...badPeriod(['/from', from], ['/to', to]),
      ]
    : [];

/** A schedule has its report's fields under `/report`. Its form has them where a single report does. */
export const inScheduleForm = repointing((pointer) => pointer.replace(/^\/report(?=\/)/, ''));

/**
 * Normalises a report parameter. Punctuation is stripped from a client's CPF or CNPJ, but not from a
 * bank-internal client key.
 */
const parameterOf = (name: ParameterName, text: string): string => {
  const plain = plainDocument(text);
  const isClient = name === 'clientId' || name === 'requesterId' || name === 'participantId';
  return isClient && /^(\d{11}|[0-9A-Z]{12}\d{2})$/.test(plain) ? plain : text.trim();
};

/** Returns the period's start (inclusive) and end (exclusive). */
const periodOf = ({ period, from, to }: ReportState, now: Date): { from?: string; to?: string } => {
  const first = {
    month: startOfDay(isoDay(now), -29),
    year: startOfDay(`${isoDay(now).slice(0, 4)}-01-01`),
    all: undefined,
    dates: startOfDay(from),
  }[period];
  return { from: first, to: period === 'dates' ? startOfDay(to, 1) : undefined };
};

/** Converts the order list's filters to the parameters of `orders-overview`. */
export const listParameters = (search: ReportSearch, userId: string): ReportBody['parameters'] => {
  if (!search.source) return search.busca ? { q: search.busca } : {};
  const { q, state, signingState, waiting, verdict, failureReason, mine, minAmountCents, maxAmountCents } =
    orderQuery(search);
  return {
    source: 'desk',
    q,
    state,
    signingState,
    waiting,
    verdict,
    failureReason,
    createdBy: mine && userId,
    minAmountCents: minAmountCents?.toString(),
    maxAmountCents: maxAmountCents?.toString(),
  };
};

/** Names the order list's filters, other than the area and period, which the form shows. */
export const listFilterWords = ({ visao, busca, motivo, ...amounts }: ListFilters): string[] =>
  [
    views[visao ?? '']?.name,
    busca && `busca “${busca}”`,
    motivo && failureWords(motivo),
    ...Object.values(amountWords(amounts)),
  ].filter((words): words is string => Boolean(words));

/** Converts the form to a report request, with only the parameters that the report kind accepts. */
export const reportBody = (
  state: ReportState,
  kind: ReportKind | undefined,
  now = new Date(),
): ReportBody => {
  const parameters = Object.fromEntries(
    (kind?.parameters ?? []).flatMap(({ name }): [string, string][] => {
      if (name === 'details') return [[name, 'true']];

      const value = hasField(name) && parameterOf(name, state.parameters[name] ?? '');
      return value ? [[name, value]] : [];
    }),
  );
  const hasJson = kind?.columns.some(({ type }) => type === 'json') ?? false;
  return {
    kind: state.kind as ReportBody['kind'],
    parameters,
    ...periodOf(state, now),
    status: state.status || undefined,
    format: state.format,
    options: {
      ...(state.format === 'csv' && state.forExcel ? { separator: ';', bom: true } : {}),
      json: hasJson && state.flat ? 'flat' : undefined,
    },
    purpose: state.purpose.trim(),
    unmasked: state.unmasked || undefined,
    notify: state.email.trim() ? { email: state.email.trim() } : undefined,
  };
};

const isSchedulable = (name: string): boolean => name === 'areaId' || name === 'contractId';

/** Whether the request can be scheduled: it names no person or order. */
export const isRepeatable = (kind: ReportKind | undefined, { parameters = {} }: ReportBody): boolean =>
  (kind?.parameters.some(({ name }) => isSchedulable(name)) ?? false) &&
  (kind?.parameters.every(({ name, required }) => !required || isSchedulable(name)) ?? false) &&
  Object.entries(parameters).every(
    ([name, value]) => value === undefined || name === 'details' || isSchedulable(name),
  );

/** What each report of a schedule covers. `previous` is the day, week or month before it. */
export type Covered = 'previous' | 'month' | 'all';

/** The choices for a schedule. Thirty days would miss or repeat some of a month's orders. */
export const coveredOptions = (every: keyof typeof repeatWords): { value: Covered; name: string }[] => [
  { value: 'previous', name: previousWords[every] },
  ...(every === 'month' ? [] : [{ value: 'month' as const, name: 'Os 30 dias anteriores' }]),
  { value: 'all', name: 'Todas as ordens' },
];

/** Converts a request to the `report` and `days` of a schedule. */
export const scheduleBody = (
  every: keyof typeof repeatWords,
  covered: Covered,
  { from: _from, to: _to, ...report }: ReportBody,
) => ({
  days: ({ previous: every === 'day' ? 1 : undefined, month: 30, all: 'all' } as const)[covered],
  report,
});
