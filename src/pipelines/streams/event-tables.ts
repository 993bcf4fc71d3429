import {
  autoCompactionProperty,
  createTable,
  currentSchema,
  type DataFile,
  findTable,
  type Lake,
  type RowValue,
  rawColumns,
  screenEvents,
  screenRejectedEvents,
  type Table,
  type TableDefinition,
  writeRows,
} from '../../lake/lake.ts';
import type { Screening } from '../../platform/privacy/screening.ts';
import type { StreamEvent } from './event-source.ts';

type Columns = TableDefinition['columns'];

const placeColumns: Columns = [
  { name: 'particao', type: 'string', required: true, doc: 'Partition name in the source' },
  {
    name: 'posicao',
    type: 'long',
    required: true,
    doc: 'Position of the event, unique within its partition',
  },
  { name: 'publicado_em', type: 'timestamptz', required: true },
  { name: rawColumns.events.arrivedAt, type: 'timestamptz', required: true },
  { name: 'cabecalhos', type: 'string', required: true, doc: 'Headers, as a JSON list of names and values' },
];

/** The document is stored verbatim, so new event fields need no schema change. */
const eventColumns: Columns = [
  ...placeColumns,
  { name: rawColumns.events.key, type: 'string' },
  { name: rawColumns.events.document, type: 'string', doc: 'Value, as JSON; null for a tombstone' },
];

const quarantineColumns: Columns = [
  ...placeColumns,
  { name: 'chave', type: 'binary' },
  { name: rawColumns.streamQuarantine.bytes, type: 'binary' },
  { name: 'motivo', type: 'string', required: true },
];

export const eventTable = (stream: string): string => `bronze.${stream}`;
export const quarantineTable = (stream: string): string => `bronze.${stream}_quarentena`;

/**
 * Finds or creates an event table.
 * @throws Error if a table with other columns, such as a pipeline's, has that name
 */
const ensure = async (lake: Lake, name: string, columns: Columns): Promise<Table> => {
  const found = await findTable(lake, name);
  if (!found) {
    return createTable(lake, name, {
      columns,
      partitionBy: [{ column: 'lido_em', transform: 'day' }],
      properties: { [autoCompactionProperty]: 'true' },
    });
  }
  const [names, expected] = [currentSchema(found.metadata).fields, columns].map((each) =>
    each.map(({ name: column }) => column).join(', '),
  );
  if (names !== expected) {
    throw new Error(
      `${name} is not an event table: expected the columns ${expected}, found ${names}; give the stream another name`,
    );
  }
  return found;
};

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

type Sorted = { readonly key: string | null; readonly document: string | null } | { readonly reason: string };

/** Decodes an event's key and document, or returns the quarantine reason: invalid UTF-8 or invalid JSON. */
export const readEvent = ({
  key,
  value,
  problem,
}: Pick<StreamEvent, 'key' | 'value' | 'problem'>): Sorted => {
  if (problem !== undefined) return { reason: problem };
  const [keyText, document] = [key, value].map((bytes) => {
    try {
      return bytes && utf8.decode(bytes);
    } catch {
      return undefined;
    }
  });
  if (keyText === undefined) return { reason: 'the key is not valid UTF-8' };
  if (document === undefined) return { reason: 'the value is not valid UTF-8' };
  try {
    if (document !== null) JSON.parse(document);
  } catch {
    // Omit the parser's message, which quotes part of the document.
    return { reason: 'the value is not valid JSON' };
  }
  return { key: keyText, document };
};

const micros = (at: Date): bigint => BigInt(at.getTime()) * 1_000n;

export type WrittenEvents = {
  readonly files: readonly { readonly table: string; readonly file: DataFile }[];
  /** Keys of the accepted events. */
  readonly keys: readonly (string | null)[];
  /** Number of quarantined events, by partition. */
  readonly quarantined: ReadonlyMap<string, number>;
};

/**
 * Writes one data file of valid events, and one of quarantined events if there are any. Neither is visible
 * before a commit.
 */
export const writeEvents = async (
  { lake, screening }: { lake: Lake; screening: Screening },
  stream: string,
  events: readonly StreamEvent[],
  readAt: Date,
): Promise<WrittenEvents> => {
  const taken: { key: string | null; document: string | null; row: RowValue[] }[] = [];
  const refused: { value: Uint8Array | null; row: RowValue[] }[] = [];
  const keys: (string | null)[] = [];
  const quarantined = new Map<string, number>();
  for (const event of events) {
    const place = [
      event.partition,
      event.position,
      micros(event.publishedAt),
      micros(readAt),
      JSON.stringify(event.headers),
    ];
    const read = readEvent(event);
    if ('reason' in read) {
      refused.push({ value: event.value, row: [...place, event.key, event.value, read.reason] });
      quarantined.set(event.partition, (quarantined.get(event.partition) ?? 0) + 1);
    } else {
      taken.push({ ...read, row: place });
      keys.push(read.key);
    }
  }

  // Screen the events before building their rows, because screening may remove an erased person from a `document`.
  const screened = await screenEvents({ lake, screening }, eventTable(stream), taken);
  const files: { table: string; file: DataFile }[] = [];
  for (const [table, columns, kept] of [
    [
      eventTable(stream),
      eventColumns,
      screened.map(({ row, key, document }) => ({ row: [...row, key, document] })),
    ],
    [
      quarantineTable(stream),
      quarantineColumns,
      await screenRejectedEvents(screening, quarantineTable(stream), refused),
    ],
  ] as const) {
    const rows = kept.map(({ row }) => row);
    if (rows.length === 0) continue;
    files.push({ table, file: await writeRows(lake.store, await ensure(lake, table, columns), rows) });
  }
  return { files, keys, quarantined };
};
