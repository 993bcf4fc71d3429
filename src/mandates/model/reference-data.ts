import type { AreaParameters, ReferenceData } from '../../partners/partners.ts';
import { defaultEvidenceDays } from '../../platform/privacy/retention.ts';
import { centsOf } from './fields.ts';
import type { Area, Content } from './schema.ts';

/**
 * The powers, platforms and signature methods that orders can name. A mandates file adds to the built-in ones
 * or renames them.
 */
export type Catalog = { [K in 'powers' | 'platforms' | 'signatureMethods']: Content<K>[] };

export const catalogKinds = ['powers', 'platforms', 'signatureMethods'] as const;

const builtIn: Catalog = {
  platforms: [
    { key: 'bankline', name: 'Bankline Empresas', kind: 'internet', requiresAccess: true },
    { key: 'mobile', name: 'Aplicativo', kind: 'mobile' },
    { key: 'web_portal', name: 'Portal de Assinaturas', kind: 'internet' },
    { key: 'branch', name: 'Agência', kind: 'presencial' },
  ],
  signatureMethods: [
    { key: 'digital', name: 'Assinatura digital (ICP-Brasil)' },
    { key: 'electronic', name: 'Assinatura eletrônica' },
    { key: 'handwritten', name: 'Assinatura de próprio punho' },
  ],
  powers: [
    { key: 'sign_credit_contract', name: 'Contratar operação de crédito' },
    { key: 'issue_credit_note', name: 'Emitir cédula de crédito bancário', guarantee: 'aval' },
    { key: 'sign_guarantee', name: 'Prestar garantia' },
    { key: 'release_collateral', name: 'Liberar garantia' },
    { key: 'sign_receipt_term', name: 'Assinar termo de recebimento' },
    { key: 'close_fx_contract', name: 'Fechar contrato de câmbio' },
    { key: 'open_account', name: 'Abrir conta' },
  ],
};

/** Everyday acts that an installation may already have under keys of its own. */
export const usualPowers: Catalog['powers'] = [
  { key: 'operate_account', name: 'Movimentar conta', hasAmount: true },
  { key: 'issue_cheque', name: 'Emitir ou endossar cheque', hasAmount: true },
  { key: 'sell_real_estate', name: 'Alienar imóvel', hasAmount: true },
  { key: 'encumber_real_estate', name: 'Onerar imóvel', hasAmount: true },
  { key: 'grant_power_of_attorney', name: 'Outorgar procuração' },
];

const shippedKeys = new Set([...builtIn.powers, ...usualPowers].map(({ key }) => key));

export const isBuiltInPower = (key: string): boolean => shippedKeys.has(key);

/**
 * Returns the usual powers that are in force beside `defined`. If any of those is the installation's own, a usual
 * power could be a synonym that its prohibitions do not name, so each one waits until a person defines it too.
 */
export const enabledPowers = (defined: readonly { key: string }[]): Catalog['powers'] => {
  const isDefined = (key: string): boolean => defined.some((one) => one.key === key);
  const hasOwn = defined.some(({ key }) => !shippedKeys.has(key));
  // An installation's own `sell_real_estate` may stand for encumbering too.
  const waits = (key: string): boolean =>
    hasOwn || (key === 'encumber_real_estate' && isDefined('sell_real_estate'));

  return usualPowers.filter(({ key }) => isDefined(key) || !waits(key));
};

/**
 * Merges two lists by key. The fields that an item of `more` sets override those of the `base` item with the
 * same key.
 */
export const overlaid = <Item extends { key: string }>(
  base: readonly Item[],
  more: readonly Item[],
): Item[] => {
  const items = new Map(base.map((item) => [item.key, item]));
  for (const item of more) items.set(item.key, { ...items.get(item.key), ...item });
  return [...items.values()];
};

/** Merges the stored catalog over the built-in one. */
export const withBuiltIn = (stored: Catalog): Catalog => ({
  powers: overlaid([...builtIn.powers, ...enabledPowers(stored.powers)], stored.powers),
  platforms: overlaid(builtIn.platforms, stored.platforms),
  signatureMethods: overlaid(builtIn.signatureMethods, stored.signatureMethods),
});

/**
 * Converts the catalog of powers, platforms and signature methods to the response format of the `domains`
 * partner system.
 */
export const referenceDataOf = ({ platforms, signatureMethods, powers }: Catalog): ReferenceData => ({
  platforms: platforms.map(({ key, name, kind = 'internet', requiresAccess = false }) => ({
    key,
    name,
    kind,
    requiresRegistry: requiresAccess,
  })),
  signatureMethods,
  powers: powers.map(({ key, name, hasAmount }) => ({ key, name, ...(hasAmount && { hasAmount }) })),
});

const daySeconds = 86_400;
const keysOf = (items: readonly { key: string }[]): string[] => items.map(({ key }) => key);

/**
 * Returns a bank department (area) as the parameters partner system would return it. An area that lists no
 * powers, platforms or signature methods accepts all those in the catalog.
 */
export const parametersOf = (area: Area, catalog: Catalog): AreaParameters => ({
  areaId: area.id,
  sigla: area.acronym ?? area.id,
  name: area.name,
  costCentre: area.costCenter ?? '',
  active: area.active ?? true,
  product: area.product ?? null,
  platforms: area.platforms ?? keysOf(catalog.platforms),
  signatureMethods: area.signatureMethods ?? keysOf(catalog.signatureMethods),
  requesterTypes: area.requesters ?? ['company', 'person'],
  powers: [...new Set([...(area.powers ?? keysOf(catalog.powers)), ...(area.declaredPowers ?? [])])].map(
    (power) => ({
      power,
      consultsPowers: !area.declaredPowers?.includes(power),
      guarantee: catalog.powers.find(({ key }) => key === power)?.guarantee ?? 'fianca',
    }),
  ),
  ...(area.guarantorPower && { guarantorPower: area.guarantorPower }),
  ...(area.securesOwnDebt && { securesOwnDebt: area.securesOwnDebt }),
  amount: {
    required: area.amountRequired ?? false,
    minCents: area.minAmount === undefined ? null : centsOf(area.minAmount),
    maxCents: area.maxAmount === undefined ? null : centsOf(area.maxAmount),
  },
  guarantors: { min: area.minGuarantors ?? 0, max: area.maxGuarantors ?? 100 },
  maxRepresentatives: 500,
  evidenceMaxAgeSeconds: 0,
  undeterminedLimitSeconds: (area.decisionDeadlineDays ?? 3) * daySeconds,
  ...(area.signingDeadlineDays ? { signingLimitSeconds: area.signingDeadlineDays * daySeconds } : {}),
  ...(area.maxSigningDeadlineDays
    ? { maxSigningLimitSeconds: area.maxSigningDeadlineDays * daySeconds }
    : {}),
  ...(area.tracksSignatures === false && { tracksSignatures: false }),
  ...(area.requiresCivilRecords === false && { requiresCivilRecords: false }),
  ...(area.awaitPendingChanges && { awaitPendingChanges: true }),
  draftRetentionDays: area.draftRetentionDays ?? 30,
  evidenceRetentionDays: area.evidenceRetentionDays ?? defaultEvidenceDays,
  ...(area.signingUrl && { signingUrl: area.signingUrl }),
  ...(area.signingHosts && { signingHosts: area.signingHosts }),
  callbackAllowed: area.callbacks ?? true,
  notifyParticipants: area.notify ?? true,
  refusalEmail: area.refusalEmail ?? null,
});
