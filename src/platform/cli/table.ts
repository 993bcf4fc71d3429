type Row = Record<string, string | number>;

/** Formats rows as a text table with columns sized to their contents and numbers right-aligned. */
export const table = (rows: readonly Row[]): string => {
  const names = Object.keys(rows[0] ?? {});
  const widths = names.map((name) => Math.max(name.length, ...rows.map((row) => String(row[name]).length)));
  const line = (cells: (string | number)[]): string =>
    cells
      .map((cell, index) =>
        typeof cell === 'number'
          ? String(cell).padStart(widths[index] ?? 0)
          : cell.padEnd(widths[index] ?? 0),
      )
      .join('  ')
      .trimEnd();
  return [line(names), ...rows.map((row) => line(names.map((name) => row[name] ?? '')))].join('\n');
};

/** Replaces control characters, so that text from a file or a client cannot drive the terminal. */
export const printable = (text: string): string => text.replace(/\p{Cc}/gu, ' ');

/** Formats rows like `table`, but replaces control characters in the cells, for untrusted text. */
export const printableTable = (rows: readonly Row[]): string =>
  table(
    rows.map((row) =>
      Object.fromEntries(
        Object.entries(row).map(([name, cell]) => [name, typeof cell === 'string' ? printable(cell) : cell]),
      ),
    ),
  );
