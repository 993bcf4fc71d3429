import { Ajv } from 'ajv';
import { z } from 'zod';
import { type JsonKind, plainNumber } from '../../platform/columns/json.ts';
import { ruleReader } from '../../platform/columns/read.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { silverRule } from '../definition/column-rules.ts';
import type { ContractMode, Pipeline, RecordSchema } from '../definition/declaration.ts';
import { ContractError } from '../errors.ts';
import type { IndexedCapture } from '../extract/capture-sets.ts';
import { type ColumnTarget, type PlannedColumn, planColumns, requestText, slotOf } from './column-plan.ts';
import { type Fields, fieldPaths, type OtherField } from './fields.ts';
import { maxNewColumns, openNames, variantColumn } from './new-columns.ts';

/**
 * What a record becomes: a row, a deletion of its key, a deletion of all keys (see absences.ts), or a
 * quarantine entry.
 */
export type Outcome = 'row' | 'delete' | 'truncate' | 'rejected';

/**
 * A validation error, as a row of the `faults` relation. `scope` is stored in the quarantine: `linha` rejects
 * the row, `valor` only the value.
 */
export type Fault = {
  readonly _registro: number;
  readonly field: string | null;
  readonly reason: string;
  readonly detail: string;
  readonly scope: 'linha' | 'valor';
  /** For a value of the wrong type: the column's type, and the start of the value. */
  readonly misfit?: { readonly type: string; readonly value: string } | undefined;
};

/**
 * What validation found about a whole batch of source records: extra columns, missing fields and dropped
 * fields.
 */
export type ReadingSummary = {
  /**
   * The text columns added after the declared ones, in order of first appearance. Each holds either an
   * undeclared source field, named by `field`, or the values that did not fit another column's type.
   */
  readonly extras: readonly { readonly column: string; readonly field?: string }[];
  /** Declared columns whose field no record has. */
  readonly missing: readonly string[];
  /** For each declared column, the number of records that lack its field. */
  readonly absences: Readonly<Record<string, number>>;
  /**
   * The largest number of undeclared fields dropped from any one record because the limit on new silver
   * columns was reached.
   */
  readonly tooMany: number;
};

/**
 * Returns how a pipeline's data contract treats changes of table, columns and types (such as `evolve` or
 * `freeze`), with the defaults filled in.
 */
export const modesOf = ({ silver }: Pipeline): Required<NonNullable<Pipeline['silver']['contract']>> => ({
  table: 'evolve',
  columns: 'evolve',
  types: 'quarantine_row',
  ...silver.contract,
});

/** Nobody has reviewed a field that the source adds, so it reaches other areas only if the contract says so. */
const isClosedToNewFields = ({ readers = 'admin', silver }: Pipeline): boolean =>
  readers !== 'admin' && silver.contract?.columns === undefined;

/** Compiles a schema into a function that returns a record's first validation error, or undefined. */
const openSchemaCheck = (schema: RecordSchema): ((record: unknown) => string | undefined) => {
  if (schema instanceof z.ZodType) {
    return (record) => {
      const [issue] = schema.safeParse(record).error?.issues ?? [];
      return issue && `${issue.path.join('.') || 'record'}: ${issue.message}`;
    };
  }
  const validate = new Ajv({ strict: false }).compile(schema);
  return (record) => {
    if (validate(record)) return undefined;
    const [error] = validate.errors ?? [];
    return `${error?.instancePath || 'record'} ${error?.message ?? 'is not valid'}`;
  };
};

/**
 * Validates a batch of source records against the pipeline's data contract, whether the fast scanner or the
 * full JSON parser extracted their fields.
 */
export class Contract {
  /**
   * The column values of the record validated last, as normalised text that DuckDB can cast: the declared
   * columns, then the text columns added for undeclared fields and mistyped values.
   */
  readonly values: (string | null)[];
  /** Whether the last validated record had any fault, including a fault that dropped a value but kept the record. */
  hasFault = false;
  readonly #pipeline: Pipeline;
  readonly #report: (fault: Fault) => void;
  readonly #modes: ReturnType<typeof modesOf>;
  readonly #columns: readonly PlannedColumn[];
  readonly #deletesSlot: number;
  readonly #checkSchema: ReturnType<typeof openSchemaCheck> | undefined;
  readonly #columnOf: ReturnType<typeof openNames>;
  /** The source's optional fields, unless silver already has a column for them. */
  readonly #leftOut: ReadonlySet<string>;
  readonly #staysInBronze: (field: string) => boolean;
  readonly #readOther: PlannedColumn['read'];
  readonly #extras = new Map<string, { readonly at: number; readonly field?: string | undefined }>();
  #tooMany = 0;
  #id = 0;
  #isRejected = false;

