/** Paths of the response fields that indicate the end of the list, such as `meta.total`. */
type ListEnd = {
  /** The number of records in the whole list. A list that ends with fewer fails. */
  readonly total?: string;
  /** A boolean that is true if another page follows. */
  readonly hasMore?: string;
};

type Counted = ListEnd & {
  /** The number of records to request per page. The server may return fewer. */
  readonly size: number;
  /** The API has no fixed order, so pages cannot be compared. */
  readonly ordered?: false;
};

type Linked = ListEnd & {
  /**
   * The number of records to request per page. It is an error if the first page is full and `at` matches
   * nothing.
   */
  readonly size?: number;
};

/**
 * How further pages are requested. Placeholders of the template: `{page}`, `{offset}`, `{limit}`, `{cursor}`.
 *
 * - `none`: one response is all.
 * - `page`: numbered from `first` (default 1).
 * - `offset`: by number of records.
 * - `cursor`: the next cursor is at the path `at`: `meta.next`, or `data.-1.id` for the last record's id. It fills
 *   `{cursor}`, or is added to the query as `param` from the second page on.
 * - `link`: the next address is at the path `at`, or else in the `Link` header (rel="next").
 * - `odata`: `$top` and `$skip` by `size`, or the response's `@odata.nextLink` if it has one.
 *
 * Without `total` or `hasMore`, a list by page or offset ends with an empty page, or with a 404 or a repeated page after
 * a short one.
 *
 * If a row is removed during pagination, later rows move, and one would be missed. Pages by offset therefore begin with
 * the last record of the page before. Numbered pages are compared by their `total`; without it, the page before is
 * requested again, which doubles the calls. So are links with a page number or an offset. If rows have moved, the window
 * is read again.
 */
export type Pagination =
  | { readonly kind: 'none' }
  | ({ readonly kind: 'page'; readonly first?: number } & Counted)
  | ({ readonly kind: 'offset' } & Counted)
  | ({ readonly kind: 'cursor'; readonly at: string; readonly param?: string } & Linked)
  | ({ readonly kind: 'link'; readonly at?: string; readonly ordered?: false } & Linked)
  | ({ readonly kind: 'odata' } & Counted);

/** A list whose records each become a slice of the source's request. It shares the source's address, headers and limits. */
export type ParentRequest = {
  readonly path: string;
  readonly method?: 'GET' | 'POST';
  readonly body?: string;
  readonly pagination?: Pagination;
  readonly records?: string;
  readonly emptyOn?: readonly number[];
  /** Slice values by name, each a path in a parent record: `{ order: 'id' }` fills `{slice.order}`. */
  readonly slice: Readonly<Record<string, string>>;
};

/** A cursor on the time of a record's last change. */
export type Incremental = {
  /**
   * The path of the change time in a record, such as `updated_at`. It refers to the parent record if the
   * parent's request has `{since}`.
   */
  readonly field: string;
  /** The time format; default `iso`. A time without an offset is in the pipeline's zone. */
  readonly format?: 'iso' | 'epoch' | 'epoch_ms';
  /** `{since}` is this much before the latest change seen, for changes that become visible late. Default 60. */
  readonly overlapSeconds?: number;
};
