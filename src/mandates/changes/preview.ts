import { setImmediate } from 'node:timers/promises';
import type { PartnerName } from '../../partners/partners.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { readProducts } from '../doubts/evidence.ts';
import type { ScreenedEntry } from '../erasure/erased-returns.ts';
import { fieldOf } from '../file/read.ts';
import { asCompany, withPermission } from '../model/individuals/attorneys.ts';
import { grantWarnings } from '../model/individuals/check-grants.ts';
import type { KeptNotice } from '../model/kept-restrictions.ts';
import { type Area, type Company, type Entry, keyOf, type Person } from '../model/schema.ts';
import { readRepresentedNames } from '../store/history.ts';
import { doubtOf } from '../view/reading.ts';
import { areaFindings } from './area-findings.ts';
import {
  type CompanyImpact,
  companyImpact,
  type ImpactOptions,
  maxRepresented,
  noImpact,
} from './company-impact.ts';
import { differencesOf } from './differences.ts';
import {
  type Compared,
  compareArea,
  compareKey,
  compareNewPerson,
  type InForceDeps,
  readServedPowers,
} from './in-force.ts';
import { keptPowerFindings } from './kept-powers.ts';
import { misspeltProducts } from './misspelt-products.ts';
import { officeChangesOf } from './office-changes.ts';
import type { Preview } from './schema.ts';

/** A record's new content, and the version that it replaces: 0 if there is none. */
export type Proposed = Entry & {
  basedOn: number;
  isCorrection?: true;
  inviteAgain?: true;
  notices?: (ScreenedEntry['notices'][number] | KeptNotice)[];
};

type Item = Record<string, unknown>;

const readVersion = async (db: Db, { kind, ...proposed }: Proposed, key: string): Promise<Item | null> => {
  const { rows } = await db.query<{ conteudo: string }>(
    'SELECT conteudo FROM versoes_mandato WHERE tipo = $1 AND chave = $2 AND versao = $3',
    [kind, key, proposed.basedOn],
  );
  return rows[0] ? JSON.parse(rows[0].conteudo) : null;
};

/**
 * Previews each record of a change: its differences, who gains and loses signing power, and lint findings. A
 * record with no stored version is compared with the partner system's current data, unless `isDecided` is
 * set.
 */
export const previewRecords = async (
  deps: InForceDeps & ImpactOptions,
  records: readonly Proposed[],
  at: Date,
  isDecided = false,
): Promise<Preview[]> => {
  const { db } = deps;
  const proposed = new Map(
    records.flatMap(({ kind, content }) =>
      kind === 'companies' ? [[content.cnpj, { content, version: 0 }] as const] : [],
    ),
  );
  const misspelt = isDecided ? [] : await misspeltProducts(db, records);
  const areas = records.flatMap(({ kind, content }) => (kind === 'areas' ? [content] : []));
  const products = areas.length > 0 ? await readProducts(db, areas) : undefined;
  const previews: Preview[] = [];
  for (const record of records) {
    await setImmediate();
    const key = keyOf(record);
    const before = await readVersion(db, record, key);
    const asksSource = before === null && !isDecided && deps.usesStored(partnerOfKind[record.kind]);
    const served = record.kind === 'companies' && asksSource ? await readServedPowers(deps, key) : undefined;
    const compared = {
      ...(await compareRecord(deps, record, before, asksSource)),
      ...(served && { comparedWith: served.comparedWith }),
    };
    const pending = { at, products, basedOn: record.basedOn, isCorrection: record.isCorrection };
    const impact =
      record.kind === 'companies'
        ? await companyImpact(
            deps,
            {
              before: before as Company | null,
              served: served?.powers,
              after: record.content,
              proposed,
              pending,
            },
            at,
          )
        : await personImpact(deps, record, { before, compared }, at);
    const ofArea =
      record.kind === 'areas' && !isDecided
        ? await areaFindings(deps, record.content, {
            isNew: before === null,
            parameters: compared.parameters,
          })
        : [];
    previews.push({
      kind: record.kind,
      key,
      name: record.content.name,
      basedOn: record.basedOn,
      differences: differencesOf(before, record.content),
      ...(record.kind === 'companies' &&
        before && { officeChanges: officeChangesOf(before as Company, record.content, at) }),
      ...compared,
      ...impact,
      isWhole: impact.isWhole && compared.comparedWith !== 'unavailable',
      findings: [
        ...keptPowerFindings(before, record, at),
        ...(record.notices ?? []).map((notice) => ({ ...notice, severity: 'warning' as const, field: '' })),
        ...(isDecided ? [] : sourceFindings(deps, record, compared)),
        ...misspelt
          .filter((one) => one.kind === record.kind && one.key === key)
          .map(({ finding }) => finding),
        ...ofArea,
        ...impact.findings,
      ],
    });
  }
  return previews;
};

const signsInPerson = ({ deceased, capacity }: Person): boolean => !deceased && capacity !== 'represented';

