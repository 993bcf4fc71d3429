const decimalOf = (type: string): { whole: number; scale: number } | undefined => {
  if (type === 'int' || type === 'long') return { whole: type === 'int' ? 10 : 19, scale: 0 };
  const [, precision, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(type) ?? [];
  return scale === undefined ? undefined : { whole: Number(precision) - Number(scale), scale: Number(scale) };
};

/** The narrowest type for a column that has these two types in different files. */
export const commonType = <Type extends string>(a: Type, b: Type): Type => {
  if (a === b) return a;
  const common = (): string => {
    const [first, second] = [decimalOf(a), decimalOf(b)];
    if (first && second) {
      const [whole, scale] = [Math.max(first.whole, second.whole), Math.max(first.scale, second.scale)];
      return scale === 0 && whole <= 19 ? 'long' : `decimal(${Math.min(38, whole + scale)},${scale})`;
    }
    if ([a, b].every((type) => decimalOf(type) || type === 'double' || type === 'float')) return 'double';
    if ([a, b].every((type) => /^(date|timestamp)/.test(type)))
      return [a, b].includes('timestamptz' as Type) ? 'timestamptz' : 'timestamp';
    return 'string';
  };
  return common() as Type;
};

/** Whether `type` widens to `other`, or has fewer decimal places. */
export const isNarrowerType = (type: string, other: string): boolean => {
  const [first, second] = [decimalOf(type), decimalOf(other)];
  const hasFewerPlaces = first !== undefined && second !== undefined && first.scale < second.scale;

  return hasFewerPlaces || (type !== other && commonType(type, other) === other);
};
