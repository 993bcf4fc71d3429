import type { z } from 'zod';
import type { Dialect, Personal, PrimitiveType, Readers } from '../../lake/lake.ts';
import type { DatabaseType } from '../../platform/columns/database-type.ts';
import type { Leniency } from '../../platform/columns/rule.ts';
import type { NoticeText } from '../../shared/notice.ts';
import type { Incremental, JsonBody, Pagination, ParentRequest } from './http-requests.ts';

export type { Incremental, Pagination, ParentRequest };

/**
 * Types of a pipeline declaration. A declaration is data and a few pure functions, so it can be shown,
 * planned and hashed without being run. `definePipeline` (define.ts) validates it.
 */

/** A value of a header or an object body, read from the environment at request time. Bronze stores the variable's name, never its value. */
export type Secret = { readonly secret: string; readonly prefix?: string };

/** A base URL that an environment variable can override, for example to use a mock server. `env` is empty if none can. */
export type BaseUrl = { readonly env: string; readonly default: string };

export type Retry = {
  /** Max attempts per page, including the first. Default 5. */
  readonly tries?: number;
  /** Milliseconds before the second try; doubles each time, up to `maxDelayMs`, with jitter. Default 500. */
  readonly delayMs?: number;
  /** Max delay between attempts, in milliseconds. It also caps the API's `Retry-After`. Default 30,000. */
  readonly maxDelayMs?: number;
};

/** OAuth 2.0 client credentials (RFC 6749, 4.4). The bearer token is cached until it expires. */
export type ClientCredentials = {
  readonly kind: 'client_credentials';
  /** The token endpoint. */
  readonly url: BaseUrl;
  readonly id: Secret;
  readonly secret: Secret;
  readonly scope?: string;
};

export type HttpSource = {
  readonly kind: 'http';
  readonly base: BaseUrl;
  /**
   * Path and query below the base, with placeholders: `{slice.serie}` (a value of the slice), `{from:dd/MM/yyyy}`
   * (beginning of the request's range), `{to:…}` (its end, exclusive), `{last:…}` (its last day or, in a format
   * with a time, its last instant), and those of the pagination. Formats: `yyyy MM dd HH mm ss`, or `iso`, `date`, `epoch`, `epoch_ms`;
   * default `iso`. Values are percent-encoded.
   */
  readonly path: string;
  /** HTTP method. Default GET, or POST if the body is an object. */
  readonly method?: 'GET' | 'POST';
  /** JSON body template of a POST, with the same placeholders as `path`. Values are JSON-escaped. */
  readonly body?: string;
  /** Where `definePipeline` puts a `body` that was written as an object. It is sent if `body` is unset. */
  readonly jsonBody?: JsonBody;
  readonly headers?: Readonly<Record<string, string | Secret>>;
  /** OAuth authentication. By default, only `headers` are sent. */
  readonly auth?: ClientCredentials;
  /** How the API paginates. Default: no pagination. */
  readonly pagination?: Pagination;
  /**
   * Path of the records in the response: `data.items`. Default: the root, a list or one record. `rates.*` reads each
   * member of a map as a record, and `daily.*[*]` reads parallel lists.
   */
  readonly records?: string;
  /** Requests `path` once for each record of another list: `/orders/{slice.order}/items`. */
  readonly parent?: ParentRequest;
  /** Requests only the records that changed since the last run, with the placeholder `{since}`. */
  readonly incremental?: Incremental;
  /** Rate limit: at most `requests` requests in any `perSeconds` seconds. Default: no limit. */
  readonly rateLimit?: { readonly requests: number; readonly perSeconds: number };
  readonly retry?: Retry;
  /** HTTP statuses besides 204 that mean "no records". Some APIs return 404 for an empty range. */
  readonly emptyOn?: readonly number[];
  /** Timeout for one response. Default 30,000 ms. */
  readonly timeoutMs?: number;
  /** Max response size, in bytes. Default 64 MiB. */
  readonly maxBytes?: number;
};

/** Shared by all pages of one read. `defer` registers a clean-up function that runs when the read ends or fails. */
export type ReadScope = { readonly defer: (close: () => Promise<void>) => void };

