import type { Notice } from '../../shared/notice.ts';
import { unknownOptions } from '../../shared/unknown-options.ts';
import type {
  Arrival,
  CivilRecord,
  CompanyName,
  CompanyPowers,
  Notification,
  PartnerName,
  PersonContact,
  RegistryOperator,
  Representative,
} from '../contract.ts';
import type { AreaParameters } from '../parameters.ts';
import type { ReferenceData } from '../reference-data.ts';
import { exampleOptionUnknownNotice } from './notices.ts';

/** A company's powers in the form of quorum contract version 2, with every person named by CPF. */
export type AdapterPowers = Pick<CompanyPowers, 'groups' | 'rules'> &
  Partial<Pick<CompanyPowers, 'name' | 'unavailable' | 'groupNames' | 'facts'>> & {
    representatives: (Omit<Representative, 'name' | 'reservations'> & {
      name?: string | null | undefined;
    } & Partial<Pick<Representative, 'reservations'>>)[];
  };

/**
 * The input and output of each operation. `null`, or an absent list entry, means that the partner has no such
 * record.
 */
export type Operations = {
  parameters: { input: { areaId: string }; output: AreaParameters | null };
  domains: { input: Record<string, never>; output: ReferenceData };
  powers: { input: { company: string; power: string }; output: AdapterPowers | null };
  people: { input: { documents: readonly string[] }; output: PersonContact[] };
  civilRecords: { input: { documents: readonly string[] }; output: CivilRecord[] };
  registry: { input: { company: string; documents: readonly string[] }; output: RegistryOperator[] | null };
  companies: { input: { documents: readonly string[] }; output: CompanyName[] };
  notify: { input: Notification; output: { id: string; channel: string | null } };
  arrivals: { input: { ids: readonly string[] }; output: Arrival[] };
};

export type Operation = keyof Operations;
export type Input<Name extends Operation> = Operations[Name]['input'];
export type Output<Name extends Operation> = Operations[Name]['output'];

/** The partner whose connection, breaker and metrics an operation uses. */
export const partnerOf: Readonly<Record<Operation, PartnerName>> = {
  parameters: 'parameters',
  domains: 'domains',
  powers: 'powers',
  people: 'people',
  civilRecords: 'people',
  registry: 'registry',
  companies: 'registry',
  notify: 'notifications',
  arrivals: 'notifications',
};

export type PartnerRequestOptions = {
  /** Query string parameters. Undefined and null values are left out. */
  readonly query?: Readonly<Record<string, string | number | boolean | null | undefined>>;
  readonly headers?: Readonly<Record<string, string>>;
  /** 4xx statuses that are returned instead of thrown, such as the 404 of "no such company". Never 401, 408 or 429. */
  readonly allow?: readonly number[];
  /** Set if the response is not JSON. Read its `text` instead. */
  readonly text?: boolean;
};

export type PartnerResponse = {
  readonly status: number;
  /** Response headers, with lower-case names. */
  readonly headers: Readonly<Record<string, string>>;
  /** The parsed JSON body; undefined if the body is empty or the request set the `text` option. */
  readonly json: unknown;
  readonly text: string;
};

/**
 * An adapter's access to its partner. Lastro adds credentials, timeouts, retries and the circuit breaker, and keeps every
 * response as evidence. `path` starts with `/` and is appended to the connection's URL, or is an absolute URL below it.
 * A failed request fails the operation even if the adapter catches the error.
 */
export type PartnerHttp = {
  readonly get: (path: string, options?: PartnerRequestOptions) => Promise<PartnerResponse>;
  /** A string body is sent as it is, anything else as JSON. It may be sent more than once. */
  readonly post: (path: string, body: unknown, options?: PartnerRequestOptions) => Promise<PartnerResponse>;
};

/** A sample input for `lastro partner check`, and whether the partner's test system has a record for it. */
export type AdapterExample<Name extends Operation> = { readonly input: Input<Name>; readonly found: boolean };

export type PartnerAdapter<Name extends Operation = Operation> = {
  readonly kind: 'lastro.partner-adapter';
  readonly operation: Name;
  ask(input: Input<Name>, http: PartnerHttp): Promise<Output<Name>>;
  readonly examples: readonly AdapterExample<Name>[];
  /** What the definition says without effect. */
  readonly warnings?: readonly Notice[];
};

/** The input of `notify` has many optional fields, and is not compared. */
const inputFields: { readonly [Name in Operation]?: readonly (keyof Input<Name>)[] } = {
  parameters: ['areaId'],
  domains: [],
  powers: ['company', 'power'],
  people: ['documents'],
  civilRecords: ['documents'],
  registry: ['company', 'documents'],
  companies: ['documents'],
  arrivals: ['ids'],
};

const unknownExampleOptions = (
  operation: Operation,
  example: AdapterExample<Operation>,
  index: number,
): string[] => {
  const name = `example ${index + 1} of ${operation}`;
  const fields = inputFields[operation];

  return [
    ...unknownOptions(name, { ...example }, ['input', 'found']),
    ...(fields ? unknownOptions(`the input of ${name}`, { ...example?.input }, fields) : []),
  ];
};

/**
 * Defines how one operation is answered by a bank's own service. Lastro validates the result; if `ask` throws, the order
 * waits and nothing is decided.
 * @throws TypeError for an unknown operation
 */
export const definePartnerAdapter = <Name extends Operation>(
  operation: Name,
  ask: (input: Input<Name>, http: PartnerHttp) => Promise<Output<Name>>,
  options: { examples?: readonly AdapterExample<Name>[] } = {},
): PartnerAdapter<Name> => {
  if (!Object.hasOwn(partnerOf, operation)) {
    throw new TypeError(
      `expected one of the operations ${Object.keys(partnerOf).join(', ')}, found ${operation}`,
    );
  }

  const { examples = [] } = options;
  const warnings = [
    ...unknownOptions('definePartnerAdapter', options, ['examples']),
    // Node runs a definition without checking its types.
    ...[examples].flat().flatMap((example, index) => unknownExampleOptions(operation, example, index)),
  ].map((problem) => exampleOptionUnknownNotice({ problem }));
  return { kind: 'lastro.partner-adapter', operation, ask, examples, warnings };
};
