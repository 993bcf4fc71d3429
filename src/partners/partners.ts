import type { Logger } from 'pino';
import type { Registry } from 'prom-client';
import type { Config } from '../platform/config.ts';
import type { PartnerConnection } from '../platform/connections/definition.ts';
import { openHttpClient } from '../platform/connections/http-client.ts';
import { type Input, type Operation, type PartnerAdapter, partnerOf } from './adapters/adapter.ts';
import { emptyAnswer, isLacking, withoutCivilData } from './adapters/lacking.ts';
import { type Adapters, loadAdapters } from './adapters/load.ts';
import type { Value } from './adapters/outputs.ts';
import { adapterOfEvidence, callAdapter, responseOfEvidence } from './adapters/run.ts';
import { lastChange, recordChanges } from './changes.ts';
import { type Channel, openChannel } from './channel.ts';
import {
  healthCheckOf,
  type PartnerConnections,
  partnerConnections,
  sharedConnection,
} from './connection.ts';
import {
  type BreakerState,
  type Call,
  type FinishedCall,
  type PartnerName,
  type PartnerResult,
  partnerNames,
} from './contract.ts';
import { fetchArrivals, requestNotification } from './notifications.ts';
import type { Partners } from './operations.ts';
import { type AreaParameters, fetchParameters } from './parameters.ts';
import { type PartnerMetrics, partnerMetrics } from './partner-metrics.ts';
import { fetchCivilRecords, fetchPeople } from './people.ts';
import { withPersonIds } from './person-ids.ts';
import { fetchPowers } from './powers/powers.ts';
import { fetchReferenceData, type ReferenceData } from './reference-data.ts';
import { fetchCompanyNames, fetchOperators } from './registry.ts';
import { defaultConcurrency, type ResilienceOptions } from './resilience.ts';
import { type CacheRule, keyOf, openResponseCache } from './response-cache.ts';
import {
  isIntegrationFailure,
  nullIfUnavailable,
  PartnerUnavailable,
  PartnerUnconfigured,
  RecordUnconfirmed,
} from './unavailable.ts';

export { builtInNotices } from './adapters/coverage.ts';
export { withoutCivilData } from './adapters/lacking.ts';
export { loadAdapters } from './adapters/load.ts';
export { healthCheckOf, openProbe, partnerConnections } from './connection.ts';
// Entry point of the partners module: the exports that other modules may use.
export type {
  BreakerState,
  Call,
  CivilRecord,
  CompanyName,
  CompanyPowers,
  FinishedCall,
  Guarantee,
  Notification,
  PartnerName,
  PartnerResult,
  PartyType,
  PersonContact,
  RecordedResult,
  RegistryOperator,
  Representative,
} from './contract.ts';
export { defaultGuarantorPower, hasAmount, withoutAlias } from './contract.ts';
export { birthdaysOf } from './people.ts';
export { adapterWarnings, partnerConnectionWarnings } from './warnings.ts';
export type { AreaParameters, Partners, ReferenceData };
export {
  lastChange,
  nullIfUnavailable,
  PartnerUnavailable,
  PartnerUnconfigured,
  partnerNames,
  RecordUnconfirmed,
  recordChanges,
  withPersonIds,
};

export type PartnersDeps = {
  readonly connections?: PartnerConnections | undefined;
  readonly adapters?: Adapters | undefined;
  /** Base address of the partners that are not in `connections`. */
  readonly baseUrl?: string | undefined;
  /** Fallback for `baseUrl`, used with the same token while a partner's breaker is open. */
  readonly secondUrl?: string | undefined;
  /** Sent as bearer token. */
  readonly token?: string | undefined;
  /** Timeout of one attempt. Timeouts are not retried; fast failures are retried twice. */
  readonly timeoutMs: number;
  /** URL of the Redis used as a second cache level, shared between processes. */
  readonly redisUrl?: string | undefined;
  /** Dates the responses. Pass the database's clock if they become evidence. Default: the host's. */
  readonly clock?: () => Date;
  readonly metrics: Registry;
  readonly log: Pick<Logger, 'info' | 'warn'>;
  /**
   * Called on each circuit breaker state change. On `closed`, orders that wait for the partner can be
   * resumed.
   */
  readonly onStateChange?: (partner: PartnerName, state: BreakerState) => void;
  /**
   * Called after each partner call, but not for responses served from the cache or replayed from stored
   * evidence.
   */
  readonly onCall?: (call: FinishedCall) => void;
  /**
   * Returns when a partner last announced a change to the data of any of these CPFs or CNPJs, which expires
   * older cached responses. Absent if partners send no change events.
   */
  readonly changedAt?:
    | ((partner: PartnerName, documents: readonly string[]) => Promise<Date | null>)
    | undefined;
  /** Overrides for the defaults in `resilience.ts`. */
  readonly resilience?: Omit<ResilienceOptions, 'timeoutMs'> | undefined;
};

