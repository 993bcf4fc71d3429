import { ExpectedError } from '../../platform/errors.ts';
import { type Attributes, type AttributeValue, type Item, storedItem } from '../items/item.ts';
import type { OrderIndex, SecondaryIndex, TimeRange } from './indexes.ts';

/** Table metadata for planning and selection. The counts are DynamoDB's own, and up to six hours old. */
export type TableFacts = {
  readonly name: string;
  readonly items: number;
  readonly bytes: number;
  readonly indexes: readonly SecondaryIndex[];
  /** The mapping's index or, without a mapping, the standard one. */
  readonly index: OrderIndex | null;
  /** Why the index that the mapping names cannot be used. */
  readonly indexError?: string;
};

/** An opaque, JSON-serialisable pagination cursor. */
export type PagePosition = Item;

export type PageRequest =
  /** A strongly consistent scan of one segment of a parallel scan. `of` is the total number of segments. */
  | { readonly kind: 'scan'; readonly segment: number; readonly of: number; readonly from?: PagePosition }
  /** The index entries of one status or area, as DynamoDB stores them. They are eventually consistent. */
  | {
      readonly kind: 'index query';
      readonly index: OrderIndex;
      readonly partition: string;
      readonly range: TimeRange;
      readonly from?: PagePosition;
    }
  /** The first index entries after the key `after`. */
  | {
      readonly kind: 'index scan';
      readonly index: OrderIndex;
      readonly limit: number;
      readonly after?: PagePosition;
    };

/** DynamoDB's limit for one BatchGetItem request. */
export const maxKeysPerGet = 100;

export type Page = {
  readonly items: readonly Item[];
  /** For a scan, the number of items that were read, including those that are not orders. */
  readonly scanned?: number;
  readonly next?: PagePosition;
  /** Read units consumed. */
  readonly units: number;
};

export type Removal =
  /** The order met the delete condition and was deleted. `old` is the deleted item. */
  | { readonly outcome: 'removed'; readonly old: Item; readonly units: number }
  /**
   * The order does not exist. `repeated` marks a retry, in which case an earlier attempt may have deleted it.
   */
  | { readonly outcome: 'absent'; readonly units: number; readonly repeated?: boolean }
  | { readonly outcome: 'changed'; readonly found: Item; readonly units: number };

export type Put = { readonly outcome: 'put' | 'taken'; readonly found?: Item; readonly units: number };

/** Access to items as DynamoDB stores them, by their own keys. Every method is safe to retry. */
export type ItemsByKey = {
  /** If not, only a scan finds an order by its id. */
  readonly isIdInPartitionKey: boolean;
  /** Whether an order may have other items than its main one. */
  readonly hasRelated: boolean;
  readonly keyOf: (item: Item) => string;
  /** Reads the items that belong to an order now, with strong consistency, even if its main item is gone. */
  readonly read: (order: Item) => Promise<Page>;
  /** Reads the whole orders that index entries point to, with strong consistency. Missing ones are omitted. */
  readonly fetch: (entries: readonly Item[]) => Promise<Page>;
  readonly remove: (item: Item, condition: Condition) => Promise<Removal>;
  /** Writes an item unless its key exists, or in place of an item that meets the condition `over`. */
  readonly put: (item: Item, over?: Condition) => Promise<Put>;
};

/** The archive's interface to the DynamoDB orders table. Every method is safe to retry. */
export type OrdersTable = {
  /** Returns the table's metadata. @throws OrdersTableError if the table does not exist */
  readonly describe: () => Promise<TableFacts>;
  readonly page: (request: PageRequest) => Promise<Page>;
  /** Reads up to 100 orders with strong consistency. Missing orders are omitted, and a repeated id is read once. */
  readonly get: (ids: readonly string[]) => Promise<Page>;
  readonly remove: (orderId: string, condition: Condition) => Promise<Removal>;
  /**
   * Writes an order unless its id exists. In that case the outcome is `taken`, and `found` is the existing
   * item. With `over`, it replaces an item that meets that condition instead.
   */
  readonly put: (item: Item, over?: Condition) => Promise<Put>;
  /** Replaces `remove` and `put` if the mapping uses the items' own keys. */
  readonly byKey?: ItemsByKey | undefined;
};

/** DynamoDB throttled a request. */
export class ThrottledError extends Error {
  constructor(message: string) {
    super(message);
    this.name = 'ThrottledError';
  }
}

/** DynamoDB rejected a request or was unreachable. If `transient` is set, a retry may succeed. */
export class OrdersTableError extends ExpectedError {
  readonly transient: boolean;

  constructor(message: string, cause?: unknown, transient = false) {
    super(message, 1, { cause });
    this.name = 'OrdersTableError';
    this.transient = transient;
  }
}

/** The table's key is not that of the mapping which this process has loaded. */
export class KeyMismatchError extends OrdersTableError {}

export type Condition = {
  readonly expression: string;
  readonly names: Readonly<Record<string, string>>;
  readonly values: Attributes;
};

/** DynamoDB allows 300 operators and functions per expression. Each clause uses one, and each AND another. */
const maxClauses = 140;

/** DynamoDB's limit for an expression. The comparisons take at most half of it; the tests for absence are longer. */
const maxExpressionBytes = 4096;

/**
 * The attributes that every write to an order changes. They come first in the delete condition, so that they
 * remain if it is cut to `maxClauses`.
 */
const first = ['versao', 'data_atualizacao', 'status_ordem'];

/**
 * Builds a condition that holds only while the order equals the archived version: each attribute has the
 * archived value (DynamoDB compares lists, maps and sets by value), and no missing `known` attribute has
 * appeared. `versao` alone is not enough, because it restarts when an order is deleted and recreated.
 *
 * DynamoDB has no condition for "no other attributes". That is harmless if the order has `versao`, which
 * every write increments. Otherwise a write that only adds an unknown attribute, without changing
 * `data_atualizacao`, passes the condition; `run/delete.ts` then detects the difference in the deleted item
 * and restores it.
 * @returns null if the order has no `versao` and more attributes than a condition can hold
 */
export const unchangedCondition = (item: Item, known: Iterable<string> = []): Condition | null => {
  const stored = storedItem(item);
  const names = Object.keys(stored);
  const rank = (name: string): number => (first.indexOf(name) + first.length + 1) % (first.length + 1);
  names.sort((one, other) => rank(one) - rank(other));
  // With a table mapping the version attribute can have any name, so cutting the condition to `maxClauses`
  // could drop it.
  if (names.length > maxClauses && (stored !== item || item.versao === undefined)) return null;
  const placeholders: Record<string, string> = {};
  const values: Record<string, AttributeValue> = {};
  const clauses: string[] = [];
  for (const name of names.slice(0, maxClauses)) {
    const at = clauses.length;
    placeholders[`#${at}`] = name;
    values[`:${at}`] = stored[name] as AttributeValue;
    clauses.push(`#${at}=:${at}`);
  }

  let bytes = clauses.join(' AND ').length;
  for (const name of new Set(['versao', 'contrato_id', 'participantes', 'regras', 'metadados', ...known])) {
    if (clauses.length >= maxClauses) break;
    if (Object.hasOwn(stored, name)) continue;

    const clause = `attribute_not_exists(#${clauses.length})`;
    bytes += ` AND ${clause}`.length;
    if (bytes > maxExpressionBytes) break;
    placeholders[`#${clauses.length}`] = name;
    clauses.push(clause);
  }
  return { expression: clauses.join(' AND '), names: placeholders, values };
};
