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

/** The decimal type for numbers that must stay exact, or text if 38 digits cannot hold them all. */
const exactType = ({ digits, flags }: Profile, minScale: number): ColumnType => {
  const { whole, usedScale = 0 } = digits['.'];
  const scale = Math.max(minScale, usedScale, usedScale > 0 ? 2 : 0);
  return flags.exponent || whole + scale > 38 ? 'string' : `decimal(38,${scale})`;
};

const integerDigits: Partial<Record<ColumnType, { precision: number; scale: number }>> = {
  int: { precision: 9, scale: 0 },
  long: { precision: 18, scale: 0 },
};

const widerExact = (type: ColumnType, profile: Profile): ColumnType => {
  const room = integerDigits[type] ?? decimalDigits(type);
  if (!room) return type;

  const { whole, usedScale = 0 } = profile.digits['.'];
  const fits = !profile.flags.exponent && usedScale <= room.scale && whole <= room.precision - room.scale;
  return fits ? type : exactType(profile, room.scale);
};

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
  if (!isTemporal(type)) {
    return profile.flags.exact ? widerExact(type, profile) : widerNumber(title, type, profile, mark);
  }
  if (profile.flags.zone) return 'timestamptz';
  return type === 'date' && profile.flags.timeOfDay ? 'timestamp' : type;
};
