import { setImmediate } from 'node:timers/promises';
import type { PartnerName } from '../../partners/partners.ts';
import { yieldAfter } from '../../platform/event-loop.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { parseInput } from '../../quorum/quorum.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { boundNames, instrumentName } from '../../shared/wording/mandates.ts';
import { namedPowers } from '../analysis/acts.ts';
import { analyse } from '../analysis/analyse.ts';
import { mergeRows, withActsListed } from '../analysis/merge.ts';
import type { ScreenedEntry } from '../erased-returns.ts';
import { fieldOf } from '../file/read.ts';
import { entriesInForce } from '../model/holdings.ts';
import { termOf } from '../model/instruments.ts';
import { type Mandate, mandateOf, originAt, type Versioned } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import {
  type Area,
  type Company,
  documentOf,
  type Entry,
  keyOf,
  type Path,
  type Person,
} from '../model/schema.ts';
import { changeWarnings, findingKey } from '../model/warnings.ts';
import { listDocuments } from '../store/documents.ts';
import { readInForce, readRepresentedNames } from '../store/history.ts';
import { readHoldings, readOwnOrHeadOffice, readStoredCatalog, readVersionAt } from '../store/records.ts';
import { namesOf, withNames } from '../view/company.ts';
import { ruleName } from '../view/ends.ts';
import { doubtOf } from '../view/reading.ts';
import { amendmentFindings } from './amendment-findings.ts';
import { departuresOf } from './departures.ts';
import { differencesOf } from './differences.ts';
import { grantFindings } from './grant-findings.ts';
import {
  type Compared,
  compareArea,
  compareKey,
  compareNewPerson,
  type InForceDeps,
  readServedPowers,
  type ServedPowers,
} from './in-force.ts';
import { readingFindings } from './reading-findings.ts';
import { ruleAdvice } from './rule-advice.ts';
import type { Preview } from './schema.ts';

/** A record's new content, and the version that it replaces: 0 if there is none. */
export type Proposed = Entry & { basedOn: number; isCorrection?: true; notices?: ScreenedEntry['notices'] };

type Item = Record<string, unknown>;

const readVersion = async (db: Db, { kind, ...proposed }: Proposed, key: string): Promise<Item | null> => {
  const { rows } = await db.query<{ conteudo: string }>(
    'SELECT conteudo FROM versoes_mandato WHERE tipo = $1 AND chave = $2 AND versao = $3',
    [kind, key, proposed.basedOn],
  );
  return rows[0] ? JSON.parse(rows[0].conteudo) : null;
};

type CompanyImpact = Omit<Preview, 'kind' | 'key' | 'name' | 'basedOn' | 'differences' | keyof Compared>;

const noImpact: CompanyImpact = {
  names: {},
  namedPowers: [],
  gains: [],
  loses: [],
  losesCosigner: [],
  departures: [],
  acts: [],
  isWhole: true,
  findings: [],
  represents: [],
};

/**
 * Previews each record of a change: its differences, who gains and loses signing power, and lint findings. A
 * record with no stored version is compared with the partner system's current data, unless `isDecided` is
 * set.
 */
export const previewRecords = async (
  deps: InForceDeps & { caller?: string },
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
    const impact =
      record.kind === 'companies'
        ? await companyImpact(
            deps,
            { before: before as Company | null, served: served?.powers, after: record.content, proposed },
            at,
          )
        : await personImpact(db, record, { before, compared }, at);
    previews.push({
      kind: record.kind,
      key,
      name: record.content.name,
      basedOn: record.basedOn,
      differences: differencesOf(before, record.content, record.kind === 'companies'),
      ...compared,
      ...impact,
      isWhole: impact.isWhole && compared.comparedWith !== 'unavailable',
      findings: [
        ...(record.notices ?? []).map((notice) => ({ ...notice, severity: 'warning' as const, field: '' })),
        ...(isDecided ? [] : sourceFindings(deps, record, compared)),
        ...impact.findings,
      ],
    });
  }
  return previews;
};

const maxRepresented = 50;

