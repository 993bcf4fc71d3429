/** One event, as read from its source. */
export type StreamEvent = {
  readonly partition: string;
  /** The event's offset, unique within its partition. */
  readonly position: bigint;
  readonly publishedAt: Date;
  readonly key: Uint8Array | null;
  readonly headers: readonly (readonly [string, string])[];
  /** The payload, or null for a tombstone (a deleted key). */
  readonly value: Uint8Array | null;
  /** Why the source could not decode the event. If set, the event is quarantined. */
  readonly problem?: string;
};

/** How far a partition has been read. */
export type PartitionProgress = {
  /** Position at which the next read starts, in the source's own format. */
  readonly next: string;
  /** All events published before this time have been read. */
  readonly readUntil: Date;
  /** Number of events that the source deleted unread, detected since the previous read. */
  readonly lost: bigint;
};

/**
 * A source of events. It stores no positions itself, so after a failed commit, reading restarts at the last
 * committed ones.
 */
export type EventSource = {
  /**
   * Reads events from `positions`, keyed by partition. A partition without a position starts at its oldest
   * event. Waits at most `waitMs`, and reports the progress of every partition.
   */
  readonly read: (
    positions: ReadonlyMap<string, string>,
    waitMs: number,
  ) => Promise<{
    readonly events: readonly StreamEvent[];
    readonly reached: ReadonlyMap<string, PartitionProgress>;
  }>;
  readonly close: () => Promise<void>;
};