/** One page of a custom source: its bytes, and the cursor of the next page. */
export type SourcePage = {
  /**
   * The page as UTF-8 JSON: a list of records, or an object with that list at the source's `records` path.
   */
  readonly body: Uint8Array;
  /** Called once the body is in bronze, and may free it. A source that keeps the body of another's page leaves this out. */
  readonly release?: () => void;
  /** Where the page was read from, for display. It must not contain secrets. */
  readonly address: string;
  /** Cursor of the next page, stored between runs. Null on the last page. */
  readonly next: string | null;
  /**
   * The highest position read so far, if the source tracks one (such as a WAL position or a cursor value).
   */
  readonly watermark?: string;
  /**
   * When the data was originally captured, if not now. It gives previously captured data the correct date in
   * the silver history table.
   */
  readonly takenAt?: Date;
  /**
   * For the first page of a `changesOnly` source: true if this read returns every row anyway. With `full: true`, it
   * then counts as a full list.
   */
  readonly isEveryRow?: boolean;
  /** For the last page of a table's first read, if all its pages saw one snapshot: the number of rows in that snapshot. */
  readonly snapshotRows?: number;
  /** For the first page: the source's columns. The next read gets them back as `knownColumns`. */
  readonly columns?: readonly string[];
  /** For the first page: fields and their types. From then on, each gets such a column unless it is declared or ignored. */
  readonly types?: readonly (readonly [field: string, type: SilverColumn['type']])[];
  /** For the first page of a database table. The next read gets it back as `knownLayout`. */
  readonly layout?: {
    /** The columns that were left at the source. */
    readonly withheld: readonly string[];
    /** The columns that `readAs` gave another name. */
    readonly renamed?: readonly string[];
    /** For a source that reads a log: the version of each of the table's partitions. */
    readonly partitions?: readonly string[];
    /** True if rows may have joined or left the table, since the previous read, without a record in its log. */
    readonly hasUnloggedChanges?: boolean;
    /** The columns that were read. A renamed column keeps its `identity`. */
    readonly columns?: readonly {
      readonly name: string;
      readonly identity?: string;
      readonly type: DatabaseType;
    }[];
  };
  /** A line for the run's report. */
  readonly notice?: NoticeText;
};

/**
 * A source that is neither HTTP nor a stream: a function that returns one page of records at a time, for
 * instance from a database table.
 */
export type CustomSource = {
  readonly kind: 'custom';
  /** Description of the source, for display and for identifying its requests. */
  readonly name: string;
  readonly records?: string;
  /**
   * Returns the page at the cursor `next` (null for the first). `watermark` is that of the last completed
   * window. A failed call is retried.
   */
  readonly read: (request: {
    readonly from: Date;
    readonly to: Date;
    readonly slice: Slice;
    readonly next: string | null;
    readonly watermark: string | null;
    /**
     * For a source with `readTable`: the `columns` of the read that gave the watermark. If it has any other now, it
     * returns every row. Empty in a backfill.
     */
    readonly knownColumns?: readonly string[];
    readonly knownLayout?: SourcePage['layout'];
    /** What the pipeline declares, for a source that has no key of its own. */
    readonly silver?: Pick<Silver, 'columns' | 'key'>;
    readonly env: NodeJS.ProcessEnv;
    readonly signal: AbortSignal;
    readonly scope?: ReadScope;
  }) => Promise<SourcePage>;
  /**
   * True if a read returns only what changed since the watermark. A row that it lacks is then not deleted, and
   * `windows` only says when to read.
   */
  readonly changesOnly?: boolean;
  /**
   * The settings that decide what `read` returns, without secrets. If they change, the stored windows are outdated.
   * Default: `name` and the text of `read`.
   */
  readonly requestSettings?: Readonly<Record<string, unknown>>;
  /** The mistakes in the options that this source was given. `definePipeline` refuses a source that has any. */
  readonly definitionErrors?: readonly string[];
  /** For a database: the variable with its URL. Another host or database outdates the stored windows. */
  readonly databaseUrlFrom?: string;
  /** For a source that reads one local file: the variable with its path. `lastro test` sets it to a test's file. */
  readonly pathFrom?: string;
  /** For a database table: returns a page of all its current rows, to compare silver with. */
  readonly readTable?: (request: {
    readonly next: string | null;
    readonly silver?: Pick<Silver, 'columns' | 'key'>;
    readonly env: NodeJS.ProcessEnv;
    readonly signal: AbortSignal;
    readonly scope?: ReadScope;
  }) => Promise<SourcePage>;
  /** Fields that describe a record rather than its row. They get a column in silver only if it is declared, or in `types`. */
  readonly optionalFields?: readonly string[];
  /** Called once the window that ends at `watermark` is committed; earlier data may then be discarded. */
  readonly acknowledge?: (watermark: string, env: NodeJS.ProcessEnv) => Promise<void>;
  /** Reports the unread data that the source retains (null if none yet), for status and alerts. */
  readonly hold?: (env: NodeJS.ProcessEnv) => Promise<SourceHold | null>;
  /**
   * For a full snapshot source: returns the `watermark` that a read would give now. A changed value triggers
   * a new read.
   */
  readonly version?: (env: NodeJS.ProcessEnv) => Promise<string | null>;
  /**
   * True if changes arrive in chronological order, as in a change log. `silver.newest` then orders a key's
   * versions only within one response.
   */
  readonly inOrder?: boolean;
  /**
   * Returns a version of this source that is adapted to the pipeline's declared silver columns.
   * `definePipeline` calls it.
   */
  readonly forSilver?: (silver: Silver) => CustomSource;
  readonly retry?: Retry;
};