  /**
   * `known` maps source fields that the pipeline does not declare to the silver columns already created for
   * them; see `openNames`.
   */
  constructor(pipeline: Pipeline, known: ReadonlyMap<string, string>, report: (fault: Fault) => void) {
    const { silver, source } = pipeline;
    const optional = (source.kind === 'custom' && source.optionalFields) || [];
    this.#leftOut = new Set(optional.filter((field) => !known.has(field)));
    const paths = fieldPaths(pipeline);
    this.#pipeline = pipeline;
    this.#report = report;
    this.#modes = modesOf(pipeline);
    this.#columns = planColumns(pipeline, paths);
    this.#deletesSlot = silver.deletes ? paths.indexOf(silver.deletes.field) : -1;
    this.#checkSchema = silver.schema && openSchemaCheck(silver.schema);
    this.#columnOf = openNames(pipeline, known);
    this.#staysInBronze = (field) =>
      isClosedToNewFields(pipeline) &&
      !known.has(field) &&
      !Object.hasOwn(pipeline.personal ?? {}, this.#columnOf(field) ?? '');
    this.#readOther = ruleReader(silverRule(silver, { type: 'string' }));
    this.values = this.#columns.map(() => null);
  }

  beginResponse(capture: IndexedCapture): void {
    for (const column of this.#columns)
      column.constant = requestText(column.declared, capture, this.#pipeline.zone);
  }

  /** Rejects a record that is not an object. @throws ContractError */
  reject(id: number, json: string): Outcome {
    this.#id = id;
    this.values.fill(null);
    this.#breach(null, 'nao_e_objeto', json, this.#modes.types);
    return 'rejected';
  }

  /**
   * Validates a source record against the data contract and writes its column values to `values`. The parsed
   * `record` is needed only if the pipeline declares a record schema (`silver.schema`).
   * @throws ContractError on a violation that the contract treats as fatal
   */
  check(id: number, fields: Fields, record: unknown): Outcome {
    this.#id = id;
    this.#isRejected = false;
    this.hasFault = false;
    const operation = this.#operation(fields);
    const violation = operation === 'truncate' ? undefined : this.#checkSchema?.(record);
    if (violation !== undefined)
      this.#breach(null, 'esquema', violation, this.#modes.types === 'freeze' ? 'freeze' : 'quarantine_row');
    const columns = this.#columns;
    let isComplete = true;
    for (let at = 0; at < columns.length; at++) {
      const column = columns[at] as PlannedColumn;
      const slot = slotOf(column, fields);
      const kind = slot < 0 ? 'string' : (fields.kinds[slot] as JsonKind);
      if (kind !== 'absent' || operation === 'truncate') column.isSeen = true;
      else if (operation === 'row') column.absences++;
      const value = this.#value(
        column,
        slot < 0 ? column.constant : (fields.texts[slot] as string | null),
        kind,
      );
      this.values[at] = value;
      if (value === null && (column.isRequired || column.misfit !== undefined)) isComplete = false;
    }
    if (this.#extras.size > 0) this.values.fill(null, columns.length);
    if (fields.others.length > 0) this.#evolve(fields.others);
    if (!isComplete) this.#reportNulls(operation);
    return this.#isRejected ? 'rejected' : operation;
  }

  /** Returns the column definitions, in the same order as `values`. */
  targets(): ColumnTarget[] {
    const rule = silverRule(this.#pipeline.silver, { type: 'string' });
    const text = { rule, read: this.#readOther, json: undefined, isRequired: false, constant: null };
    const extras = [...this.#extras.values()].map(({ field }) => ({
      ...text,
      paths: field === undefined ? [] : [field],
    }));
    return [...this.#columns, ...extras];
  }

  /** Adds `records` to the missing-field count of the columns at `indexes`, for records that bypassed `check`. */
  countAbsences(indexes: readonly number[], records: number): void {
    for (const [at, column] of this.#columns.entries()) if (indexes.includes(at)) column.absences += records;
  }

  summary(): ReadingSummary {
    return {
      extras: [...this.#extras].map(([column, { field }]) => ({ column, field })),
      missing: this.#columns.filter(({ isSeen }) => !isSeen).map(({ name }) => name),
      absences: Object.fromEntries(this.#columns.map(({ name, absences }) => [name, absences])),
      tooMany: this.#tooMany,
    };
  }

  #operation({ texts, kinds }: Fields): Outcome {
    const { deletes } = this.#pipeline.silver;
    if (!deletes) return 'row';
    const text = texts[this.#deletesSlot];
    const value = text && kinds[this.#deletesSlot] === 'number' ? plainNumber(text) : text;
    return value === deletes.value ? 'delete' : value === deletes.all ? 'truncate' : 'row';
  }

  /**
   * Formats a JSON value for a text column. Unless the pipeline uses the parsing rules of `lastro load`
   * (`silver.rules: 'common'`), numbers are written without an exponent and with the column's decimal
   * separator.
   */
  #asText(text: string, kind: JsonKind, mark = '.'): string {
    return kind === 'number' && this.#pipeline.silver.rules !== 'common'
      ? plainNumber(text).replace('.', mark)
      : text;
  }

  #value(column: PlannedColumn, text: string | null, kind: JsonKind): string | null {
    column.misfit = undefined;
    if (text === null || this.#isUnreadable(column.name, text, kind)) return null;
    if (column.json !== undefined && kind !== column.json) {
      const found = this.#asText(text, kind, column.declared.decimal);
      this.#breach(
        column.name,
        'tipo_json',
        `expected ${column.json}, found ${kind} ${found}`,
        this.#modes.types,
      );
      if (this.#modes.types === 'quarantine_value') return null;
    }
    const isNumber = kind === 'number';
    const value = column.read(
      isNumber && column.isText ? this.#asText(text, kind, column.declared.decimal) : text,
      isNumber,
    );
    if (value === undefined) column.misfit = this.#asText(text, kind, column.declared.decimal);
    return value ?? null;
  }

  #isUnreadable(field: string, text: string, kind: JsonKind): boolean {
    const { types } = this.#modes;
    if (!text.isWellFormed())
      this.#breach(field, 'texto_invalido', `expected Unicode text, found ${JSON.stringify(text)}`, types);
    else if (kind === 'twice' || kind === 'deep') {
      const reason = kind === 'twice' ? 'valor_repetido' : 'fundo_demais';
      this.#breach(field, reason, `expected a single readable value, found ${text}`, types);
    } else return false;
    return true;
  }

  #evolve(others: readonly OtherField[]): void {
    const mode = this.#modes.columns;
    let left = 0;
    for (const { path, text, kind } of others) {
      if (this.#leftOut.has(path) || this.#staysInBronze(path)) continue;
      if (text !== null && this.#isUnreadable(path, text, kind)) continue;
      if (mode !== 'evolve') {
        this.#breach(path, 'campo_novo', kind === 'string' ? JSON.stringify(text) : String(text), mode);
        continue;
      }
      const column = this.#columnOf(path);
      if (column === undefined) left++;
      else
        this.#setExtra(
          column,
          text === null ? null : (this.#readOther(this.#asText(text, kind)) ?? null),
          path,
        );
    }
    if (left === 0) return;
    this.#tooMany = Math.max(this.#tooMany, left);
    this.#fault(
      null,
      'campos_demais',
      `${plainCount(left, 'field exceeds', 'fields exceed')} the limit of ${maxNewColumns} new columns`,
      'valor',
    );
  }

  #setExtra(column: string, value: string | null, field?: string): void {
    const known = this.#extras.get(column);
    if (known) this.values[known.at] = value;
    else this.#extras.set(column, { at: this.values.push(value) - 1, field });
  }

  /** Reports values that do not fit their type, and required ones that are absent. */
  #reportNulls(operation: Outcome): void {
    const { types } = this.#modes;
    for (const [at, { name, declared, misfit, isKey, isRequired }] of this.#columns.entries()) {
      if (misfit === undefined) {
        const isNeeded = isKey ? operation !== 'truncate' : isRequired && operation === 'row';
        if (isNeeded && this.values[at] === null && !this.#isRejected)
          this.#fault(name, 'ausente', 'expected a value, found none', 'linha');
      } else if (types === 'evolve' && !isRequired) this.#setExtra(variantColumn(name), misfit);
      else {
        const scope = types === 'quarantine_value' && !isRequired ? 'valor' : 'linha';
        const { type } = declared;
        const value = misfit.slice(0, 200).toWellFormed();
        this.#fault(name, 'tipo', `expected ${type}, found ${value}`, scope, { type, value });
      }
    }
  }

  #breach(field: string | null, reason: string, detail: string, mode: ContractMode): void {
    if (mode === 'freeze') this.#stop(field, reason, detail);
    this.#fault(
      field,
      reason,
      detail.slice(0, 500),
      mode === 'quarantine_value' && field !== null ? 'valor' : 'linha',
    );
  }

  #fault(
    field: string | null,
    reason: string,
    detail: string,
    scope: Fault['scope'],
    misfit?: Fault['misfit'],
  ): void {
    if (scope === 'linha' && this.#modes.types === 'freeze') this.#stop(field, reason, detail);
    this.hasFault = true;
    this.#isRejected ||= scope === 'linha';
    this.#report({
      _registro: this.#id,
      field: field?.toWellFormed() ?? null,
      reason,
      detail: detail.toWellFormed(),
      misfit,
      scope,
    });
  }

  #stop(field: string | null, reason: string, detail: string): never {
    throw new ContractError(
      this.#pipeline.name,
      `${field === null ? 'a record' : `"${field}"`}: ${reason}, ${detail}`,
    );
  }
}
