import { hash } from 'node:crypto';
import { unlessAborted } from '../../platform/concurrency.ts';
import type { OnNotice } from '../../shared/notice.ts';
import { unknownOptions } from '../../shared/unknown-options.ts';
import type { Channel } from '../channel.ts';
import type { Call, PartnerResult, RecordedResult } from '../contract.ts';
import type { Exchange, Reply } from '../exchange.ts';
import { asMalformed, PartnerUnavailable, ResponseRejected } from '../unavailable.ts';
import {
  type Input,
  type Operation,
  type PartnerAdapter,
  type PartnerHttp,
  type PartnerRequestOptions,
  partnerOf,
} from './adapter.ts';
import { requestOptionUnknownNotice } from './notices.ts';
import { readOutput, type Value } from './outputs.ts';

/** Limits of one operation: a page loop that never ends must not hold a worker. */
const limits = { requests: 200, bytes: 16 * 1024 ** 2, ms: 60_000 };

/** One response of a partner, as evidence keeps it and `checkPartnerAdapter` replays it. */
export type RecordedResponse = {
  readonly status: number;
  readonly body: string;
  /** The response headers. Default: a JSON content type. */
  readonly headers?: Readonly<Record<string, string>>;
};

/** A request of an adapter with its response. */
export type Recorded = RecordedResponse & { readonly request: Exchange };

const requestOptions = ['query', 'headers', 'allow', 'text'] satisfies (keyof PartnerRequestOptions)[];

const exchangeOf = (
  method: Exchange['method'],
  path: string,
  body: unknown,
  options: PartnerRequestOptions = {},
): Exchange => {
  const { query = {}, headers, allow = [], text } = options;
  const search = new URLSearchParams(
    Object.entries(query).flatMap(([name, value]): [string, string][] =>
      value == null ? [] : [[name, String(value)]],
    ),
  );
  const suffix = search.size === 0 ? '' : `${path.includes('?') ? '&' : '?'}${search}`;
  return { method, path: `${path}${suffix}`, body, headers, allow, text };
};

/**
 * Whether a powers adapter's output lists a data source that it could not reach. The quorum engine then
 * decides nothing that depends on that data source.
 */
const admitsOutage = (output: unknown): boolean =>
  typeof output === 'object' &&
  output !== null &&
  'unavailable' in output &&
  Array.isArray(output.unavailable) &&
  output.unavailable.length > 0;

/**
 * Runs an adapter over `send`, and validates its result.
 * @param warn receives each request option that has no effect
 * @throws PartnerUnavailable if a request failed, the adapter threw, or its result departs from the contract
 */
export const runAdapter = async <Name extends Operation>(
  adapter: PartnerAdapter<Name>,
  input: Input<Name>,
  send: (exchange: Exchange) => Promise<Reply>,
  warn?: OnNotice,
): Promise<{ value: Value<Name>; output: unknown; recorded: Recorded[] }> => {
  const partner = partnerOf[adapter.operation];
  const deadline = AbortSignal.timeout(limits.ms);
  const slots: (Recorded | undefined)[] = [];
  const failures: unknown[] = [];
  let bytes = 0;
  const request = async (exchange: Exchange) => {
    try {
      deadline.throwIfAborted();
      if (slots.length >= limits.requests || bytes > limits.bytes)
        throw new ResponseRejected(
          partner,
          'malformed',
          `the adapter exceeds ${limits.requests} requests or ${limits.bytes} bytes`,
        );
      // Reserve this response's position in the array before sending, so that responses are recorded in
      // request order.
      const slot = slots.push(undefined) - 1;
      const { status, headers, json, raw } = await send(exchange);
      bytes += raw.length;
      slots[slot] = { request: exchange, status, headers, body: raw };
      return { status, headers, json, text: raw };
    } catch (error) {
      failures.push(error);
      throw error;
    }
  };
  const tracked = (
    method: 'GET' | 'POST',
    path: string,
    body: unknown,
    options: PartnerRequestOptions = {},
  ) => {
    if (warn) {
      for (const problem of unknownOptions(`http.${method.toLowerCase()}`, options, requestOptions)) {
        warn(requestOptionUnknownNotice({ problem }));
      }
    }

    const response = request(exchangeOf(method, path, body, options));
    // A request that the adapter forgets to await must not end the process.
    response.catch(() => {});
    return response;
  };
  const http: PartnerHttp = {
    get: (path, options) => tracked('GET', path, undefined, options),
    post: (path, body, options) => tracked('POST', path, body, options),
  };
  try {
    const given = await unlessAborted(Promise.resolve(adapter.ask(structuredClone(input), http)), deadline);
    if (failures.length > 0 && !admitsOutage(given)) throw failures[0];
    if (given === undefined) throw new Error('the adapter returned nothing; return null for "not found"');
    // Round-trip through JSON to drop undefined fields, as the stored evidence will.
    const output: unknown = JSON.parse(JSON.stringify(given));
    const value = readOutput[adapter.operation](output, input);
    return { value, output, recorded: slots.filter((slot) => slot !== undefined) };
  } catch (error) {
    if (deadline.aborted)
      throw new PartnerUnavailable(partner, 'timeout', `the adapter took more than ${limits.ms} ms`);
    throw failures.includes(error) ? error : asMalformed(partner, error);
  }
};

/** Returns the operation of the adapter that wrote some evidence, or undefined if the built-in protocol did. */
export const adapterOfEvidence = ({ raw }: RecordedResult): string | undefined =>
  /^\{"adapter":"(\w+)"/.exec(raw)?.[1];

/**
 * Reads an adapter's evidence again. The evidence holds the result, so a later change of the adapter has no effect on
 * it.
 */
export const responseOfEvidence = <Name extends Operation>(
  operation: Name,
  input: Input<Name>,
  recorded: RecordedResult,
): PartnerResult<Value<Name>> => {
  const partner = partnerOf[operation];
  const { raw, sha256, receivedAt } = recorded;
  try {
    const { output } = JSON.parse(raw) as { output: unknown };
    return {
      value: readOutput[operation](output, input),
      partner,
      raw,
      sha256,
      receivedAt,
      fromCache: false,
    };
  } catch (error) {
    throw asMalformed(partner, error);
  }
};

/** Calls a partner through an adapter. The evidence is one JSON document with every response and the result. */
export const callAdapter = <Name extends Operation>(
  channel: Channel,
  adapter: PartnerAdapter<Name>,
  input: Input<Name>,
  call: Call,
): Promise<PartnerResult<Value<Name>>> =>
  channel.converse(adapter.operation, call, async (send) => {
    const { value, output, recorded } = await runAdapter(adapter, input, send);
    const responses = recorded.map(({ request: { method, path }, status, body }) => ({
      method,
      path,
      status,
      body,
    }));
    const raw = JSON.stringify({ adapter: adapter.operation, responses, output });
    return {
      value,
      partner: partnerOf[adapter.operation],
      raw,
      sha256: hash('sha256', raw),
      fromCache: false,
    };
  });
