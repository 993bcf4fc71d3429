/** What a model was last built from. Its next refresh compares the tables' histories with that. */
import type { Table } from '../iceberg/table.ts';
import type { SqlModel } from './model.ts';

export type TableVersion = {
  readonly uuid: string;
  readonly schemaId: number;
  readonly snapshotId: string | null;
};

export type Baseline = {
  /** The hash of the model's definition. */
  readonly hash: string;
  /** The model's table before the build, and the snapshot that the build added, if any. */
  readonly table: TableVersion & { readonly written?: string | undefined };
  /** By lower-case name. The build read these versions, or later ones. */
  readonly sources: Readonly<Record<string, TableVersion>>;
};

export const versionOf = ({ metadata }: Table): TableVersion => ({
  uuid: metadata['table-uuid'],
  schemaId: metadata['current-schema-id'],
  snapshotId: metadata['current-snapshot-id'] ?? null,
});

export const baselineOf = (
  { hash }: Pick<SqlModel, 'hash'>,
  built: { readonly basis: Table; readonly snapshotId: string | undefined },
  sources: ReadonlyMap<string, Table>,
): Baseline => ({
  hash,
  table: { ...versionOf(built.basis), written: built.snapshotId },
  sources: Object.fromEntries(sources.entries().map(([name, table]) => [name, versionOf(table)])),
});
