import type { Approval, ApprovalSource } from '../../partners/contract.ts';
import {
  type Call,
  type OpenPartners,
  type PartnerName,
  type PartnerResult,
  type Partners,
  PartnerUnavailable,
  partnerConnections,
} from '../../partners/partners.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import {
  failedNotifications,
  isOwnNotification,
  type NotificationDeps,
  sendNotification,
} from '../../platform/messaging/notifications.ts';
import { approvalsOf } from '../model/compile.ts';
import { entriesInForce } from '../model/holdings.ts';
import { catalogKinds, enabledPowers, overlaid, referenceDataOf } from '../model/reference-data.ts';
import { readStoredAnswers, readStoredAnswersAsOf } from '../store/answers.ts';
import type { Hindsight } from '../store/history.ts';
import { readOwnOrHeadOffice, readRecord } from '../store/records.ts';
import { storedAttorneys } from './attorneys.ts';
import { completed, completedCivilRecords, completedPeople } from './completed.ts';
import { readCivilRecords, readContacts } from './people.ts';
import { recordedResponse, responseOf, withoutOutdated } from './responses.ts';
import {
  readCatalog,
  type SourceDeps,
  storedNames,
  storedOperators,
  storedParameters,
  storedPowers,
  storedReferenceData,
} from './stored-partners.ts';

export type SourcesDeps = NotificationDeps &
  Pick<SourceDeps, 'asOf' | 'powersAsOf' | 'ignoresCorrections' | 'hindsight'> & {
    config: Pick<Config, 'MANDATES_SERVE' | 'MANDATES_FIRST' | 'MANDATES_ADD_APPROVALS' | 'SMTP_URL'> &
      Partial<Pick<Config, 'NOTIFY_PARTNER_OF_HOLDS'>>;
  };

const partnerNames: readonly PartnerName[] = [
  'parameters',
  'domains',
  'powers',
  'people',
  'registry',
  'notifications',
];

/**
 * Two implementations of one partner query: from stored mandates (`own`) and from the partner system
 * (`theirs`).
 */
type Question<T> = {
  /**
   * `fallback` is the partner system to query for data that is not stored. It is passed only if
   * `MANDATES_FIRST` is set.
   */
  own: (fallback: Partners | undefined) => Promise<PartnerResult<T>>;
  theirs: (partners: Partners) => Promise<PartnerResult<T>>;
};

type Route = <T>(partner: PartnerName, call: Call, question: Question<T>) => Promise<PartnerResult<T>>;

/**
 * Returns the partners that orders query. Settings determine whether each is served by stored mandates or by
 * `external`.
 * @param external undefined if no partner system is configured
 * @throws ExpectedError if the settings leave a partner without a source
 */
export const withMandates = (
  deps: SourcesDeps,
  external: OpenPartners | undefined,
): OpenPartners &
  ApprovalSource & {
    notifiesOfHolds: (areaId: string) => Promise<boolean>;
    asOf: (at: Date | undefined, powersAt?: Date, hindsight?: Hindsight) => Partners;
    asStoredAt: (at: Date, hindsight?: Hindsight) => Partners;
  } => {
  const { MANDATES_SERVE: served = external ? [] : partnerNames, MANDATES_FIRST: isFirst } = deps.config;
  const unserved = external ? [] : partnerNames.filter((partner) => !served.includes(partner));
  if (unserved.length > 0)
    throw new ExpectedError(
      `MANDATES_SERVE leaves out ${unserved.join(', ')}, but no partner system is configured. Set PARTNERS_URL, or unset MANDATES_SERVE.`,
    );
  const route: Route = async (partner, call, { own, theirs }) => {
    const recorded = recordedResponse<Awaited<ReturnType<typeof own>>['value']>(partner, call);
    if (recorded) return recorded;
    if (!external) {
      if (call.account?.flow === 'assembly') await requireStoredArea(deps, partner, call.account.areaId);
      return own(undefined);
    }
    if (call.recorded) return theirs(external);
    if (served.includes(partner)) return own(undefined);
    return isFirst ? own(external) : theirs(external);
  };
  const closed = Object.fromEntries(partnerNames.map((partner) => [partner, 'closed'])) as ReturnType<
    OpenPartners['states']
  >;
  const servesDomains = !external || served.includes('domains');
  const storesPeople = !external || served.includes('people') || isFirst;
  const attorneys: ApprovalSource['attorneys'] = async (question, call) =>
    recordedResponse('powers', call) ?? storedAttorneys(deps, question);

  return {
    ...external,
    ...standards(deps, route, servesDomains),
    ...companies(deps, route),
    ...people(deps, route),
    ...notifications(deps, route, external),
    approvals: async (parties, call) => recordedResponse('powers', call) ?? storedApprovals(deps, parties),
    notifiesOfHolds: async (areaId) =>
      deps.config.NOTIFY_PARTNER_OF_HOLDS ||
      served.includes('notifications') ||
      (isFirst === true && (await mailsFor(deps, areaId))),
    storesPeople,
    ...(storesPeople && { attorneys }),
    // Only stored mandates are read as of the past instant. Partner systems still return current data.
    asOf: (asOf, powersAsOf, hindsight) => withMandates({ ...deps, asOf, powersAsOf, hindsight }, external),
    asStoredAt: (asOf, hindsight) =>
      withMandates({ ...deps, asOf, hindsight, ignoresCorrections: true }, external),
    states: () => external?.states() ?? closed,
    close: async () => external?.close(),
  };
};

