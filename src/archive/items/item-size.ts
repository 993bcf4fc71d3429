import type { Attributes, AttributeValue } from './item.ts';

/**
 * Returns an item's size as DynamoDB bills it ("DynamoDB item sizes and formats" in the Developer Guide).
 * Names and strings count in UTF-8. A number takes approximately one byte per two significant digits, plus
 * one, plus one if negative. A boolean or null takes one byte; a list or map takes three, plus one per entry.
 */
export const itemBytes = (map: Attributes): number => {
  let bytes = 0;
  for (const name of Object.keys(map)) bytes += textBytes(name) + valueBytes(map[name] as AttributeValue);
  return bytes;
};

const textBytes = (text: string): number => Buffer.byteLength(text);

const numberBytes = (text: string): number => {
  const [mantissa = ''] = text.split(/[eE]/);
  const digits = mantissa.replace(/[^\d]/g, '').replace(/^0+|0+$/g, '');
  return Math.ceil(digits.length / 2) + 1 + (text.startsWith('-') ? 1 : 0);
};

const valueBytes = (value: AttributeValue): number => {
  if ('S' in value) return textBytes(value.S);
  if ('N' in value) return numberBytes(value.N);
  if ('B' in value) return value.B.length;
  if ('BOOL' in value || 'NULL' in value) return 1;
  if ('L' in value) return value.L.reduce((sum, each) => sum + 1 + valueBytes(each), 3);
  if ('M' in value) return 3 + Object.keys(value.M).length + itemBytes(value.M);
  if ('SS' in value) return value.SS.reduce((sum, each) => sum + textBytes(each), 0);
  if ('NS' in value) return value.NS.reduce((sum, each) => sum + numberBytes(each), 0);
  return value.BS.reduce((sum, each) => sum + each.length, 0);
};
