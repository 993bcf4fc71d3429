/** The characters that backslash escapes stand for in COPY's text format, by escape letter. */
const unescaped: Readonly<Record<string, string>> = {
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/** The values of one line of COPY text; null for `\N`. */
export const fieldsOf = (line: string): (string | null)[] =>
  line
    .split('\t')
    .map((field) =>
      field === '\\N' ? null : field.replace(/\\(.)/g, (_, letter: string) => unescaped[letter] ?? letter),
    );

/** Returns all lines of a COPY text that is small enough to fit in memory. */
export const linesOf = async (blocks: AsyncIterable<Buffer> | Iterable<Buffer>): Promise<string[]> =>
  Buffer.concat(await Array.fromAsync(blocks))
    .toString()
    .split('\n')
    .slice(0, -1);

/** Returns the last line of a block of complete rows, without its line break. */
export const lastLineOf = (block: Buffer): string => {
  const end = block.length - 1;
  return block.toString('utf8', end > 0 ? block.lastIndexOf(10, end - 1) + 1 : 0, end);
};