export type OpenPartners = Partners & {
  /** Returns the state of each partner's circuit breaker in this process. */
  states(): Readonly<Record<PartnerName, BreakerState>>;
  /** Closes connections, timers and caches. In-flight calls fail. */
  close(): Promise<void>;
};

const minute = 60_000;

/**
 * Parameters, reference data, contacts and company names change rarely, so they are cached. Signing powers
 * and account operators determine quorum decisions, so they are never cached. A decision reads its area's
 * parameters with `skipsCache`.
 */
const cacheRules = {
  parameters: {
    partner: 'parameters',
    ttlMs: minute,
    graceMs: 60 * minute,
    keeps: (value: unknown) => value !== null,
  },
  domains: { partner: 'domains', ttlMs: 5 * minute, graceMs: 24 * 60 * minute },
  people: { partner: 'people', ttlMs: 5 * minute, graceMs: 60 * minute, personal: true },
  companies: { partner: 'registry', ttlMs: 60 * minute, graceMs: 24 * 60 * minute },
} as const satisfies Record<string, CacheRule & { partner: PartnerName }>;

/**
 * Opens a channel with its own socket pool, so that a hanging partner cannot exhaust the sockets of the
 * others.
 */
const openAddress = (
  deps: PartnersDeps,
  metrics: PartnerMetrics,
  partner: PartnerName,
  { connection, isSecond }: { connection: PartnerConnection; isSecond: boolean },
): Channel => {
  const { timeoutMs = deps.timeoutMs, connectTimeoutMs = timeoutMs, ...rest } = connection;
  return openChannel(
    {
      partner,
      baseUrl: connection.url,
      http: openHttpClient(
        { ...rest, connectTimeoutMs },
        { sockets: deps.resilience?.concurrency ?? defaultConcurrency },
      ),
      health: healthCheckOf(partner, connection),
      clock: deps.clock ?? (() => new Date()),
      onCall: deps.onCall,
      // Only the circuit breaker of the primary URL is reported as the partner's state, not that of the
      // fallback URL.
      metrics: isSecond ? { ...metrics, breakerState: () => {} } : metrics,
      onStateChange: (state, lastFailure) => {
        const address = isSecond ? 'second' : 'first';
        deps.log[state === 'open' ? 'warn' : 'info'](
          { partner, state, address, ...(state === 'open' && { error: lastFailure }) },
          'partner circuit breaker changed state',
        );
        if (!isSecond) deps.onStateChange?.(partner, state);
      },
    },
    { ...deps.resilience, timeoutMs },
  );
};

const unconfigured = (metrics: PartnerMetrics, partner: PartnerName): Channel => {
  const refuse = async (): Promise<never> => {
    metrics.callEnded(partner, 'rejected');
    throw new PartnerUnconfigured(
      partner,
      'rejected',
      `no URL is configured; add partners.${partner} to LASTRO_CONNECTIONS`,
    );
  };
  return { ask: refuse, converse: refuse, state: () => 'closed', close: async () => {} };
};

/**
 * The channel to a partner. While the circuit breaker of the primary URL is open, it uses the fallback URL,
 * if there is one.
 */
const openPartner = (deps: PartnersDeps, metrics: PartnerMetrics, partner: PartnerName): Channel => {
  const { baseUrl, token } = deps;
  const connection =
    deps.connections?.[partner] ??
    (baseUrl === undefined ? undefined : sharedConnection(baseUrl, deps.secondUrl, token));
  if (!connection) return unconfigured(metrics, partner);
  const first = openAddress(deps, metrics, partner, { connection, isSecond: false });
  const { url, secondUrl } = connection;
  if (secondUrl === undefined) return first;
  const second = openAddress(deps, metrics, partner, {
    connection: { ...connection, url: secondUrl },
    isSecond: true,
  });
  const either = async <T>(
    use: (channel: Channel) => Promise<PartnerResult<T>>,
  ): Promise<PartnerResult<T>> => {
    try {
      return { ...(await use(first)), address: url };
    } catch (error) {
      if (!(error instanceof PartnerUnavailable) || error.reason !== 'circuit_open') throw error;
      return { ...(await use(second)), address: secondUrl };
    }
  };
  return {
    state: first.state,
    ask: (...question) => either((channel) => channel.ask(...question)),
    converse: (...question) => either((channel) => channel.converse(...question)),
    close: async () => {
      await Promise.all([first.close(), second.close()]);
    },
  };
};

/**
 * The default implementation of each partner operation, in Lastro's built-in protocol. It is used unless an
 * adapter is configured for the operation.
 */
