// What the manual says about holds and retention periods, for a bank in which no area sets evidenceRetentionDays.
// It imports nothing from the product.

export type ModelOrder = {
  readonly id: string;
  readonly place: 'desk' | 'archive';
  readonly area: string;
  readonly company: string;
  readonly person: string;
  /** Whole years since its decision or last update; it is a few weeks older than that. */
  readonly years: number;
};

/** An area's period. `isConfirmed`: it was set with `lastro retention`, not `archive area`. */
type Period = { readonly years: number; readonly isConfirmed: boolean };

export type Rules = {
  /** The subjects of the holds in force. */
  readonly holds: Set<string>;
  readonly periods: Map<string, Period>;
};

const defaultYears = 10;

export const isHeld = ({ holds }: Rules, { id, area, company, person }: ModelOrder): boolean =>
  [id, area, company, person].some((subject) => holds.has(subject));

/** How many years an order is kept. Undefined: it has no period, so it never expires. */
const yearsKept = (period: Period | undefined, { place }: ModelOrder): number | undefined => {
  if (place === 'archive' || period?.isConfirmed) return period?.years;
  return Math.max(defaultYears, period?.years ?? 0);
};

export const isExpired = (rules: Rules, order: ModelOrder): boolean =>
  !isHeld(rules, order) && order.years >= (yearsKept(rules.periods.get(order.area), order) ?? Infinity);

export const isErasable = (rules: Rules, order: ModelOrder): boolean =>
  !isHeld(rules, order) && order.years >= (yearsKept(rules.periods.get(order.area), order) ?? defaultYears);

/** What `lastro retention` must say before it sets a period: whether it asks, and how many orders would go. */
export const shortening = (rules: Rules, orders: readonly ModelOrder[], area: string, years: number) => {
  const before = (order: ModelOrder): number => yearsKept(rules.periods.get(area), order) ?? 0;
  const shortened = orders.filter(
    (order) => order.place === 'desk' && order.area === area && years < before(order),
  );

  return {
    asks: shortened.length > 0 || years < (rules.periods.get(area)?.years ?? 0),
    due: shortened.filter((order) => order.years >= years && order.years < before(order)).length,
  };
};

/** Whether a former director's entry in their company's mandate must stay. Every desk order of the company cites it. */
export const isMandateHeld = (
  rules: Rules,
  orders: readonly ModelOrder[],
  person: string,
  company: string,
): boolean =>
  rules.holds.has(person) ||
  rules.holds.has(company) ||
  orders.some((order) => order.place === 'desk' && order.company === company && isHeld(rules, order));
