/** A count with its English noun: `1 row`, `1,200 rows`. */
export const counted = (count: number | bigint, noun: string, plural = `${noun}s`): string =>
  `${count.toLocaleString('en-US')} ${Number(count) === 1 ? noun : plural}`;