/** The companies whose signers change because a person's death or incapacity is entered or taken back. */
const personImpact = async (
  db: Db,
  record: Proposed,
  { before, compared }: { before: Item | null; compared: Compared },
  at: Date,
): Promise<CompanyImpact> => {
  if (record.kind !== 'people') return noImpact;
  const isChanged =
    doubtOf((before ?? undefined) as Person | undefined, at) !== doubtOf(record.content, at) ||
    compared.parameters.some(({ name }) => name === 'deceased' || name === 'capacity');
  const names = isChanged ? await readRepresentedNames(db, record.content.cpf, maxRepresented + 1) : [];
  return { ...noImpact, represents: names.slice(0, maxRepresented), isWhole: names.length <= maxRepresented };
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
  { kind }: Proposed,
  { comparedWith }: Compared,
): Preview['findings'] => {
  const warning = (code: string, message: string) => [
    { severity: 'warning' as const, code, field: '', message },
  ];
  if (!usesStored(partnerOfKind[kind]))
    return warning(
      'not_in_force',
      'orders ask a partner system and will not read this record; see MANDATES_SERVE and MANDATES_FIRST',
    );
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

/**
 * Converts `access: false` into a suspension on the platforms that require access, because a preview does not
 * query the partner system that knows who has access.
 */
const withAccess = (mandate: Mandate, { people = [] }: Company, channels: string[]): Mandate => ({
  ...mandate,
  representatives: mandate.representatives.map((one) =>
    channels.length > 0 && people.some(({ cpf, access }) => cpf === one.document && access === false)
      ? { ...one, reservations: [...one.reservations, { kind: 'suspended', channels }] }
      : one,
  ),
});

const companyImpact = async (
  { db, caller = '' }: { db: Db; caller?: string },
  {
    before,
    served,
    after,
    proposed,
  }: {
    before: Company | null;
    served: ServedPowers | undefined;
    after: Company;
    proposed: ReadonlyMap<string, Versioned>;
  },
  at: Date,
): Promise<CompanyImpact> => {
  const stored = (cnpj: string) => readVersionAt(db, cnpj, null);
  const catalog = withBuiltIn(await readStoredCatalog(db));
  const channels = catalog.platforms.flatMap(({ key, requiresAccess }) => (requiresAccess ? [key] : []));
  const compiled = async (company: Company | null, read: typeof stored): Promise<Mandate> => {
    const given = company && { content: company, version: 0 };
    const found =
      given &&
      (await readOwnOrHeadOffice(company.cnpj, async (cnpj) =>
        readInForce(db, cnpj === company.cnpj ? given : await read(cnpj), at),
      ));
    const own =
      found && found.content.active !== false
        ? found
        : { content: { cnpj: after.cnpj, name: after.name }, version: 0 };
    const mandate = mandateOf(own, await readHoldings(own, read), impliedActsOf(catalog.powers));
    return withAccess(mandate, entriesInForce(own), channels);
  };
  // A branch without a record uses its head office's mandate, so compare its first record with that mandate.
  // Once the change is approved, the company's own stored record is no earlier state.
  const others: typeof stored = async (cnpj) => (cnpj === after.cnpj ? null : stored(cnpj));
  const inForce =
    before ?? (served ? null : ((await readOwnOrHeadOffice(after.cnpj, others))?.content ?? null));
  const old = { ...(await compiled(inForce, stored)), ...served };
  const next = await compiled(after, async (cnpj) => proposed.get(cnpj) ?? stored(cnpj));
  const idOf = openIds();
  const input = caseOf(next, at.toISOString(), idOf);
  const earlier = caseOf(old, at.toISOString(), idOf);
  // The engine may reject a partner's response as invalid input.
  const impact =
    !served || parseInput(earlier).ok
      ? await analyse(caller, 'impact', { input, before: earlier, powers: served?.asked })
      : null;
  const known = before
    ? ((await analyse(caller, 'lint', { input: earlier })) ?? []).map((one) => lintKey(before, old, one))
    : [];
  const findings = (await analyse(caller, 'lint', { input }))?.filter(
    (one) => one.code === unchecked.code || !known.includes(lintKey(after, next, one)),
  );
  const warnings = after.active === false ? [] : await yieldAfter(() => changeWarnings(before, after, at));
  const powers = catalog.powers.map(({ key }) => key);
  const versions = {
    before: before && { company: before, mandate: old },
    after: { company: after, mandate: next },
  };
  const advice = [
    ...(await grantFindings({ before, after }, { caller, input, idOf, powers })),
    ...(await ruleAdvice(versions, caller, at)),
  ];

  const { nameOf, named } = namesOf([old, next], idOf);
  const table = await analyse(caller, 'overview', { input, approvals: next.approvals, ends: [] });
  const signing = withActsListed(mergeRows(withNames(table?.rows ?? [], named)), catalog.powers);
  const records = JSON.stringify([before, after]);
  const documents = (await listDocuments(db, after.cnpj)).filter(({ sha256 }) => records.includes(sha256));
  return {
    names: Object.fromEntries([
      ...catalog.powers
        .filter(({ key }) => advice.some(({ power }) => power === key))
        .map(({ key, name }) => [key, name]),
      ...documents.map(({ sha256, name }) => [`sha256:${sha256}`, name]),
      ...(after.people ?? []).map(({ name }, index) => [fieldOf(['people', index]), name]),
      ...[before, after]
        .flatMap((one) => one?.instruments ?? [])
        .map((one) => [`instrument ${one.id}`, instrumentName(one)]),
      ...(after.rules ?? []).map((_, index) => [
        `name of ${fieldOf(['rules', index])}`,
        ruleName(after, index),
      ]),
      ...Object.entries(boundNames(after.instruments)),
      ...(after.instruments ?? []).flatMap(({ id }) => {
        const { until } = termOf(after, { instrument: id });
        return until ? [[`until ${id}`, until]] : [];
      }),
      ...[old, next].flatMap(({ representatives, facts }) => [
        ...representatives.map(({ document, name }) => [document, name]),
        ...facts.map(({ id, text = id }) => [id, text]),
      ]),
    ]),
    namedPowers: namedPowers([earlier, input]),
    signing,
    gains: impact?.gains.map(nameOf) ?? [],
    loses: impact?.loses.map(nameOf) ?? [],
    losesCosigner: impact?.losesCosigner.map(nameOf) ?? [],
    departures: departuresOf(before, after, at),
    acts: (impact?.rows ?? []).map((row) => ({
      ...row,
      from: row.from && dayInBrazil(new Date(row.from)),
      gained: named(row.gained),
      lost: named(row.lost),
    })),
    isWhole: Boolean(impact?.isWhole && table?.isWhole),
    findings: [
      ...warnings
        .filter(({ code }) => code !== 'role_not_held')
        .map(({ code, path, message }) => ({
          severity: 'warning' as const,
          code,
          field: fieldOf(path),
          message,
        })),
      ...advice,
      ...(await amendmentFindings({ before, after }, at)),
      ...(await readingFindings(
        db,
        { before, after, proposed },
        { powers: catalog.powers, now: at, caller },
      )),
      ...(findings ?? [unchecked]).map(({ severity, code, pointer, message }) => ({
        severity,
        code,
        field: fieldOf(pathAt(after, next, pointer)),
        message: message.replace(/\bp\d{3}\b/g, nameOf),
      })),
    ],
    represents: await readRepresentedNames(db, after.cnpj, maxRepresented),
  };
};

const unchecked = {
  severity: 'warning',
  code: 'not_fully_checked',
  pointer: '',
  message: 'the rules are too large to check',
} as const;

/**
 * Maps a JSON Pointer into the quorum engine's input back to the field of the company record that it was
 * compiled from.
 */
const pathAt = ({ people = [] }: Company, mandate: Mandate, pointer: string): Path => {
  const [, list, index] = pointer.split('/');
  if (list === 'people') {
    const found = people.findIndex(
      (entry) => documentOf(entry) === mandate.representatives[Number(index)]?.document,
    );
    return found < 0 ? [] : ['people', found];
  }
  return originAt(mandate, pointer);
};

const lintKey = (
  company: Company,
  mandate: Mandate,
  { code, pointer, message }: Record<'code' | 'pointer' | 'message', string>,
): string => {
  const path = pathAt(company, mandate, pointer);
  return `${findingKey(company, code, path)} ${path.length === 0 || code === 'quorum_ends' ? message : ''}`;
};
