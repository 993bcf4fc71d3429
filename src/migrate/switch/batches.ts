/** SQL Server limits a batch to 65,536 packets, and compiles all of it before it starts. */
const maxStatements = 500;
const maxCharacters = 4_000_000;

const batchesOf = (statements: readonly string[]): string[][] => {
  const batches: string[][] = [];
  let characters = 0;

  for (const statement of statements) {
    const batch = batches.at(-1);
    characters += statement.length;
    if (batch && batch.length < maxStatements && characters <= maxCharacters) batch.push(statement);
    else {
      batches.push([statement]);
      characters = statement.length;
    }
  }
  return batches;
};

/**
 * Ends a batch and starts the next, which runs only if this one reached its end. A client that continues after an error
 * would otherwise commit part of the changes. With XACT_ABORT, THROW rolls the transaction back.
 */
const boundary = (batch: number): string[] => {
  const mark = `0x${batch.toString(16).padStart(8, '0')}`;
  return [
    `SET CONTEXT_INFO ${mark};`,
    'GO',
    `IF @@TRANCOUNT = 0 OR COALESCE(SUBSTRING(CONTEXT_INFO(), 1, 4), 0x00) <> ${mark}`,
    "  THROW 50000, 'An earlier batch failed, so nothing was changed.', 1;",
  ];
};

/** The statements of one transaction as a script for sqlcmd, divided into batches. */
export const scriptText = (statements: readonly string[]): string => {
  const start = statements.indexOf('BEGIN TRANSACTION;') + 1;
  const [first = [], ...others] = batchesOf(statements.slice(start));
  // An earlier attempt in the same session may have left its mark.
  const reset = others.length > 0 ? ['SET CONTEXT_INFO 0x00000000;'] : [];

  const rest = others.flatMap((batch, at) => [...boundary(at + 1), ...batch]);
  return `${[...reset, ...statements.slice(0, start), ...first, ...rest].join('\n')}\n`;
};
