import type { z } from 'zod';
import type { reportKindsSchema, reportSchema } from '../view-schema.ts';

/** The filters of a report. Each report kind lists those that it accepts and requires. */
export type ReportParameters = z.output<typeof reportSchema>['request']['parameters'];
export type ParameterName = keyof ReportParameters;

export type ReportColumnDescription = z.output<typeof reportKindsSchema>['items'][number]['columns'][number];

/**
 * A column of a report kind. `sql` may refer to `o`, the order's row in `ordens_arquivadas`, and `e`, the
 * element that the row represents (see `Each`). The JSON columns of `o` are already masked if required.
 */
export type KindColumn = ReportColumnDescription & {
  readonly sql: string;
  /** True for a reference-data key (area, status), which identifies no person and is never masked. */
  readonly isKey?: boolean;
  /** Whose ids the column may show. A masked report masks them even if they have lost their leading zeros. */
  readonly ids?: 'requester' | 'participant';
  /** SQL that PDF and Excel files use instead of `sql`, such as names instead of ids. Null omits the column there. */
  readonly onPaper?: string | null;
};

/** How an order becomes several rows: one for each event, participant… */
export type Each = {
  /**
   * SQL for a list taken from the order's row `o`, such as its events. Each item becomes a report row, whose
   * columns refer to the item as `e`.
   */
  readonly list: string;
  /** SQL that counts the items independently of `list`, to verify the number of rows written. */
  readonly count: string;
};

/** The request parameters that a report kind needs to build its SQL. */
export type EachContext = { readonly participantId: string | undefined };

/** Whether a report parameter is needed. At least one of the parameters marked `one-of` must be given. */
export type ParameterNeed = 'required' | 'one-of' | 'optional';

/**
 * A kind of report. To add one, see "Where to add" in docs/architecture.md.
 *
 * Every kind accepts `from`, `to` and `status`, and covers current and archived orders. The shared query
 * filters out the areas and clients that the viewer may not see, so a kind cannot forget to.
 */
export type ReportKind = {
  readonly name: string;
  /** Portuguese title, for the PDF header and notifications. */
  readonly title: string;
  readonly about: string;
  /**
   * Who requests this kind: end clients, for their own orders, or areas (the bank's product teams), for the
   * area's orders.
   */
  readonly audience: 'client' | 'area';
  readonly parameters: { readonly [Name in ParameterName]?: ParameterNeed };
  /** Expands an order into several rows. If absent, there is one row per order. */
  readonly each?: (context: EachContext) => Each;
  /** Aggregates the orders: one row per combination of the `isKey` columns, with totals in the others. */
  readonly isTotals?: true;
  /** A list for people: newest first, and in a spreadsheet with Portuguese titles and amounts in reais. */
  readonly isList?: true;
  readonly columns: readonly KindColumn[];
  /** The columns that the parameter `details` appends. An Excel file always has them. */
  readonly details?: readonly KindColumn[];
  /** The same columns with other SQL, if the request changes their values. */
  readonly columnsFor?: (request: {
    readonly parameters: ReportParameters;
    readonly from?: string | undefined;
  }) => readonly KindColumn[];
};
