import { type ColumnRule, commonLeniencies } from '../../platform/columns/rule.ts';
import type { Silver, SilverColumn } from './declaration.ts';

/** Returns the parsing rule for a silver column. */
export const silverRule = ({ rules }: Silver, column: SilverColumn): ColumnRule => {
  const { type, decimal, dateOrder, format, zone } = column;
  const accept = column.accept ?? (rules === 'common' ? commonLeniencies : []);
  return { type: type.replaceAll(' ', '') as ColumnRule['type'], accept, decimal, dateOrder, format, zone };
};
