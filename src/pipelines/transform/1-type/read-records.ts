// Reads each record with the fastest method that can handle it: a *shape*, which is a regular expression learned from
// an earlier record with the same fields (record-shape.ts); the scanner (scan-records.ts); or the full JSON parser. All
// three give the same values and validation faults.
import { isAscii, isUtf8 } from 'node:buffer';
import { isRecord, jsonText, parseExact } from '../../../platform/columns/json.ts';
import { viewBytes } from '../../../platform/io/byte-buffer.ts';
import type { Pipeline } from '../../definition/declaration.ts';
import { listAt, textOf, textWindowBytes } from '../../extract/records.ts';
import type { Contract, Outcome } from '../../schema/contract.ts';
import { fieldPaths, openFieldReader } from '../../schema/fields.ts';
import { type RawResponse, type RecordShape, shapeOf } from './record-shape.ts';
import { findList, RecordScanner, skipComma, valueEnd } from './scan-records.ts';
import type { StagedValues } from './staged-values.ts';

/**
 * The multiplier in record ids: id = response index × this constant + the record's position in the response.
 * Ids are therefore the same in every process.
 */
export const recordsPerResponse = 2 ** 28;

/** Limits on the fast path that learns a regex per record layout (`RecordShape`). It wastes time if layouts vary. */
const maxShapes = 8;
const maxShapeAttempts = 64;
const toleratedMisses = 16;

type Output = {
  /** The index of the batch's first response among all responses of the merge. */
  readonly first: number;
  readonly rows: StagedValues;
  /** The output for deletions and rejected records. */
  readonly others: StagedValues;
};

const rawResponse = (buffer: Buffer, latin1 = buffer.toString('latin1')): RawResponse => ({
  buffer,
  view: viewBytes(buffer).view,
  latin1,
});

/** Validates a batch's records against the pipeline's contract, and writes their values to staging files. */
export class RecordReader {
  readonly shapes: RecordShape[] = [];
  readonly #pipeline: Pipeline;
  readonly #contract: Contract;
  readonly #output: Output;
  readonly #scanner: RecordScanner;
  readonly #fieldsOf: ReturnType<typeof openFieldReader>;
  readonly #hasSchema: boolean;
  #shapeAttempts = 0;
  #response = 0;
  #position = 0;

  constructor(pipeline: Pipeline, contract: Contract, output: Output) {
    const paths = fieldPaths(pipeline);
    this.#pipeline = pipeline;
    this.#contract = contract;
    this.#output = output;
    this.#scanner = new RecordScanner(paths);
    this.#fieldsOf = openFieldReader(paths);
    this.#hasSchema = pipeline.silver.schema !== undefined;
  }

  /** `response` is the body's index in the batch. @throws ContractError if the contract says to stop */
  read(body: Uint8Array, response: number): void {
    this.#response = response;
    this.#position = 0;

    const { records } = this.#pipeline.source;
    const path = records?.split('.') ?? [];
    const buffer = Buffer.from(body.buffer, body.byteOffset, body.length);
    const mayUseShapes = !this.#hasSchema && isAscii(Buffer.from(records ?? '')) && isUtf8(buffer);
    const isBareList = mayUseShapes && records === undefined && buffer.toString('latin1', 0, 1) === '[';
    if (isBareList) {
      this.#matchShapes(rawResponse(this.#stageKnownRecords(buffer.subarray(1))), 0);
      return;
    }

    const text = mayUseShapes ? buffer.toString('latin1') : textOf(body);
    const list = findList(text, path);

    if (list === undefined) this.#parse(textOf(body));
    else if (mayUseShapes) this.#matchShapes(rawResponse(buffer, text), list + 1);
    else this.#scan(text, list);
  }

  /**
   * Writes records to the output until one matches none of `this.shapes`, and returns the unread bytes. Decodes a chunk
   * at a time, to avoid one large string.
   */
  #stageKnownRecords(records: Buffer): Buffer {
    for (let rest = records; ; ) {
      const raw = rawResponse(rest.subarray(0, textWindowBytes));
      let staged = 0;
      for (let end = 0; end >= 0; end = this.#stageByShape(raw, skipComma(raw.latin1, end))) staged = end;

      if (staged === 0) return rest;
      rest = rest.subarray(staged);
    }
  }

  /** Writes the record at `start` to the output. Returns its end offset, or -1 if none of `this.shapes` matches. */
  #stageByShape(raw: RawResponse, start: number): number {
    for (const shape of this.shapes) {
      const end = shape.stage(raw, start, this.#output.rows, this.#response, this.#position);
      if (end < 0) continue;

      this.#position++;
      return end;
    }
    return -1;
  }

  #matchShapes(raw: RawResponse, first: number): void {
    const { latin1, buffer } = raw;
    let misses = 0;

    for (let start = skipComma(latin1, first); latin1[start] !== ']'; ) {
      let end = this.#stageByShape(raw, start);
      if (end < 0 && ++misses > toleratedMisses + this.#position / 2) {
        // Most records so far matched none of the learned regexes, so stop trying them and scan the rest in one call.
        this.#scan(`[${buffer.toString('utf8', start)}`, 0);
        return;
      }

      if (end < 0) {
        end = valueEnd(latin1, start);
        const isCleanRow = this.#scan(`[${buffer.toString('utf8', start, end)}]`, 0);
        if (isCleanRow) this.#learnShape(buffer.toString('latin1', start, end));
      }
      start = skipComma(latin1, end);
    }
  }

  #learnShape(record: string): void {
    if (this.shapes.length === maxShapes || this.#shapeAttempts++ >= maxShapeAttempts) return;

    const shape = shapeOf(this.#pipeline, this.#contract, record);
    if (shape && !this.shapes.some(({ pattern }) => pattern.source === shape.pattern.source))
      this.shapes.push(shape);
  }

  /**
   * Validates the records of the JSON array at offset `list`, and writes them to the output.
   * @returns whether the last record can be passed to `#learnShape`: it was a valid row and needed no full JSON parse
   */
  #scan(text: string, list: number): boolean {
    let isCleanRow = false;

    this.#scanner.scan(text, list, (fields, start, end) => {
      const plain: unknown = this.#hasSchema ? JSON.parse(text.slice(start, end)) : undefined;
      const outcome = fields
        ? this.#contract.check(this.#recordId(), fields, plain)
        : this.#checkParsed(parseExact(text.slice(start, end)), plain);

      this.#stage(outcome);
      isCleanRow = fields !== undefined && outcome === 'row' && !this.#contract.hasFault;
    });
    return isCleanRow;
  }

  #parse(text: string): void {
    if (text === '') return;

    const { records } = this.#pipeline.source;
    const plain = this.#hasSchema ? listAt(JSON.parse(text), records) : [];
    for (const record of listAt(parseExact(text), records))
      this.#stage(this.#checkParsed(record, plain[this.#position]));
  }

  #checkParsed(record: unknown, plain: unknown): Outcome {
    return isRecord(record) && !Array.isArray(record)
      ? this.#contract.check(this.#recordId(), this.#fieldsOf(record), plain)
      : this.#contract.reject(this.#recordId(), jsonText(record));
  }

  #recordId(): number {
    return (this.#output.first + this.#response) * recordsPerResponse + this.#position;
  }

  #stage(outcome: Outcome): void {
    const { rows, others } = this.#output;
    const { values } = this.#contract;

    if (outcome === 'row') rows.add(this.#response, this.#position++, null, values);
    else others.add(this.#response, this.#position++, outcome, values);
  }
}