/** Data that a source retains until the pipeline reads it, such as the WAL of a replication slot. */
export type SourceHold = {
  /** Display name of what retains the data on the source, such as `slot lastro_public_contas`. */
  readonly what: string;
  readonly bytes: number;
  /** An alert is raised if the source retains more than this many bytes for the pipeline. */
  readonly limitBytes: number;
  /**
   * The retention status that the source reports: `reserved`, `extended`, `unreserved` (the data is about to
   * be lost) or `lost`.
   */
  readonly state: string;
  /**
   * Seconds since the pipeline last read the data that the source retains for it, such as WAL. Null if it is
   * being read now, or if the source does not report this.
   */
  readonly unreadSeconds: number | null;
};

/**
 * A stream from `LASTRO_STREAMS`, whose raw events are in `bronze.<name>`. A record has `documento`, `chave`,
 * `posicao`, `publicado_em`, `particao`, `cabecalhos` and `apagado` (true for a tombstone: the key was
 * deleted and there is no document).
 */
export type StreamSource = { readonly kind: 'stream'; readonly name: string; readonly records?: never };

export type Source = HttpSource | CustomSource | StreamSource;

/**
 * One set of fixed request parameters, such as a series code or a Brazilian state. A window's requests are
 * repeated for each slice, and the slice is part of a request's identity.
 */
export type Slice = Readonly<Record<string, string>>;

/**
 * A cadence: the length and schedule of a pipeline's time windows, which are whole minutes or hours, or
 * calendar days in its time zone. Windows of different cadences may overlap and be loaded in any order,
 * because merging into silver is commutative.
 */
export type Cadence = {
  readonly every: 'minute' | 'hour' | 'day';
  /**
   * When workers load the due windows, in the pipeline's time zone: `30 6 * * 1-5`. Default: every five
   * minutes, every hour, or daily at 02:00, depending on `every`.
   */
  readonly cron?: string;
  /** Date of the first window. Gaps are detected from this date on. */
  readonly from: string;
  /**
   * Delay before a window is due, in windows. With the default of 1, the latest due window is yesterday
   * (D-1), or the last full hour.
   */
  readonly lag?: number;
  /** Number of earlier windows that each request reloads, to catch values published late. Default 0. */
  readonly lookback?: number;
  /**
   * Max time range of one request, in minutes, hours or days according to `every`. Longer ranges are split.
   * Default 366, or 1 if the request or the columns name only one end of the range.
   */
  readonly requestSpan?: number;
  /**
   * Max number of consecutive missing windows that are combined into one window, in a first load or a
   * catch-up. Default 366.
   */
  readonly catchUpSpan?: number;
};

