import type { Table } from '../lake/lake.ts';

/** The formats that `--format` names. Without it, each JSON value of a file is a document. */
export const inputFormats = ['cloudwatch-logs'] as const;

export type InputFormat = (typeof inputFormats)[number];

/** A table remembers its format, so that later runs, their assistants and replays read alike. */
export const formatProperty = 'lastro.input-format';

export const storedFormat = (table: Table | null): InputFormat | undefined =>
  inputFormats.find((format) => format === table?.metadata.properties[formatProperty]);

export const logsAdvice = 'for a row per log event of CloudWatch Logs, pass --format cloudwatch-logs';
