// The one list of the extensions that Lastro reads. It stands apart from the formats, so that a command's help and a
// query without files do not load the readers.

/**
 * A folder load reads the first of these groups that the folder contains. Exports often lie beside their CSV copy or a
 * manifest, so it reads the files of later groups only if they have the same columns.
 */
export const extensionGroups: readonly (readonly string[])[] = [
  ['csv', 'tsv', 'txt', 'xlsx', 'parquet', 'ndjson', 'jsonl'],
  ['xls', 'ofx', 'ret'],
  ['xlsm', 'json'],
];
