import { z } from 'zod';
import { loadTable, type ModelDeps, type ModelError, StrayRowError, scan } from '../../lake/lake.ts';
import { allRows, quoteText } from '../../platform/duckdb/session.ts';

/** Matches the value that one of DuckDB's conversion errors quotes. */
const rejectedValue = /(?:Conversion|Invalid Input) Error: [^'"]*(['"])(.*?)\1/;

/** The advice never includes TRY_CAST, which would empty a column whose values all have this form. */
const adviceFor = (value: string, message: string): string => {
  const mayBeDecimal =
    value !== '' && z.base64().safeParse(value).success && /to '?(DECIMAL|DOUBLE|FLOAT|INT)/.test(message);

  return mayBeDecimal
    ? 'if it is a decimal of Kafka Connect or Debezium, in Base64, read it with connect_decimal(text, scale)'
    : 'convert such text before the cast, or use nullif(text, value) if it stands for a missing value; --schema sends such events to the quarantine on arrival';
};

/**
 * Describes a domain's failure in one line, since workers and incidents quote only the last line of a command's
 * output. If a value could not be converted, it names the newest file that has this value.
 */
export const describeFailure = async (deps: ModelDeps, error: ModelError, table: string): Promise<string> => {
  // DuckDB may quote a whole document, with its personal data.
  const line = error.message
    .replace(/'[{[].*[}\]]'(?= to )|(?<=numerical: )[{[].*[}\]]/s, '(a JSON value)')
    .replace(/\n+LINE \d+:.*\n *\^/, '')
    .replaceAll(/\s*\n\s*/g, ' ');
  if (error instanceof StrayRowError) return `${line}, or add the line \`-- refresh: full\``;

  const value = rejectedValue.exec(line)?.[2];
  if (value === undefined) return line;

  using events = await scan(deps, await loadTable(deps.lake, table));
  const [found] = await allRows(
    deps.session.connection,
    `SELECT object_key, position FROM ${events.relation} WHERE contains(document, ${quoteText(JSON.stringify(value))})
     ORDER BY ingested_at DESC, object_key, position LIMIT 1`,
  );
  return found
    ? `${line} (the value is in ${found['object_key']}#${found['position']}; ${adviceFor(value, line)})`
    : line;
};
