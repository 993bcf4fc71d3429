/** The id and version by which an explanation refers to a rule. */
export type RuleName = { id: string; version: number };

/** Returns a locale's formatters for amounts and for dates in São Paulo time. */
export const formatsOf = (locale: 'pt-BR' | 'en-GB', currency: string) => {
  const timeZone = 'America/Sao_Paulo';
  const day = new Intl.DateTimeFormat(locale, { timeZone, dateStyle: locale === 'pt-BR' ? 'short' : 'long' });
  const time = new Intl.DateTimeFormat(locale, { timeZone, timeStyle: 'medium' });
  const amount = new Intl.NumberFormat(locale, { minimumFractionDigits: 2 });
  /** A timestamp that `Date` cannot parse (a leap second) is shown unchanged. */
  const shown = (rfc3339: string, show: (date: Date) => string): string => {
    const date = new Date(rfc3339.toUpperCase());
    return Number.isNaN(date.getTime()) ? rfc3339 : show(date);
  };
  return {
    /** Formats cents through a decimal string, so that large integers keep every digit. */
    money: (cents: number): string => `${currency} ${amount.format(`${cents}e-2` as `${number}`)}`,
    instant: (rfc3339: string): string =>
      shown(rfc3339, (date) => `${day.format(date)}, ${time.format(date).replace(/:00$/, '')}`),
    day: (rfc3339: string): string => shown(rfc3339, (date) => day.format(date)),
    /**
     * Formats the last day before an exclusive end: a membership or rule that ends at midnight last applied
     * on the previous day.
     */
    lastDay: (end: string): string => shown(end, (date) => day.format(date.getTime() - 1)),
  };
};
