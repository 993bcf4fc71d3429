import { ExpectedError } from '../platform/errors.ts';
import { maskText } from '../shared/mask.ts';

/**
 * A source's response, or the data derived from it, does not match the pipeline's declaration. The window
 * fails with this as its reason; the run continues or ends cleanly.
 */
export class PipelineError extends ExpectedError {
  constructor(message: string, options?: ErrorOptions) {
    // PostgreSQL cannot store NUL characters in text, and an API may send one.
    super(message.replaceAll('\0', '\\0'), 1, options);
    this.name = 'PipelineError';
  }
}

/**
 * The data violates the pipeline's data contract, in one column or in the table's schema, and the contract
 * requires the run to stop.
 */
export class ContractError extends PipelineError {
  constructor(pipeline: string, message: string, options?: ErrorOptions) {
    // Mask the values, which may be personal data. The quarantine and bronze keep them in full.
    super(maskText(`${pipeline}: contract violation: ${message}`), options);
    this.name = 'ContractError';
  }
}

/** Explains why a pipeline cannot follow a source table, and how to copy it instead. */
export const noPrimaryKey = (table: string): string =>
  `${table} has no primary key, which is needed to identify its rows; add one, name a view's key with pipeline new --key, or copy the whole table with ` +
  `lastro load URL --source-table ${table} --table NAMESPACE.TABLE --replace`;

/**
 * Rows shifted between pages, the next page cannot be requested, or the list ended too early. The window's
 * extraction must restart.
 */
export class PaginationLostError extends PipelineError {
  constructor(message: string) {
    super(message);
    this.name = 'PaginationLostError';
  }
}