/**
 * Loads the whole source every time. A row missing from a complete response counts as deleted, unless the source
 * returns only changes.
 */
export type FullSnapshot = {
  readonly full: true;
  readonly every: 'hour' | 'day';
  /** When workers take the snapshot; see `Cadence.cron`. */
  readonly cron?: string;
  /**
   * True if the API returns the list as of a date in the request (`{last:date}`). The response for a past
   * window then gets that window's date, so that `backfill` can load old lists into the silver history table
   * with the correct dates.
   */
  readonly asOf?: boolean;
  /**
   * A snapshot with fewer rows than this is rejected, since a successful but incomplete response would delete
   * the missing rows. Default: half of the previous rows, and at least one.
   */
  readonly guard?: { readonly minShare?: number; readonly minRows?: number };
};

/** Where a column's value comes from. A string is a path in the record. */
export type ColumnOrigin = string | { readonly slice: string } | { readonly request: 'from' | 'to' };

export type SilverColumn = {
  readonly type: Exclude<PrimitiveType, `fixed[${string}]`>;
  /**
   * The record field or request parameter that the column is filled from. Default: the field with the
   * column's name.
   */
  readonly from?: ColumnOrigin;
  /** The fields to try, in order, if `from` has no value. `definePipeline` fills it from a `from` that is a list. */
  readonly fallbackFrom?: readonly string[];
  /**
   * Format of dates and timestamps that are not ISO 8601: `dd/MM/yyyy`, `yyyy-MM-dd HH:mm:ss`, `epoch`
   * (seconds since 1970) or `epoch_ms`.
   */
  readonly format?: string;
  /** Time zone of `timestamptz` text without an offset, and of dates derived from epochs. Default UTC. */
  readonly zone?: string;
  /** Decimal mark. With `,`, numbers are written 1.234,56. Default `.`. */
  readonly decimal?: '.' | ',';
  /**
   * Whether the day or the month comes first in dates such as 05/03/2026, if the column accepts non-ISO dates
   * (the `writtenDates` option). If unset, such dates are invalid.
   */
  readonly dateOrder?: 'dmy' | 'mdy';
  /**
   * The non-standard notations that this column accepts, such as `writtenDates` for `5/3/2026` or `5 mar
   * 2026`. They replace those implied by `silver.rules`.
   */
  readonly accept?: readonly Leniency[];
  /** Whether a missing value violates the contract. Always true for key columns. Default false. */
  readonly required?: boolean;
  /** Expected JSON type; any other violates the contract. Default: any convertible type. */
  readonly json?: 'string' | 'number' | 'boolean';
  readonly doc?: string;
};

/**
 * How data that violates the contract is handled.
 *
 * - `evolve`: it is accepted. A new field becomes a text column. A value of the wrong type goes to a
 *   companion text column (`valor__texto`), and the typed column is null.
 * - `freeze`: the run stops; nothing of the window is committed to silver.
 * - `quarantine_row`: the row is quarantined.
 * - `quarantine_value`: the value is quarantined and the row is kept without it, unless the column is
 *   required.
 */
export type ContractMode = 'evolve' | 'freeze' | 'quarantine_row' | 'quarantine_value';

export type Contract = {
  /** Whether the silver table's schema may change (new columns, wider types). Default evolve. */
  readonly table?: 'evolve' | 'freeze';
  /**
   * Handling of record fields that no declared silver column reads. Default `evolve`: they become new text
   * columns.
   */
  readonly columns?: ContractMode;
  /** Handling of wrong types, missing required values and `schema` failures. Default quarantine_row. */
  readonly types?: ContractMode;
};

/** A JSON Schema or zod type that each raw record must satisfy. */
export type RecordSchema = z.ZodType | { readonly [keyword: string]: unknown };

/** Bookkeeping columns of silver and its history. No API field or declared column can use these names. */
export const reservedColumns: readonly string[] = [
  'valido_desde',
  'valido_ate',
  'captura_id',
  'posicao',
  'hash_linha',
  'motivo',
];

