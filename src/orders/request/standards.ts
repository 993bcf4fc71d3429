import type { AreaParameters, ReferenceData } from '../../partners/partners.ts';
import { hasAmount } from '../../partners/partners.ts';
import type { FieldViolation } from '../../platform/http/problem.ts';
import { signingHostsOf } from '../../shared/signing-url.ts';
import { type CodedViolation, violation } from '../../shared/wording/violations/violations.ts';
import type { OrderRequest, PartialRequest, Party } from './request.ts';

type Keys = Record<keyof ReferenceData, readonly { key: string; hasAmount?: boolean | undefined }[]>;

type Refuse = (pointer: string, detail: CodedViolation) => void;

/** Returns all violations of the area's standards and legal limits by the valid fields of a request. */
export const checkStandards = (
  request: PartialRequest,
  parameters: AreaParameters | null,
  domains: ReferenceData,
): FieldViolation[] => {
  if (parameters === null) return [{ pointer: '/areaId', ...violation('area_unknown') }];
  if (!parameters.active) return [{ pointer: '/areaId', ...violation('area_inactive') }];

  const violations: FieldViolation[] = [];
  const refuse: Refuse = (pointer, detail) => {
    violations.push({ pointer, ...detail });
  };

  checkKeys(request, parameters, domains, refuse);
  checkAmount(request, parameters, domains, refuse);
  checkParties(request, parameters, refuse);
  checkDeclared(request, parameters, refuse);
  checkSigningUrl(request, parameters, refuse);
  if (request.callbackUrl !== undefined && !parameters.callbackAllowed) {
    refuse('/callbackUrl', violation('callbacks_disabled'));
  }

  return violations;
};

/** What an order's terms say about one of its acts. */
type ActTerms = { consultsPowers: boolean; hasAmount?: boolean };

/**
 * Whether an accepted order is within an area's present limits: its platform, method, powers, amount and parties. An
 * order that declared its signers is outside them once the area has that power looked up.
 */
export const isWithinLimits = (
  { request, terms }: { request: OrderRequest; terms: ActTerms & { furtherActs?: readonly ActTerms[] } },
  area: AreaParameters,
): boolean => {
  const acts = [
    { ...terms, key: request.power },
    ...(request.furtherActs ?? []).map(({ power }, index) => ({ ...terms.furtherActs?.[index], key: power })),
  ];
  // The keys were in the bank's reference data when the order was accepted, so that is not read again.
  const known = {
    platforms: [{ key: request.platform }],
    signatureMethods: [{ key: request.signatureMethod }],
    powers: acts,
  };

  const broken: string[] = [];
  const refuse: Refuse = (pointer) => void broken.push(pointer);
  checkKeys(request, area, known, refuse);
  checkAmount(request, area, known, refuse);
  checkParties(request, area, refuse);

  const isLookedUp = (key: string): boolean =>
    area.powers.some(({ power, consultsPowers }) => power === key && consultsPowers);
  const skipsLookup = acts.some(({ key, consultsPowers }) => !consultsPowers && isLookedUp(key));
  return broken.length === 0 && !(request.signing && skipsLookup);
};

/** Signers trust a link in the bank's message, so an order cannot send them to a host of its own choice. */
const checkSigningUrl = (
  { signingUrl, contractId }: PartialRequest,
  area: AreaParameters,
  refuse: Refuse,
): void => {
  const needsContract = (signingUrl ?? area.signingUrl)?.includes('{contractId}');
  if (needsContract && contractId === undefined) refuse('/contractId', violation('contract_required'));
  if (signingUrl === undefined) return;

  const hosts = signingHostsOf(area);
  const { host } = new URL(signingUrl);
  if (!hosts.includes(host)) {
    refuse('/signingUrl', violation('signing_host', { allowed: hosts, found: host }));
  }
};

const checkKeys = (
  { platform, signatureMethod, power, furtherActs = [] }: PartialRequest,
  area: AreaParameters,
  domains: Keys,
  refuse: Refuse,
): void => {
  const check = (
    pointer: string,
    value: string | undefined,
    domain: readonly { key: string }[],
    ofArea: readonly string[],
  ): void => {
    if (value === undefined) return;

    const isKnown = domain.some(({ key }) => key === value);
    if (!isKnown) {
      refuse(pointer, violation('unknown_value', { found: value }));
    } else if (!ofArea.includes(value)) {
      refuse(pointer, violation('not_allowed_in_area', { allowed: ofArea, found: value }));
    }
  };

  const powers = area.powers.map((allowed) => allowed.power);
  check('/platform', platform, domains.platforms, area.platforms);
  check('/signatureMethod', signatureMethod, domains.signatureMethods, area.signatureMethods);
  check('/power', power, domains.powers, powers);
  for (const [index, act] of furtherActs.entries()) {
    check(`/furtherActs/${index}/power`, act.power, domains.powers, powers);
  }
};