/**
 * Throws PartnerUnavailable if the area is not stored. Such an order was accepted through a partner system,
 * so this process is missing PARTNERS_URL. The order must wait instead of failing for lack of
 * representatives.
 */
const requireStoredArea = async (
  { db }: SourcesDeps,
  partner: PartnerName,
  areaId: string,
): Promise<void> => {
  const known = storedAreas.get(db) ?? new Set();
  storedAreas.set(db, known);
  if (known.has(areaId)) return;
  if (!(await readRecord(db, 'areas', areaId)))
    throw new PartnerUnavailable(partner, 'rejected', 'the area is not stored, and PARTNERS_URL is not set');
  known.add(areaId);
};

/** Areas are never removed, so each is looked up once per database. */
const storedAreas = new WeakMap<object, Set<string>>();

const standards = (
  deps: SourcesDeps,
  route: Route,
  servesDomains: boolean,
): Pick<Partners, 'parameters' | 'domains'> => {
  // Records are read on every call, so changes apply immediately. `fromCache` marks a recently seen response,
  // only so that orders skip writing the same reference data to the dimension tables again.
  const seen = new Map<string, number>();
  const marked = <T>(answer: PartnerResult<T>): PartnerResult<T> => {
    const fromCache = (seen.get(answer.sha256) ?? 0) > Date.now();
    if (seen.size > 1_000) seen.clear();
    if (!fromCache) seen.set(answer.sha256, Date.now() + 60_000);
    return { ...answer, fromCache };
  };
  const domains: Partners['domains'] = (call) =>
    route('domains', call, {
      theirs: (partners) => partners.domains(call),
      own: async (fallback) => {
        if (!fallback) return marked(await storedReferenceData(deps));
        const [theirs, stored] = await Promise.all([fallback.domains(call), readCatalog(deps.db)]);
        const usual = enabledPowers([...theirs.value.powers, ...stored.powers]);
        const catalog = { ...stored, powers: overlaid(usual, stored.powers) };
        if (catalogKinds.every((kind) => catalog[kind].length === 0)) return theirs;
        // The partner system's definition of a key overrides the stored one, so that a stored platform cannot
        // drop the requirement for channel access.
        const own = referenceDataOf(catalog);
        const value = {
          platforms: overlaid(own.platforms, theirs.value.platforms),
          signatureMethods: overlaid(own.signatureMethods, theirs.value.signatureMethods),
          powers: overlaid(theirs.value.powers, overlaid(own.powers, theirs.value.powers)),
        };
        return marked(responseOf('domains', value, deps.clock()));
      },
    });
  return {
    domains,
    parameters: (areaId, call) =>
      route('parameters', call, {
        theirs: (partners) => partners.parameters(areaId, call),
        own: async (fallback) => {
          const stored = await storedParameters(
            deps,
            areaId,
            // Only the area must be current: the catalog that it draws on may be cached.
            servesDomains ? undefined : () => domains({ ...call, skipsCache: false }),
          );
          return stored
            ? marked(stored)
            : (fallback?.parameters(areaId, call) ?? responseOf('parameters', null, deps.clock()));
        },
      }),
  };
};

