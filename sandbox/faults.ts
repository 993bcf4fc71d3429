import { z } from 'zod';
import { sandboxApis } from './apis/changes.ts';

export const sandboxPartners = [
  'parameters',
  'domains',
  'powers',
  'people',
  'registry',
  'notifications',
] as const;
export type SandboxPartner = (typeof sandboxPartners)[number];

/** The targets of fault injection: the desk's partners and the pipelines' public APIs. */
export const sandboxTargets = [...sandboxPartners, ...sandboxApis] as const;
export type SandboxTarget = (typeof sandboxTargets)[number];

/**
 * The kinds of injected fault:
 * - `latency`: delays the response
 * - `error`: a 5xx
 * - `throttle`: a 429 with Retry-After
 * - `timeout`: never responds
 * - `reset`: resets the connection before responding
 * - `lost_answer`: processes the request, then resets the connection
 * - `cut`: half a body
 * - `malformed`: invalid JSON
 * - `wrong_shape`: JSON with another schema
 * - `html`: an HTML page with status 200
 * - `oversized`: an endless body
 * - `outage`: resets every connection, including health checks
 * - `type_change`, `dropped_field`, `added_field`: retypes, removes or adds one field in every record
 * - `empty`: success with no records
 */
export const faultKinds = [
  'latency',
  'error',
  'throttle',
  'timeout',
  'reset',
  'lost_answer',
  'cut',
  'malformed',
  'wrong_shape',
  'html',
  'oversized',
  'outage',
  'type_change',
  'dropped_field',
  'added_field',
  'empty',
] as const;
export type FaultKind = (typeof faultKinds)[number];

export const faultSchema = z.strictObject({
  partner: z.enum([...sandboxTargets, '*']),
  kind: z.enum(faultKinds),
  /** Limits the fault to requests about this company (CNPJ). */
  company: z.string().optional(),
  /** The delay of a `latency` fault, in milliseconds. */
  ms: z.int().min(0).max(600_000).default(1_000),
  /** The HTTP status of an `error` fault. */
  status: z.int().min(500).max(599).default(503),
  /** The field to retype, drop or add. `type_change` and `dropped_field` default to the last field. */
  field: z.string().min(1).optional(),
  /** The Retry-After value of a `throttle` fault. */
  retryAfterSeconds: z.int().min(0).default(1),
  /** Number of requests to affect. If absent, the fault stays active until it is removed. */
  times: z.int().min(1).optional(),
});

export type FaultInput = z.input<typeof faultSchema>;
export type Fault = z.output<typeof faultSchema> & { id: number };

export type Faults = {
  add(fault: FaultInput): Fault;
  list(): Fault[];
  /** Removes one fault, or all faults if `id` is omitted. */
  remove(id?: number): void;
  /**
   * Returns the injected delay and the first non-latency fault that apply to a request, and decrements their
   * remaining `times`.
   */
  take(partner: SandboxTarget, company: string | undefined): { waitMs: number; fault: Fault | undefined };
  /** Returns the fault that applies to a health check: one with no company and no `times` limit. */
  ofHealth(partner: SandboxTarget): Fault | undefined;
};

export const createFaults = (): Faults => {
  let active: Fault[] = [];
  let lastId = 0;
  const hits = (fault: Fault, partner: SandboxTarget, company: string | undefined): boolean =>
    (fault.partner === '*' || fault.partner === partner) &&
    (fault.company === undefined || fault.company === company);

  const use = (fault: Fault): void => {
    if (fault.times === undefined) return;
    fault.times -= 1;
    if (fault.times === 0) active = active.filter(({ id }) => id !== fault.id);
  };

  return {
    add: (input) => {
      lastId += 1;
      const fault = { ...faultSchema.parse(input), id: lastId };
      active.push(fault);
      return { ...fault };
    },
    list: () => active.map((fault) => ({ ...fault })),
    remove: (id) => {
      active = id === undefined ? [] : active.filter((fault) => fault.id !== id);
    },
    take: (partner, company) => {
      const hitting = active.filter((fault) => hits(fault, partner, company));
      const slow = hitting.filter(({ kind }) => kind === 'latency');
      const fault = hitting.find(({ kind }) => kind !== 'latency');
      for (const used of fault ? [...slow, fault] : slow) use(used);
      return { waitMs: slow.reduce((sum, { ms }) => sum + ms, 0), fault };
    },
    ofHealth: (partner) =>
      active.find(
        (fault) => hits(fault, partner, undefined) && fault.kind !== 'latency' && fault.times === undefined,
      ),
  };
};
