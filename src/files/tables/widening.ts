import { type ColumnType, decimalDigits, isTemporal } from '../../platform/columns/rule.ts';
import { hasWord, namesMoney } from '../../platform/columns/vocabulary.ts';
import type { DecimalMark } from '../../shared/written/number.ts';
import type { Profile } from './profile.ts';

/** The most decimal places of an inferred decimal. Beyond them only money stays exact. */
const maxScale = 10;
const maxMoneyScale = 20;

/** The type to which a decimal column widens for values with this many decimal places. */
export const typeForScale = (title: string, scale: number): ColumnType =>
  scale > (namesMoney(title) ? maxMoneyScale : maxScale) ? 'double' : `decimal(38,${scale})`;

/** The significant digits that a 32-bit float always keeps. */
const floatDigits = 6;

const widerNumber = (
  title: string,
  type: ColumnType,
  { digits, flags }: Profile,
  mark: DecimalMark,
): ColumnType => {
  const { whole, usedScale = 0 } = digits[mark];
  const exact = decimalDigits(type);
  if (exact) {
    const scale = Math.max(exact.scale, usedScale);
    const fits = scale === exact.scale && whole <= exact.precision - exact.scale;
    return fits || whole + exact.scale > 38 ? type : typeForScale(title, scale);
  }
  if (type === 'float' && whole + usedScale > floatDigits) return 'double';
  if (type !== 'int' && type !== 'long') return type;

  const isPadded = hasWord(title, 'quantity', 'measure') || (whole <= 2 && hasWord(title, 'ordinal'));
  if (flags.code && (!isPadded || hasWord(title, 'code'))) return 'string';
  if (usedScale > maxScale || flags.tiny || (flags.exponent && whole > 18)) return 'double';
  if (usedScale > 0) return `decimal(38,${Math.max(2, usedScale)})`;
  // Only some 19-digit numbers fit a 64-bit integer. The column still becomes `long`, and values that do not
  // fit are quarantined.
  return whole > 19 ? 'string' : whole > 9 ? 'long' : type;
};

/**
 * Returns a type that holds both the values of `type` and those of a file's column, as summarised in
 * `profile`. Non-numeric words do not widen a column.
 */
export const widerType = (
  title: string,
  type: ColumnType,
  profile: Profile,
  mark: DecimalMark = '.',
): ColumnType => {
  if (!isTemporal(type)) return widerNumber(title, type, profile, mark);
  if (profile.flags.zone) return 'timestamptz';
  return type === 'date' && profile.flags.timeOfDay ? 'timestamp' : type;
};