const companies = (deps: SourcesDeps, route: Route): Pick<Partners, 'powers' | 'registry' | 'companies'> => ({
  powers: (input, call) =>
    route('powers', withoutOutdated(call), {
      theirs: (partners) => partners.powers(input, call),
      own: async (fallback) =>
        (await storedPowers(deps, input)) ??
        fallback?.powers(input, call) ??
        responseOf(
          'powers',
          {
            ...input,
            name: null,
            representatives: [],
            groups: [],
            rules: [],
            unavailable: [],
            isUnknown: true,
          },
          deps.clock(),
        ),
    }),
  registry: (input, call) =>
    route('registry', call, {
      theirs: (partners) => partners.registry(input, call),
      own: async (fallback) => {
        const { isStored, answer } = await storedOperators(deps, input);
        return isStored || !fallback ? answer : fallback.registry(input, call);
      },
    }),
  companies: (documents, call) =>
    route('registry', call, {
      theirs: (partners) => partners.companies(documents, call),
      own: async (fallback) =>
        completed(
          { partner: 'registry', at: deps.clock(), documents, stored: await storedNames(deps, documents) },
          fallback && ((rest) => fallback.companies(rest, call)),
        ),
    }),
});

const people = (
  { db, clock, ...when }: SourcesDeps,
  route: Route,
): Pick<Partners, 'people' | 'civilRecords'> => ({
  people: (documents, call) =>
    route('people', call, {
      theirs: (partners) => partners.people(documents, call),
      own: async (fallback) =>
        completedPeople(
          {
            partner: 'people',
            at: clock(),
            documents,
            stored: await readContacts(db, { documents, companies: call.companies ?? [] }, when),
          },
          fallback && ((rest) => fallback.people(rest, call)),
        ),
    }),
  civilRecords: (documents, call) =>
    route('people', call, {
      theirs: (partners) => partners.civilRecords(documents, call),
      own: async (fallback) =>
        completedCivilRecords(
          { partner: 'people', at: clock(), documents, stored: await readCivilRecords(db, documents, when) },
          fallback && ((rest) => fallback.civilRecords(rest, call)),
        ),
    }),
});

/** Whether Lastro e-mails an area's signers itself when stored mandates come before the partners. */
const mailsFor = async ({ db, config }: SourcesDeps, areaId: string): Promise<boolean> =>
  config.SMTP_URL !== undefined && (await readRecord(db, 'areas', areaId)) !== null;

const notifications = (
  deps: SourcesDeps,
  route: Route,
  external: Partners | undefined,
): Pick<Partners, 'notify' | 'arrivals'> => ({
  notify: (input, call) =>
    route('notifications', call, {
      theirs: (partners) => partners.notify(input, call),
      own: async (fallback) => {
        if (fallback && !(await mailsFor(deps, input.areaId))) return fallback.notify(input, call);
        if (deps.config.SMTP_URL === undefined)
          throw new PartnerUnavailable(
            'notifications',
            'rejected',
            'set SMTP_URL, or "notify: false" on the area',
          );
        return responseOf('notifications', await sendNotification(deps, input), deps.clock());
      },
    }),
  // Use the id's prefix to tell who sent each notification, because the settings may have changed since it
  // was sent.
  arrivals: async (ids, call) => {
    const own = ids.filter(isOwnNotification);
    if (external && own.length === 0) return external.arrivals(ids, call);
    const others = ids.filter((id) => !isOwnNotification(id));
    const theirs = external && others.length > 0 ? (await external.arrivals(others, call)).value : [];
    return responseOf('notifications', [...(await failedNotifications(deps, own)), ...theirs], deps.clock());
  },
});

const storedApprovals = async (
  { db, clock, config, asOf, hindsight }: SourcesDeps,
  parties: readonly string[],
): Promise<PartnerResult<Record<string, Approval[]>>> => {
  const at = clock();
  const found = await Promise.all(
    parties.map(async (party): Promise<[string, Approval[]]> => {
      const company = config.MANDATES_ADD_APPROVALS
        ? await readOwnOrHeadOffice(party, (cnpj) => readRecord(db, 'companies', cnpj, asOf, hindsight))
        : null;
      const added = company
        ? approvalsOf(entriesInForce(company), { version: company.version, prefix: '' })
        : [];
      const kept = await (asOf
        ? readStoredAnswersAsOf(db, party, asOf)
        : readStoredAnswers(db, { party, at }));
      return [party, [...added, ...kept]];
    }),
  );
  return responseOf('powers', Object.fromEntries(found.filter(([, approvals]) => approvals.length > 0)), at);
};

/** Whether stored mandates replace a partner, so that it is never asked. */
export const servesAlone = (config: Config, partner: PartnerName): boolean =>
  config.MANDATES_SERVE?.includes(partner) ?? Object.keys(partnerConnections(config)).length === 0;

/** Whether all keys of powers and platforms are known without calling a partner system. */
export const ownsReferenceData = (config: Config): boolean => servesAlone(config, 'domains');

/** Whether orders use Lastro's stored mandates instead of querying this partner system. */
export const usesStoredRecords = (config: Config, partner: PartnerName): boolean =>
  config.MANDATES_FIRST || servesAlone(config, partner);
