import { isDeepStrictEqual } from 'node:util';
import { messageOf } from '../../shared/errors.ts';
import { classify } from '../exchange.ts';
import { PartnerUnavailable } from '../unavailable.ts';
import { type Input, type Operation, type PartnerAdapter, partnerOf } from './adapter.ts';
import { type Recorded, type RecordedResponse, runAdapter } from './run.ts';

/**
 * A way in which an adapter fails the conformance suite. The severity is `warning` for a risk that the
 * partner's API may make unavoidable.
 */
export type AdapterViolation = {
  readonly check:
    | 'contract'
    | 'deterministic'
    | 'wrong-address'
    | 'empty-body'
    | 'outage'
    | 'personal-data'
    | 'idempotency';
  readonly severity: 'error' | 'warning';
  readonly message: string;
};

const replay = <Name extends Operation>(
  adapter: PartnerAdapter<Name>,
  input: Input<Name>,
  responses: readonly RecordedResponse[],
) => {
  const partner = partnerOf[adapter.operation];
  const left = [...responses];
  return runAdapter(adapter, input, async (exchange) => {
    const next = left.shift();
    if (!next)
      throw new PartnerUnavailable(
        partner,
        'connection',
        'the adapter made more requests than were recorded',
      );
    const headers = { 'content-type': 'application/json', ...next.headers };
    return classify(partner, exchange, { status: next.status, headers, body: Buffer.from(next.body) });
  });
};

/** Faulty responses that an adapter must not turn into a valid result, such as "not found". */
const faults = [
  {
    check: 'wrong-address',
    response: { status: 404, body: '{"message":"no Route matched with those values"}' },
    what: 'a gateway\'s 404. Check the error code in the body, or a wrong URL reads as "not found"',
  },
  {
    check: 'empty-body',
    response: { status: 200, body: '{}' },
    what: 'the body {}. Validate the fields that it reads',
  },
  { check: 'outage', response: { status: 503, body: '{}' }, what: 'status 503' },
] as const;

const faultViolations = async <Name extends Operation>(
  adapter: PartnerAdapter<Name>,
  input: Input<Name>,
  { recorded, output }: { recorded: readonly Recorded[]; output: unknown },
): Promise<AdapterViolation[]> => {
  const violations: AdapterViolation[] = [];
  for (const { check, response, what } of faults)
    for (const [index, original] of recorded.entries()) {
      if (original.status === response.status && original.body.trim() === response.body) continue;
      const result = await replay(
        adapter,
        input,
        recorded.with(index, { ...original, ...response, headers: {} }),
      ).catch(() => undefined);
      const { unavailable = [] }: { unavailable?: unknown[] } = { ...(result?.output as object) };
      if (!result || unavailable.length > 0) continue;
      // The fault is harmless if it replaced a successful response and the adapter's result is unchanged.
      if (original.status < 400 && isDeepStrictEqual(result.output, output)) continue;
      // If the partner's genuine 404 has no body, the adapter cannot tell it from the fault, so report only a
      // warning.
      const severity = original.status === 404 && original.body === '' ? 'warning' : 'error';
      violations.push({
        check,
        severity,
        message: `the adapter returns a result if response ${index + 1} is ${what}.`,
      });
      break;
    }
  return violations;
};

const requestViolations = (input: object, recorded: readonly Recorded[]): AdapterViolation[] => {
  const violations: AdapterViolation[] = [];
  const cpfs = JSON.stringify(input).match(/(?<=")\d{11}(?=")/g) ?? [];
  if (recorded.some(({ request }) => cpfs.some((cpf) => request.path.includes(cpf))))
    violations.push({
      check: 'personal-data',
      severity: 'warning',
      message: 'a CPF is in a URL, and so in access logs.',
    });
  if (
    'idempotencyKey' in input &&
    !JSON.stringify(recorded.map(({ request }) => request)).includes(String(input.idempotencyKey))
  )
    violations.push({
      check: 'idempotency',
      severity: 'error',
      message: 'no request carries the idempotency key, so a retry would send the message twice.',
    });
  return violations;
};

/**
 * Runs the conformance suite offline. Replays a partner's responses for one input, in request order, and then
 * again with each response replaced by a fault. Returns an empty list if the adapter conforms.
 */
export const checkPartnerAdapter = async <Name extends Operation>(
  adapter: PartnerAdapter<Name>,
  input: Input<Name>,
  responses: readonly RecordedResponse[],
): Promise<AdapterViolation[]> => {
  let first: Awaited<ReturnType<typeof replay<Name>>>;
  try {
    first = await replay(adapter, input, responses);
  } catch (error) {
    return [{ check: 'contract', severity: 'error', message: messageOf(error) }];
  }
  const second = await replay(adapter, input, responses).catch(() => undefined);
  const unstable: AdapterViolation[] = isDeepStrictEqual(first.output, second?.output)
    ? []
    : [{ check: 'deterministic', severity: 'error', message: 'the same responses give different results.' }];
  return [
    ...unstable,
    ...(await faultViolations(adapter, input, first)),
    ...requestViolations(input, first.recorded),
  ];
};
