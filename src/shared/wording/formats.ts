// Amounts, dates and counts as Brazilians write them.

/** Created on first use, because loading the locale would delay every command. */
let currency: Intl.NumberFormat | undefined;

/** Formats cents as reais, with a non-breaking space: `R$ 125.000,00`. */
export const money = (cents: number): string => {
  currency ??= new Intl.NumberFormat('pt-BR', { style: 'currency', currency: 'BRL' });
  return currency.format(cents / 100);
};

/** Like `money`, with an ordinary space, for a terminal. */
export const plainMoney = (cents: number): string => money(cents).replace(/\s/, ' ');

/** Formats a calendar date without time zone conversion: `2026-11-25` becomes `25/11/2026`. */
export const dayWords = (day: string): string => day.split('-').reverse().join('/');

/** A count with its Portuguese noun: `1 ordem`, `1.200 ordens`. */
export const quantity = (count: number, noun: string, plural = `${noun}s`): string =>
  `${count.toLocaleString('pt-BR')} ${count === 1 ? noun : plural}`;

/** Formats an RFC 3339 instant in São Paulo's time: `25/11/2026, 14:30`. */
export const momentWords = (instant: string): string =>
  new Date(instant).toLocaleString('pt-BR', {
    timeZone: 'America/Sao_Paulo',
    dateStyle: 'short',
    timeStyle: 'short',
  });
