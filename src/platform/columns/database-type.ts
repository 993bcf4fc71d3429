/** The lake type that holds a database column's values. `numeric` is a decimal whose digits only its values show. */
export type DatabaseType =
  | 'boolean'
  | 'int'
  | 'long'
  | 'float'
  | 'double'
  | 'date'
  | 'time'
  | 'timestamp'
  | 'timestamptz'
  | 'uuid'
  | 'binary'
  | 'string'
  | `decimal(${number},${number})`
  | 'numeric';

export const decimalType = (precision: number, scale: number): DatabaseType =>
  precision >= 1 && precision <= 38 && scale <= precision ? `decimal(${precision},${scale})` : 'numeric';

/** The type for a `numeric` column whose values have at most so many digits before and after the point. */
export const fittingDecimal = (whole: number, scale: number): `decimal(38,${number})` | 'string' => {
  const places = Math.max(scale, 9);
  return whole + places <= 38 ? `decimal(38,${places})` : 'string';
};
