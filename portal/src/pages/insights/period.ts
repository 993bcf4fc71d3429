import { isoDay } from '../../format.ts';
import { upperFirst } from '../../words/words.ts';

const recentPeriods = [
  { value: '7', name: 'Últimos 7 dias' },
  { value: '30', name: 'Últimos 30 dias' },
  { value: '90', name: 'Últimos 90 dias' },
  { value: '365', name: 'Últimos 12 meses' },
];

const monthName = new Intl.DateTimeFormat('pt-BR', { month: 'long', year: 'numeric', timeZone: 'UTC' });

/** Returns a day of the month that is `offset` months after `month` (`2026-11`). Day 0 is the last of the month before. */
const dayIn = (month: string, offset: number, day: number): Date =>
  new Date(Date.UTC(Number(month.slice(0, 4)), Number(month.slice(5, 7)) - 1 + offset, day));

/** The periods on offer: numbers of days that end today, then this calendar month and the twelve before it. */
export const periodsOf = (now = new Date()): { value: string; name: string }[] => [
  ...recentPeriods,
  ...Array.from({ length: 13 }, (_, back) => {
    const first = dayIn(isoDay(now), -back, 1);
    return { value: first.toISOString().slice(0, 7), name: upperFirst(monthName.format(first)) };
  }),
];

/** Returns the period on offer with this value, or else the last 30 days. */
export const chosenPeriod = (value: string | undefined, now = new Date()): string =>
  periodsOf(now).find((one) => one.value === value)?.value ?? '30';

/** Returns the first and last day, inclusive, of a period. It ends today at the latest. */
export const periodOf = (value: string | undefined, now = new Date()): { from: string; to: string } => {
  const [chosen, today] = [chosenPeriod(value, now), isoDay(now)];
  if (!chosen.includes('-'))
    return { from: isoDay(new Date(now.getTime() - (Number(chosen) - 1) * 86_400_000)), to: today };

  const last = today.startsWith(chosen) ? today : dayIn(chosen, 1, 0).toISOString().slice(0, 10);
  return { from: `${chosen}-01`, to: last };
};

const share = new Intl.NumberFormat('pt-BR', {
  style: 'percent',
  minimumFractionDigits: 1,
  maximumFractionDigits: 1,
});
const points = new Intl.NumberFormat('pt-BR', { maximumFractionDigits: 1 });
const whole = new Intl.NumberFormat('pt-BR', { style: 'percent', maximumFractionDigits: 0 });

const compactMoney = new Intl.NumberFormat('pt-BR', {
  style: 'currency',
  currency: 'BRL',
  notation: 'compact',
  minimumFractionDigits: 0,
  maximumFractionDigits: 1,
});

/** Formats a sum of cents for a headline: `R$ 24,3 mi`. */
export const roundMoney = (cents: number): string => compactMoney.format(cents / 100);

/** Formats a share: `0.823` becomes `82,3%`, and null becomes a dash. */
export const percent = (value: number | null): string => (value === null ? '–' : share.format(value));

/**
 * Describes the relative change from the previous period: `8% a mais`. Returns null if the previous value was
 * zero.
 */
export const growth = (now: number, before: number): string | null => {
  if (before === 0) return null;
  const change = now / before - 1;
  if (Math.abs(change) < 0.005) return 'como antes';
  return `${whole.format(Math.abs(change))} a ${change > 0 ? 'mais' : 'menos'}`;
};

/** Describes the change of a share in percentage points: `queda de 1,2 ponto`. */
export const movement = (
  now: number | null,
  before: number | null,
): { words: string; isFall: boolean } | null => {
  if (now === null || before === null) return null;
  const change = Math.round((now - before) * 1_000) / 10;
  if (change === 0) return { words: 'como antes', isFall: false };
  const size = Math.abs(change);
  return {
    words: `${change < 0 ? 'queda' : 'alta'} de ${points.format(size)} ${size < 2 ? 'ponto' : 'pontos'}`,
    isFall: change < 0,
  };
};

/** `812` is `812 ms`, `1900` is `1,9 s`, `75000` is `1 min`. */
export const duration = (ms: number | null): string => {
  if (ms === null) return '–';
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  if (ms < 60_000) return `${points.format(ms / 1_000)} s`;
  if (ms < 3_600_000) return `${Math.round(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${points.format(ms / 3_600_000)} h`;
  return `${points.format(ms / 86_400_000)} dias`;
};