const checkAmount = (
  { amountCents, openAmount, power, furtherActs = [] }: PartialRequest,
  { amount: { required, minCents, maxCents } }: AreaParameters,
  { powers }: Keys,
  refuse: Refuse,
): void => {
  const pointer = '/amountCents';
  if (amountCents === undefined) return;

  const isBounded = amountCents !== null || maxCents !== null;
  if (openAmount && isBounded) refuse('/openAmount', violation('open_amount_not_allowed'));

  if (amountCents === null) {
    const acts = [power, ...furtherActs.map((act) => act.power)];
    const involvesAmount = powers.some((one) => acts.includes(one.key) && hasAmount(one));

    if (required) {
      refuse(pointer, violation('amount_required'));
    } else if (maxCents !== null && !openAmount && involvesAmount) {
      refuse(pointer, violation('amount_required_by_limit', { maxCents }));
    }
    return;
  }

  if (minCents !== null && amountCents < minCents) {
    refuse(pointer, violation('amount_below_limit', { minCents, amountCents }));
  }
  if (maxCents !== null && amountCents > maxCents) {
    refuse(pointer, violation('amount_above_limit', { maxCents, amountCents }));
  }
};

const checkParties = (
  { requester, guarantors }: PartialRequest,
  { requesterTypes, guarantors: limits }: AreaParameters,
  refuse: Refuse,
): void => {
  if (requester && !requesterTypes.includes(requester.type)) {
    refuse(
      '/requester/type',
      violation('not_allowed_in_area', { allowed: requesterTypes, found: requester.type }),
    );
  }

  if (!guarantors) return;
  if (guarantors.length < limits.min || guarantors.length > limits.max) {
    refuse(
      '/guarantors',
      violation('guarantor_count', { min: limits.min, max: limits.max, found: guarantors.length }),
    );
  }

  const seen = new Set(requester ? [requester.document] : []);
  guarantors.forEach(({ document }, index) => {
    if (seen.has(document)) refuse(`/guarantors/${index}/document`, violation('party_repeated'));
    seen.add(document);
  });
};

/**
 * Checks that a request declares representatives and signing rules if and only if its bank department (area)
 * does not look up signing powers for the act.
 */
const checkDeclared = (request: PartialRequest, parameters: AreaParameters, refuse: Refuse): void => {
  const { power, requester, guarantors = [], furtherActs = [], representatives, signing } = request;
  const rule = parameters.powers.find((allowed) => allowed.power === power);
  if (!rule || !requester) return;

  const declaredActs = furtherActs.filter((act) =>
    parameters.powers.some((allowed) => allowed.power === act.power && !allowed.consultsPowers),
  );
  if (rule.consultsPowers && declaredActs.length === 0) {
    const detail = violation('signers_not_declarable');
    if (representatives) refuse('/representatives', detail);
    if (signing) refuse('/signing', detail);
    return;
  }

  const declares = ({ document }: Party): boolean =>
    !rule.consultsPowers || declaredActs.some(({ party = requester.document }) => party === document);
  const companies = [requester, ...guarantors].filter((party) => party.type === 'company' && declares(party));
  if (companies.length === 0) return;

  if (!representatives) refuse('/representatives', violation('representatives_required'));
  if (!signing) refuse('/signing', violation('signing_required'));
  if (representatives && representatives.length > parameters.maxRepresentatives) {
    refuse(
      '/representatives',
      violation('representative_count', {
        max: parameters.maxRepresentatives,
        found: representatives.length,
      }),
    );
  }

  checkCompanies(requester, companies, request, refuse);
};

/**
 * Checks that each declared representative and `signing` entry refers to a company of the order, without
 * duplicates.
 */
const checkCompanies = (
  requester: Party,
  companies: readonly Party[],
  { representatives = [], signing = [] }: PartialRequest,
  refuse: Refuse,
): void => {
  const known = new Set(companies.map(({ document }) => document));

  const seen = new Set<string>();
  representatives.forEach(({ party = requester.document, document }, index) => {
    if (!known.has(party)) refuse(`/representatives/${index}/party`, violation('company_not_in_order'));
    if (seen.has(`${party} ${document}`)) {
      refuse(`/representatives/${index}/document`, violation('representative_repeated'));
    }
    seen.add(`${party} ${document}`);
  });

  const signed = new Set<string>();
  signing.forEach(({ party = requester.document }, index) => {
    const repeated = signed.has(party);
    signed.add(party);

    if (!known.has(party) || repeated) {
      refuse(`/signing/${index}${repeated ? '' : '/party'}`, violation('signing_entry'));
    }
  });
};
