/** The form of an English noun that agrees with a count. Both forms may end in a verb: `row is`, `rows are`. */
export const nounFor = (count: number | bigint, noun: string, plural = `${noun}s`): string =>
  Number(count) === 1 ? noun : plural;

/** A count with its English noun: `1 row`, `1,200 rows`. */
export const counted = (count: number | bigint, noun: string, plural?: string): string =>
  `${count.toLocaleString('en-US')} ${nounFor(count, noun, plural)}`;

/** Like `counted`, without thousands separators, for output that scripts may read: `1200 rows`. */
export const plainCount = (count: number | bigint, noun: string, plural?: string): string =>
  `${count} ${nounFor(count, noun, plural)}`;
