/** A transform is a SELECT that defines a table. A SQL file, a pipeline's gold table and a domain are each loaded as one. */
import { messageOf } from '../../../shared/errors.ts';
import type { ModelError, SqlModel } from '../../model-registry/model.ts';
import type { ModelDeps } from '../result.ts';
import { LineError } from '../sql-file/errors.ts';
import type { SqlFile } from '../sql-file/parse.ts';

export type BindDeps = Pick<ModelDeps, 'lake' | 'session'>;

export type TransformGraphDeps = BindDeps & Pick<ModelDeps, 'pool'>;

export type Transform = Pick<SqlFile, 'query' | 'tests' | 'alerts' | 'every' | 'feedback'> & {
  /** Its `reads` are empty until the graph has resolved them. */
  readonly model: SqlModel;
  /**
   * Completes the model with what depends on the tables that its query names, and on their stored state.
   * @throws LineError
   */
  readonly bind?: (deps: BindDeps, model: SqlModel, named: readonly string[]) => Promise<SqlModel>;
  /** Returns the message for a failed build. Default: the error's own. */
  readonly explain?: (deps: ModelDeps, error: ModelError, model: SqlModel) => string | Promise<string>;
};

export type Definition = {
  readonly table: string;
  /** Where messages say that it is declared, such as `gold/aprovacao.sql`. */
  readonly path: string;
  readonly owner: string;
  /** The pipeline that declares it. It may read tables that nothing has loaded yet, and then waits for them. */
  readonly pipeline?: string;
  /** What each of its runs records about the place of the definition. */
  readonly origin?: Readonly<Record<string, string | undefined>>;
  /** Absent if the definition is invalid. */
  readonly transform?: Transform | undefined;
  readonly fault?: string | undefined;
};

/** Formats a definition's mistake as `gold/aprovacao.sql:3: …`. */
export const faultAt = (path: string, error: unknown): string =>
  `${path}:${error instanceof LineError ? error.line : 1}: ${messageOf(error)}`;

/** Converts a parsed file. `model` has what the file's place decides. */
export const fileTransform = (
  { settings, partition, query, tests, alerts, every, feedback }: SqlFile,
  model: Pick<SqlModel, 'table' | 'label' | 'owner' | 'hash' | 'allowNullKey' | 'input'>,
): Transform => {
  const incremental = partition === undefined ? undefined : { column: partition, grouping: model.table };
  return {
    model: { ...settings, ...model, sql: query.sql, reads: [], incremental },
    query,
    tests,
    alerts,
    every,
    feedback,
  };
};

/** Whether a table was built with another query. The part of a hash after a dot is that of the tests. */
export const isRedefined = ({ hash }: Pick<SqlModel, 'hash'>, builtHash: string): boolean =>
  hash.split('.')[0] !== builtHash.split('.')[0];
