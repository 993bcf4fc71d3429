/** Paths of the response fields that indicate the end of the list, such as `meta.total`. */
type ListEnd = {
  /**
   * Path of the response field with the number of records in the whole list. The read fails if the list ends
   * with fewer.
   */
  readonly total?: string;
  /** Path of the response's boolean field that is true if another page follows. */
  readonly hasMore?: string;
  /** Set if the counts and flags that the responses state are wrong, so that the end of the list is trusted instead. */
  readonly ignoreCounts?: true;
};

type Counted = ListEnd & {
  /** The number of records to request per page. The server may return fewer. */
  readonly size: number;
  /**
   * Set to false if the API returns records in no fixed order, so that pages cannot be compared to detect
   * moved rows.
   */
  readonly ordered?: false;
};

type Linked = ListEnd & {
  /**
   * The number of records to request per page. It is an error if the first page is full and has no cursor or
   * link at the path `at`.
   */
  readonly size?: number;
};

type CursorOptions = {
  /** Set if `at` names a response header, such as `x-next-cursor`. */
  readonly in?: 'header';
  /** The cursor of the first page, such as `*`. By default, the first request has none. */
  readonly first?: string;
  /** Set if the API marks the last page by returning the cursor that it was sent. */
  readonly endsOnRepeat?: true;
};

/**
 * A request body, with the same placeholders as the path. An object is sent as JSON; properties that use `{cursor}` are
 * omitted until there is a cursor. In a string, the placeholders' values are JSON-escaped.
 */
export type RequestBody = string | JsonBody;

export type JsonBody = { readonly [member: string]: unknown };

export type RequestTemplate = Pick<ParentRequest, 'path' | 'body' | 'jsonBody'>;

/** Returns the template of the body that a request sends, if it sends one. */
export const requestBody = ({ body, jsonBody }: RequestTemplate): RequestBody | undefined => body ?? jsonBody;

/**
 * How further pages are requested. Placeholders of the template: `{page}`, `{offset}`, `{limit}`, `{cursor}`.
 *
 * - `none`: a single response contains all records.
 * - `page`: numbered from `first` (default 1).
 * - `offset`: by number of records, counted from `first` (default 0).
 * - `cursor`: the next cursor is at the path `at`: `meta.next`, or `data.-1.id` for the last record's id. It
 *   fills `{cursor}`, or is added to the query as `param` from the second page on.
 * - `link`: the next URL is at the path `at`, or else in the `Link` header (rel="next").
 * - `odata`: `$top` and `$skip` in steps of `size`, or the response's `@odata.nextLink` if it has one.
 *
 * Without `total` or `hasMore`, page and offset pagination end at an empty page, or at a 404 or a repeated
 * page that follows a short page.
 *
 * If a row is removed during pagination, later rows shift, and one of them would be missed. To detect this,
 * each offset page begins with the last record of the previous page. Numbered pages are compared by their
 * `total`; without it, the previous page is requested again, which doubles the calls. Links with a page
 * number or an offset are checked like numbered pages. If rows have shifted, the window is read again.
 */
export type Pagination =
  | { readonly kind: 'none'; readonly ignoreCounts?: true }
  | ({ readonly kind: 'page'; readonly first?: number } & Counted)
  | ({ readonly kind: 'offset'; readonly first?: number } & Counted)
  | ({ readonly kind: 'cursor'; readonly at: string; readonly param?: string } & CursorOptions & Linked)
  | ({ readonly kind: 'link'; readonly at?: string; readonly ordered?: false } & Linked)
  | ({ readonly kind: 'odata' } & Counted);

/**
 * A request for a parent list, such as orders. The source's own request is repeated for each parent record,
 * with `{slice.…}` values taken from that record. Both requests share the base URL, headers and limits.
 */
export type ParentRequest = {
  readonly path: string;
  readonly method?: 'GET' | 'POST';
  readonly body?: string;
  readonly jsonBody?: JsonBody;
  readonly pagination?: Pagination;
  readonly records?: string;
  readonly emptyOn?: readonly number[];
  /** Slice values by name, each a path in a parent record: `{ order: 'id' }` fills `{slice.order}`. */
  readonly slice: Readonly<Record<string, string>>;
};

/** Settings for incremental reads, which use the time of a record's last change as their cursor. */
export type Incremental = {
  /**
   * The path of the change time in a record, such as `updated_at`. It refers to the parent record if the
   * parent's request has `{since}`.
   */
  readonly field: string;
  /** The time format; default `iso`. A time without an offset is in the pipeline's zone. */
  readonly format?: 'iso' | 'epoch' | 'epoch_ms';
  /**
   * Seconds subtracted from the latest change time seen to compute `{since}`, to catch changes that become
   * visible late. Default 60.
   */
  readonly overlapSeconds?: number;
};
