import { defineNotice } from '../../shared/notice.ts';

export const inexactColumnsNotice = defineNotice({
  code: 'lake.inexact_columns',
  harmlessBecause: "The column has the type and the values that the user's SQL gives it.",
  message: ({ label, gained }: { label: string; gained: readonly string[] }) =>
    `${label} stores ${gained.join(', ')} in floating point; for exact amounts, write * 0.01 for / 100, or cast to DECIMAL(18, 2). A rate or ratio needs no change`,
});

export const declassifiedColumnMissingNotice = defineNotice({
  code: 'lake.declassified_column_missing',
  harmlessBecause: 'The line lifts no mask, so nothing more is shown.',
  message: ({ label, column }: { label: string; column: string }) =>
    `${label}: \`-- declassify ${column}:\` has no effect, because the result has no such column`,
});

export const formerCommentNotice = defineNotice({
  code: 'lake.former_comment',
  harmlessBecause: 'The column keeps its mask.',
  message: ({ label, column }: { label: string; column: string }) =>
    `${label}: \`-- declassify ${column}:\` was not in force when this file was last built, so ${column} keeps its mask. ` +
    'Reword the line if it is a comment: the next edit of the file lifts the mask.',
});

export const manifestsMovedNotice = defineNotice({
  code: 'lake.manifests_moved',
  harmlessBecause: "The user changed the partitions, and the lake's table has the same rows.",
  message: ({ table }: { table: string }) =>
    `${table} gets other partitions, so its Hive manifests move. Drop its external table, and create it again with the statement of \`lastro table hive ${table}\``,
});

export const rebuiltOnceNotice = defineNotice({
  code: 'lake.rebuilt_once',
  harmlessBecause: 'A rebuild computes the table from its definition and its sources.',
  message: ({ label, correction }: { label: string; correction: string }) =>
    `${label} is rebuilt once: ${correction}`,
});

export const athenaLiteralNotice = defineNotice({
  code: 'lake.athena_literal',
  harmlessBecause: "The model declares itself portable, so its author chose the engine's own arithmetic.",
  message: ({ label }: { label: string }) =>
    `${label}: Athena reads a literal such as 1.15 as a double; cast it to DECIMAL, or remove the model's dialect`,
});

export const ranUntranslatedNotice = defineNotice({
  code: 'lake.ran_untranslated',
  harmlessBecause: "DuckDB rejects the SQL, so it can only be meant in the other engine's dialect.",
  message: ({ label, name }: { label: string; name: string }) =>
    `${label} ran untranslated, since only ${name} accepts it, so 7 / 2 is 3; declare the dialect trino to confirm`,
});

export const engineChosenNotice = defineNotice({
  code: 'lake.engine_chosen',
  harmlessBecause:
    "DuckDB defines a model's rows. Another engine's own rows count only if the model declares a dialect.",
  message: ({ label, placement }: { label: string; placement: string }) => `${label} ${placement}`,
});

export const evaluatedOnDuckdbNotice = defineNotice({
  code: 'lake.evaluated_on_duckdb',
  harmlessBecause: "DuckDB defines the query's result, so only the time changes.",
  message: ({ label, cause }: { label: string; cause: string }) =>
    `${label} is evaluated on DuckDB: ${cause}`,
});
