import { isoDay } from '../../format.ts';

export const periods = [
  { value: '7', name: 'Últimos 7 dias' },
  { value: '30', name: 'Últimos 30 dias' },
  { value: '90', name: 'Últimos 90 dias' },
  { value: '365', name: 'Últimos 12 meses' },
] as const;

/** Returns the first and last day, inclusive, of a period that ends today. */
export const periodOf = (days: string | undefined, now = new Date()): { from: string; to: string } => {
  const known = periods.find(({ value }) => value === days)?.value ?? '30';
  return { from: isoDay(new Date(now.getTime() - (Number(known) - 1) * 86_400_000)), to: isoDay(now) };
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