export type Silver = {
  /**
   * With `common`, values are parsed and new fields are named as in `lastro load`. By default, values are
   * parsed strictly and new column names are ASCII.
   */
  readonly rules?: 'common';
  readonly columns: Readonly<Record<string, SilverColumn>>;
  /** Columns that identify a row. */
  readonly key: readonly string[];
  /**
   * Columns that identify a row's parent, such as the order of an item. A parent that arrives again replaces all its
   * rows. It is a record that `sql` unnests, or a request's slice. With false, such rows stay.
   */
  readonly parentKey?: readonly string[] | false;
  /**
   * Columns that order the versions of a key at the source, across responses and windows: the greatest wins.
   * Records of one response that differ but tie on these columns are quarantined. Default: the later window
   * wins, then the later response; for a stream, the later event.
   */
  readonly newest?: readonly string[];
  /** Paths of fields that stay out of silver and its quarantine. Bronze keeps them. */
  readonly ignore?: readonly string[];
  /** Columns that the source no longer sends. A row that arrives without a value in one keeps its earlier value. */
  readonly discontinued?: readonly string[];
  /** Schema that each record must satisfy, in addition to the column types. */
  readonly schema?: RecordSchema;
  readonly contract?: Contract;
  /**
   * A SELECT over `registros` (the typed records) that standardises them. It must return the key columns and
   * `_registro`, which links a row to its bronze record. Use SQL that is valid on both DuckDB and Trino.
   */
  readonly sql?: string;
  /**
   * Identifies the records that report a deletion at the source (CDC): in them, the record field named by
   * `field` equals `value`. If it equals `all`, the record is a TRUNCATE and deletes every earlier row; the
   * `newest` columns determine which records of the same response come after the truncation.
   */
  readonly deletes?: { readonly field: string; readonly value: string; readonly all?: string };
  /** For tables of many rows: how silver is partitioned, for instance `{ column: 'data', by: 'year' }`. */
  readonly partition?: { readonly column: string; readonly by: 'day' | 'month' | 'year' | 'identity' };
  /** Max rows that one run may quarantine before it fails. Default: 5% of its rows, or three unless they are over half. */
  readonly budget?: { readonly rows: number } | { readonly share: number };
  /**
   * Returns the min number of records that the source must return for a request's time range and slice. With
   * fewer, the window fails. Default 0.
   */
  readonly expects?: (range: { readonly from: Date; readonly to: Date; readonly slice: Slice }) => number;
};

export type Gold = {
  /** The table's name without its namespace: the full name is `gold.<name>`. */
  readonly name: string;
  /** What the table holds, for those who search the lake. */
  readonly about?: string;
  /** Descriptions of the result's columns, such as `{ media: { doc: 'Taxa média do mês' } }`. */
  readonly columns?: Readonly<Record<string, { readonly doc: string }>>;
  /** The time zone in which `sql` and `tests` cut days, such as `America/Sao_Paulo`. Default: UTC. */
  readonly zone?: string;
  /** A SELECT over any tables of the lake. It is run again whenever one of them changes. */
  readonly sql: string;
  /**
   * Where the SQL may run: `duckdb`, `trino` (also Athena), or `portable` for both. Default: the SQL is DuckDB's, and
   * is translated for Trino or Athena where that gives the same rows.
   */
  readonly dialect?: Dialect;
  /** Columns that identify a row, used to compare two versions of the table row by row. */
  readonly key: readonly string[];
  /**
   * Partitions the table by a column of the result. A refresh computes only the partitions that its sources' changes can
   * affect. `of` has no effect, because Lastro reads the partition's expression from the SQL.
   */
  readonly incremental?: { readonly column: string; readonly of: string };
  /** SELECTs over `result` (the new rows) that must return no row; otherwise the table stays as it was. */
  readonly tests?: readonly { readonly name: string; readonly sql: string }[];
  /** Who may read the table. Default: the pipeline's readers. */
  readonly readers?: Readers;
  /** Columns with personal data, in addition to those that the table inherits from its input tables. */
  readonly personal?: Personal;
  /**
   * Set to stop the table from inheriting its input tables' column masks and row filters. The text gives the
   * reason, which is recorded in the audit trail.
   */
  readonly declassify?: string;
};

