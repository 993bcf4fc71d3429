import type { Check } from './declaration.ts';

/**
 * Returns a check's name, by default its kind and columns (`range valor`). Its past results are keyed by the
 * name, so the name must not depend on the check's position in the list.
 */
export const checkName = (check: Check): string => {
  if (check.name !== undefined) return check.name;
  if ('columns' in check) return `${check.kind} ${check.columns.join(', ')}`;
  return 'column' in check ? `${check.kind} ${check.column}` : check.kind;
};
