/**
 * The sources of regular expressions that match a CSV line one after another, with its line ending. One expression for
 * a wide line would be compiled anew whenever a column changes, and V8 does not optimise one above 20 kB.
 */
export type LinePattern = readonly string[];

/** Returns the offset after the line that begins at `start`, or undefined if the line does not match. */
export type LineMatcher = (text: string, start: number) => number | undefined;

/** Returns a function that compiles a pattern. It reuses the parts that the pattern shares with the one before. */
export const openLineCompiler = (): ((pattern: LinePattern) => LineMatcher) => {
  let last: { readonly pattern: LinePattern; readonly parts: readonly RegExp[] } = { pattern: [], parts: [] };

  return (pattern) => {
    const parts = pattern.map(
      (source, at) => (source === last.pattern[at] ? last.parts[at] : undefined) ?? new RegExp(source, 'y'),
    );
    last = { pattern, parts };

    return (text, start) => {
      let end = start;
      for (const part of parts) {
        part.lastIndex = end;
        if (!part.test(text)) return undefined;
        end = part.lastIndex;
      }
      return end;
    };
  };
};