/** Says who gains and loses the power to sign for an individual. */
const attorneyImpact = async (
  deps: InForceDeps & ImpactOptions,
  before: Person | null,
  after: Person,
  at: Date,
): Promise<CompanyImpact> => {
  if (!before?.instruments?.length && !after.instruments?.length) return noImpact;

  const findings = grantWarnings(before, after, at).map(({ code, path, message }) => ({
    severity: 'warning' as const,
    code,
    field: fieldOf(path),
    message,
  }));
  if (deps.only === 'findings') return { ...noImpact, findings };

  const change = {
    before: before && withPermission(asCompany(before)),
    after: withPermission(asCompany(after)),
    served: undefined,
    proposed: new Map(),
    pending: { at },
  };
  // Drop the `signing` table. It lists only attorneys, so it would wrongly say that nobody can sign the acts that only
  // the individual can.
  const { signing: _, ...impact } = await companyImpact({ ...deps, only: 'signers' }, change, at);
  const [signed, signs] = [!before || signsInPerson(before), signsInPerson(after)];
  return {
    ...impact,
    gains: signs && !signed ? [after.name, ...impact.gains] : impact.gains,
    loses: signed && !signs ? [after.name, ...impact.loses] : impact.loses,
    findings,
  };
};

const deathFinding = ({ name }: Person, companies: readonly string[]): Preview['findings'][number] => ({
  severity: 'warning',
  code: 'death_recorded',
  field: 'deceased',
  message: `${name} no longer signs for ${companies.join(', ')}, but still counts towards "all" and "majority"; end their entries there with "until", and enter who takes their office or quotas`,
});

/** Returns `attorneyImpact`, plus the companies that the person represents if their death or legal capacity changes. */
const personImpact = async (
  deps: InForceDeps & ImpactOptions,
  record: Proposed,
  { before, compared }: { before: Item | null; compared: Compared },
  at: Date,
): Promise<CompanyImpact> => {
  if (record.kind !== 'people') return noImpact;
  const isChanged =
    before?.diedOn !== record.content.diedOn ||
    doubtOf((before ?? undefined) as Person | undefined, at) !== doubtOf(record.content, at) ||
    compared.parameters.some(({ name }) => name === 'deceased' || name === 'capacity');
  const names = isChanged ? await readRepresentedNames(deps.db, record.content.cpf, maxRepresented + 1) : [];

  const impact = await attorneyImpact(deps, before as Person | null, record.content, at);
  const { name, deceased } = record.content;
  const represents = names.slice(0, maxRepresented);
  const leavesSeats = deceased && !before?.deceased && represents.length > 0;
  return {
    ...impact,
    names: { ...impact.names, 'name of deceased': name, 'name of diedOn': name, 'name of capacity': name },
    findings: [...(leavesSeats ? [deathFinding(record.content, represents)] : []), ...impact.findings],
    represents,
    isWhole: impact.isWhole && names.length <= maxRepresented,
  };
};

const compareRecord = async (
  deps: InForceDeps,
  record: Proposed,
  before: Item | null,
  asksSource: boolean,
): Promise<Compared> => {
  if (record.kind === 'areas')
    return compareArea(deps, { stored: before as Area | null, after: record.content, asksSource });
  if (record.kind === 'people' && asksSource) return compareNewPerson(deps, record.content);
  if (record.kind !== 'people' && record.kind !== 'companies')
    return compareKey(record.kind, before, record.content);
  return { comparedWith: before ? 'stored' : 'nothing', parameters: [], needsOutsideApprover: false };
};

/** Returns the bank departments (areas) whose restrictions a change loosens. */
export const loosenedAreas = async (deps: InForceDeps, records: readonly Proposed[]): Promise<string[]> => {
  const areas: string[] = [];
  for (const record of records.filter(({ kind }) => kind === 'areas')) {
    const before = await readVersion(deps.db, record, keyOf(record));
    if ((await compareRecord(deps, record, before, before === null)).needsOutsideApprover)
      areas.push(keyOf(record));
  }
  return areas;
};

const partnerOfKind: Readonly<Record<Entry['kind'], PartnerName>> = {
  areas: 'parameters',
  companies: 'powers',
  people: 'people',
  powers: 'domains',
  platforms: 'domains',
  signatureMethods: 'domains',
};

const sourceFindings = (
  { usesStored }: InForceDeps,
  { kind, content }: Proposed,
  { comparedWith }: Compared,
): Preview['findings'] => {
  const warning = (code: Preview['findings'][number]['code'], message: string) => [
    { severity: 'warning' as const, code, field: '', message },
  ];
  if (!usesStored(partnerOfKind[kind]))
    return warning(
      'not_in_force',
      'orders ask a partner system and will not read this record; see MANDATES_SERVE and MANDATES_FIRST',
    );
  // The warnings below say that the record replaces the partner system's data. That is not so for a person who granted
  // a power of attorney, because orders query the partner system as well.
  if (kind === 'people' && content.instruments?.length) return [];
  if (comparedWith === 'unavailable')
    return warning(
      'source_unavailable',
      'this record replaces whatever the partner system has, which could not be read for a comparison',
    );
  return comparedWith === 'source'
    ? warning(
        'replaces_source',
        "this record replaces the partner system's data or the head office's mandate, in all areas",
      )
    : [];
};