const builtIn: {
  [Name in Operation]: (
    channel: Channel,
    input: Input<Name>,
    call: Call,
  ) => Promise<PartnerResult<Value<Name>>>;
} = {
  parameters: (channel, { areaId }, call) => fetchParameters(channel, areaId, call),
  domains: (channel, _, call) => fetchReferenceData(channel, call),
  powers: fetchPowers,
  people: (channel, { documents }, call) => fetchPeople(channel, documents, call),
  civilRecords: (channel, { documents }, call) => fetchCivilRecords(channel, documents, call),
  registry: fetchOperators,
  companies: (channel, { documents }, call) => fetchCompanyNames(channel, documents, call),
  notify: requestNotification,
  arrivals: (channel, { ids }, call) => fetchArrivals(channel, ids, call),
};

/** Builds an object keyed by partner name, calling `make` for each partner. */
const forEachPartner = <T>(make: (partner: PartnerName) => T): Record<PartnerName, T> =>
  Object.fromEntries(partnerNames.map((partner) => [partner, make(partner)])) as Record<PartnerName, T>;

/** Creates the partner clients. No request is sent until the first call. */
export const openPartners = (deps: PartnersDeps): OpenPartners => {
  const metrics = partnerMetrics(deps.metrics);
  const cache = openResponseCache({ redisUrl: deps.redisUrl, metrics, log: deps.log });
  const channels = forEachPartner((partner) => openPartner(deps, metrics, partner));
  const { changedAt } = deps;
  const ask = async <Name extends Operation>(
    operation: Name,
    input: Input<Name>,
    call: Call,
  ): Promise<PartnerResult<Value<Name>>> => {
    // Parse a response stored as evidence in its original format (adapter or built-in protocol), even if an
    // adapter was added or removed since.
    if (call.recorded && adapterOfEvidence(call.recorded))
      return responseOfEvidence(operation, input, call.recorded);
    const adapter: PartnerAdapter<Name> | undefined = call.recorded ? undefined : deps.adapters?.[operation];
    const channel = channels[partnerOf[operation]];

    try {
      return await (adapter
        ? callAdapter(channel, adapter, input, call)
        : builtIn[operation](channel, input, call));
    } catch (error) {
      if (isIntegrationFailure(error)) {
        error.rejectedOperation = operation;
        error.message += ` (operation ${operation}, ${adapter ? 'adapter' : 'built-in protocol'})`;
      }
      throw error;
    }
  };
  /**
   * Calls an operation through the cache. `documents` identify what is being queried (such as CPFs or CNPJs),
   * for the cache key and for invalidation by change events.
   */
  const cached = <Name extends keyof typeof cacheRules>(
    operation: Name,
    input: Input<Name>,
    documents: readonly string[],
    call: Call,
  ): Promise<PartnerResult<Value<Name>>> => {
    const { partner, ...rule } = cacheRules[operation as keyof typeof cacheRules];
    return cache.get(
      rule,
      `${operation}:${keyOf(...documents.toSorted())}`,
      call,
      (shared) => ask(operation, input, shared),
      changedAt && (() => changedAt(partner, documents)),
    );
  };

  const lacks = (operation: Operation): boolean => isLacking(deps.connections, operation);
  const civilRecords: Partners['civilRecords'] = async (documents, call) => {
    const recordedBy = call.recorded && adapterOfEvidence(call.recorded);
    const hasOnlyContacts = recordedBy ? recordedBy === 'people' : lacks('civilRecords');
    if (!hasOnlyContacts) return ask('civilRecords', { documents }, call);

    const contacts = await ask('people', { documents }, call);
    return { ...contacts, value: contacts.value.map(withoutCivilData) };
  };

  return {
    parameters: (areaId, call) => cached('parameters', { areaId }, [areaId], call),
    domains: (call) => cached('domains', {}, [], call),
    powers: (input, call) => ask('powers', input, call),
    people: (documents, call) => cached('people', { documents }, documents, call),
    civilRecords,
    registry: (input, call) => ask('registry', input, call),
    companies: (documents, call) =>
      lacks('companies') ? emptyAnswer('registry') : cached('companies', { documents }, documents, call),
    notify: (input, call) => ask('notify', input, call),
    arrivals: (ids, call) =>
      lacks('arrivals') ? emptyAnswer('notifications') : ask('arrivals', { ids }, call),
    states: () => forEachPartner((partner) => channels[partner].state()),
    close: async () => {
      await Promise.all(Object.values(channels).map((channel) => channel.close()));
      await cache.close();
    },
  };
};

/** Creates the partner clients from the settings. Returns undefined if no partner has a connection. */
export const openConfiguredPartners = async (
  config: Config,
  deps: Omit<PartnersDeps, 'connections' | 'adapters' | 'timeoutMs'>,
): Promise<OpenPartners | undefined> => {
  const connections = partnerConnections(config);
  if (Object.keys(connections).length === 0) return undefined;
  const adapters = await loadAdapters(config.LASTRO_PARTNERS);
  return openPartners({ ...deps, connections, adapters, timeoutMs: config.PARTNERS_TIMEOUT_MS });
};
