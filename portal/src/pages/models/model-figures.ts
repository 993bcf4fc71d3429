import type { CreditModel } from '../../../../src/client/openapi.ts';
import { monthOf } from '../../format.ts';
import { severities } from '../../words/severity.ts';
import { upperFirst } from '../../words/words.ts';

type Month = CreditModel['figures'][number];

/**
 * One month of a chart line. `estimated` also has a value in the last month with known outcomes, so that the
 * dotted line of estimates joins the solid line of observed values.
 */
export type Point = {
  readonly month: string;
  readonly known: number | null;
  readonly estimated: number | null;
};

/**
 * Builds a chart line of known values, continued with expected values for the months whose loan outcomes are
 * not yet known.
 */
export const lineOf = (
  figures: readonly Month[],
  known: (month: Month) => number | null | undefined,
  expected: (month: Month) => number | null | undefined = () => null,
): Point[] => {
  const last = figures.findLastIndex((month) => typeof known(month) === 'number');
  return figures.map((month, index) => ({
    month: month.month,
    known: known(month) ?? null,
    estimated: index === last ? (known(month) ?? null) : index > last ? (expected(month) ?? null) : null,
  }));
};

/** Builds a chart line that is solid for the months whose figure is final, and dotted for the later ones. */
export const lineSoFar = (
  figures: readonly Month[],
  figure: (month: Month) => number | null | undefined,
  isFinal: (month: Month) => boolean = ({ unfinished }) => !unfinished,
): Point[] => {
  const lastFinal = figures.findLast(isFinal)?.month ?? '';
  return lineOf(figures, (each) => (each.month <= lastFinal ? figure(each) : null), figure);
};

type Scores = NonNullable<CreditModel['scores']>;

const maxBands = 16;

const applicationsOf = (scores: Scores['recent']['scores']): number =>
  scores.reduce((total, { applications }) => total + applications, 0);

/** Groups scores into bands of equal width, with each band's share of the recent and of the training applications. */
export const scoreBands = ({
  recent,
  training,
}: Scores): { name: string; recent: number | null; training: number | null }[] => {
  const all = [...recent.scores, ...(training?.scores ?? [])].map(({ score }) => score);
  const [lowest, highest] = [Math.min(...all), Math.max(...all)];
  const width = 10 * Math.max(1, Math.ceil((highest - lowest) / maxBands / 10));

  const shareFrom = (from: number, scores: Scores['recent']['scores'] = []): number | null => {
    const total = applicationsOf(scores);
    const inBand = scores.filter(({ score }) => score >= from && score < from + width);
    return total > 0 ? applicationsOf(inBand) / total : null;
  };

  const bands = [];
  for (let from = Math.floor(lowest / width) * width; from <= highest; from += width) {
    bands.push({
      name: `${from}–${from + width - 1}`,
      recent: shareFrom(from, recent.scores),
      training: shareFrom(from, training?.scores),
    });
  }
  return bands;
};

/** Names the months of some applications, as the end of a phrase. Empty if they have no dates. */
export const periodWords = ({ from, to }: Pick<Scores['recent'], 'from' | 'to'>): string => {
  if (from === null || to === null) {
    return '';
  }
  return from === to ? `, de ${monthName(to)}` : `, de ${monthName(from)} a ${monthName(to)}`;
};

/** Formats an amount for a chart's scale: `1250000` becomes `1,25 mi`. */
export const shortAmount = (value: number): string =>
  value.toLocaleString('pt-BR', { notation: 'compact', maximumSignificantDigits: 3 });

/** Returns the latest month that has a known value. */
export const newest = (line: readonly Point[]): { month: string; value: number } | null => {
  const found = line.findLast(({ known }) => known !== null);
  return found && found.known !== null ? { month: found.month, value: found.known } : null;
};

/** Formats a month: `2026-05-01` becomes `mai/26`. */
export const monthName = (iso: string): string => monthOf(iso).replace(/\/\d\d/, '/');

/** Formats a number with fixed decimals: `0.7851` with three places becomes `0,785`. */
export const decimal = (value: number | null | undefined, places: number): string =>
  value === null || value === undefined
    ? '–'
    : value.toLocaleString('pt-BR', { minimumFractionDigits: places, maximumFractionDigits: places });

/** Formats the KS statistic on a scale of 0 to 100. */
export const ks = (value: number | null | undefined): string => decimal(value && value * 100, 1);

/** Titles of the model alerts, most serious first. */
const alertTitles = [
  ['auc', 'O modelo separa bons e maus pagadores pior do que devia'],
  ['default_rate', 'A inadimplência não é a que o modelo esperava'],
  ['early_defaults', 'Os contratos recentes já têm mais inadimplência do que o esperado'],
  ['quality', 'Faltam dados nas propostas'],
  ['late_outcomes', 'As inadimplências deixaram de chegar'],
  ['volume', 'O volume de propostas mudou'],
  ['approval_rate', 'A taxa de aprovação mudou'],
  ['portfolio', 'Os números da carteira mudaram'],
] as const;

/** Returns a model's health status, titled after its most serious alert. */
export const modelWords = ({
  alerts,
  measuredAt,
  measured,
  retiredAt,
}: Pick<CreditModel, 'alerts' | 'measuredAt' | 'measured' | 'retiredAt'>): {
  tone: 'good' | 'warn' | 'bad' | 'off';
  word: string;
  title: string;
} => {
  if (retiredAt) return { tone: 'off', word: 'Aposentado', title: 'O modelo não decide nem é monitorado' };
  if (measuredAt === null)
    return { tone: 'off', word: 'Sem medição', title: 'O modelo ainda não foi medido' };
  if (alerts.length === 0 && measured === false)
    return { tone: 'off', word: 'Sem medição', title: 'Não havia propostas nem decisões para medir' };
  if (alerts.length === 0)
    return { tone: 'good', word: 'Em ordem', title: 'O modelo decide como se esperava' };
  const isCritical = alerts.some(({ severity }) => severity === 'critical');
  const worst = alerts.filter(({ severity }) => !isCritical || severity === 'critical');
  const [, title = 'O perfil das propostas mudou'] =
    alertTitles.find(([name]) => worst.some((alert) => alert.name === name)) ?? [];
  return { ...severities[isCritical ? 'critical' : 'warning'], title };
};

/** Writes a model's key as a title: `giro_pj` becomes "Giro PJ". */
export const modelName = (key: string): string =>
  upperFirst(key.replaceAll('_', ' ').replaceAll(/\bp[fj]\b/g, (kind) => kind.toUpperCase()));