/** A data quality check on each row of a table, or on the table as a whole; see quality/. */
export type Check = {
  readonly name?: string;
  readonly onFail?: OnFail;
  /** Severity of the alert that a failure raises. Default: `warning` if `onFail` is `warn`, otherwise no alert. */
  readonly severity?: 'critical' | 'warning' | 'info';
} & (
  | { readonly kind: 'not_null'; readonly column: string }
  | { readonly kind: 'unique'; readonly columns: readonly string[] }
  | { readonly kind: 'accepted_values'; readonly column: string; readonly values: readonly string[] }
  | {
      readonly kind: 'range';
      readonly column: string;
      readonly min?: string | number;
      readonly max?: string | number;
    }
  | { readonly kind: 'reference'; readonly column: string; readonly table: string; readonly to: string }
  | { readonly kind: 'row_count'; readonly min?: number; readonly max?: number }
  | { readonly kind: 'freshness'; readonly column: string; readonly hours: number }
  /** Compares silver with its database table, every `hours` (default 24). */
  | { readonly kind: 'source'; readonly hours?: number }
  /** A SELECT that returns the violating rows. */
  | {
      readonly kind: 'sql';
      readonly name: string;
      readonly sql: string;
      /** Number and date columns of the query whose values the alert's messages show. Name only aggregates. */
      readonly show?: readonly string[];
    }
);

/** The action when a check fails. `quarantine` is allowed only for row-level checks. Default `warn`. */
export type OnFail = 'warn' | 'stop' | 'quarantine';

/** Max age of the newest row of a table, or of each group of its rows. */
export type TableFreshness = {
  /**
   * The table whose age is checked: the pipeline's silver table (`silver.bcb_sgs`) or one of its gold tables
   * (`gold.selic_mensal`).
   */
  readonly table: string;
  /** The date or timestamp column that gives a row's age. A date counts from the end of the day. */
  readonly column: string;
  readonly hours: number;
  /**
   * A column by which freshness is measured separately, such as a series code or a Brazilian state. The rows
   * of each value form a group with its own age.
   */
  readonly by?: string;
  /**
   * Overrides the max age (`hours`) for some groups of rows, keyed by their value in the `by` column, as
   * text. A listed group that has no rows counts as stale.
   */
  readonly except?: Readonly<Record<string, number>>;
};

export type PipelineDeclaration = {
  /** Names the pipeline and its tables: `bcb_sgs` gives `bronze.bcb_sgs` and `silver.bcb_sgs`. */
  readonly name: string;
  readonly about: string;
  readonly source: Source;
  /**
   * Time zone of the daily windows, of the dates and times in requests, and of `cron`, such as
   * `America/Sao_Paulo`. A São Paulo day ends at 03:00 UTC, so requesting it as a UTC day would miss its last
   * hours. Default UTC.
   */
  readonly zone?: string;
  readonly windows: readonly Cadence[] | FullSnapshot;
  /**
   * Sets of fixed request parameters (slices); each request is repeated once per set. Default: one empty set.
   */
  readonly slices?: readonly Slice[];
  /** Who may read the silver tables, and the gold tables that declare no readers of their own. Default: administrators. */
  readonly readers?: Readers;
  /**
   * The silver columns with personal data: how each is masked, and whether `lastro erase` may search it to
   * find a person's rows.
   */
  readonly personal?: Personal;
  readonly silver: Silver;
  readonly gold?: readonly Gold[];
  readonly checks?: readonly Check[];
  /**
   * Freshness targets. `hours` is the max time since the newest completed window ended; `tables` sets the max
   * age of the newest row of individual tables.
   */
  readonly freshness?: { readonly hours: number; readonly tables?: readonly TableFreshness[] };
  /** Cost of one API call, in the provider's currency, shown by `plan`. Default 0. */
  readonly costPerCall?: number;
};

/** A declaration that `definePipeline` has validated. */
export type Pipeline = PipelineDeclaration & { readonly checked: true };
