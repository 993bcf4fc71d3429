/** The time zone in which the order desk counts days. */
export const brazilZone = 'America/Sao_Paulo';

// The formats are made on first use, because a process's first one loads ICU's data, which most commands never need.
let day: Intl.DateTimeFormat | undefined;
let time: Intl.DateTimeFormat | undefined;

let last = { second: Number.NaN, day: '' };

/**
 * Returns an instant's date in São Paulo, such as `2026-12-18`. The result is cached for the second, since
 * most calls ask about the present.
 */
export const dayInBrazil = (instant: Date): string => {
  day ??= new Intl.DateTimeFormat('sv-SE', { timeZone: brazilZone });

  const second = Math.floor(instant.getTime() / 1000);
  if (second !== last.second) last = { second, day: day.format(instant) };
  return last.day;
};

/** Formats a date and time in São Paulo for display: `18/12/2026, 14:30`. */
export const timeInBrazil = (instant: Date): string => {
  time ??= new Intl.DateTimeFormat('pt-BR', { timeZone: brazilZone, dateStyle: 'short', timeStyle: 'short' });
  return time.format(instant);
};
