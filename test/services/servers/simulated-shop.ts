import { definePipeline } from '../../../src/pipelines/define.ts';
import type { Pipeline } from '../../../src/pipelines/definition/declaration.ts';
import { jsonResponse, type TestApi } from '../builders/pipelines.ts';

const dayMs = 86_400_000;
const firstDay = Date.parse('2024-01-01');

/** The date of a day, counted from Monday, 1 January 2024. */
export const dateOf = (day: number): string => new Date(firstDay + day * dayMs).toISOString().slice(0, 10);

export type Sale = { id: number; day: number; total: number | string; coupon?: string; paid_at?: string };

/** A shop whose API returns the sales of a single date, or of a range. A test changes its sales and its faults. */
export const simulatedShop = () => {
  const shop = {
    sales: [] as Sale[],
    /** The name under which the API sends `total`. Undefined if it omits the field. */
    totalField: 'total' as string | undefined,
    /** Answers every request with 200 and no records. */
    isBlank: false,
    /** The requested days, each as often as it was the first of a request. */
    requested: [] as number[],

    api: (({ url }) => {
      const query = new URL(url).searchParams;
      const dayIn = (name: string): number =>
        (Date.parse(query.get(name) ?? query.get('day') ?? '') - firstDay) / dayMs;
      shop.requested.push(dayIn('day'));

      const found = shop.isBlank
        ? []
        : shop.sales.filter(({ day }) => dayIn('day') <= day && day <= dayIn('until'));
      const { totalField } = shop;
      return jsonResponse(
        found.map(({ total, day, ...others }) => ({ ...others, ...(totalField && { [totalField]: total }) })),
      );
    }) as TestApi,

    sell: (day: number, count: number): void => {
      for (let at = 0; at < count; at++) shop.sales.push({ id: shop.sales.length + 1, day, total: 10 + at });
    },

    pipeline: (name: string, { path = '/sales?day={from:date}', lookback = 0 } = {}): Pipeline =>
      definePipeline({
        name,
        about: "a shop's sales",
        source: { kind: 'http', base: 'https://shop.example', path },
        windows: [{ every: 'day', from: dateOf(0), lookback }],
        silver: {
          columns: {
            id: { type: 'long' },
            total: { type: 'decimal(18,2)' },
            coupon: { type: 'string' },
            paid_at: { type: 'date' },
          },
          key: ['id'],
        },
      }),
  };
  return shop;
};
