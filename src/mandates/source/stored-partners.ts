import type { Pool } from 'pg';
import type {
  AreaParameters,
  CompanyName,
  CompanyPowers,
  PartnerResult,
  ReferenceData,
  RegistryOperator,
} from '../../partners/partners.ts';
import { batched } from '../../platform/postgres/coalesce.ts';
import { withEvidence } from '../doubts/evidence.ts';
import { withoutFormerPeople } from '../model/former.ts';
import type { Versioned } from '../model/holdings.ts';
import { mandateOf, powersFor } from '../model/powers.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { type Catalog, parametersOf, referenceDataOf, withBuiltIn } from '../model/reference-data.ts';
import { readCompanyAsKnown } from '../store/as-known.ts';
import { afterDelegatorDeaths, type PastInstant } from '../store/deaths.ts';
import { readInForce } from '../store/history.ts';
import {
  readHoldings,
  readOwnOrHeadOffice,
  readRecord,
  readStoredCatalog,
  readVersionAt,
} from '../store/records.ts';
import { citationsOf } from './citations.ts';
import { responseOf } from './responses.ts';
import { withUnlistedActWait } from './unlisted-acts.ts';

/**
 * With `asOf`, companies and people are read as of that instant. `powersAsOf` is another instant for a company's
 * powers, which may precede its first version: undated entries are then assumed to have been in force.
 */
export type SourceDeps = PastInstant & {
  db: Pool;
  clock: () => Date;
};

/**
 * Reads the stored catalog of powers, platforms and signature methods. Concurrent calls share one SQL query.
 */
export const readCatalog = batched<Pool, void, Catalog>(async (db, asked) => {
  const catalog = await readStoredCatalog(db);
  return asked.map(() => catalog);
});

type Domains = () => Promise<PartnerResult<ReferenceData>>;

const withDomains = async (stored: Catalog, domains: Domains | undefined): Promise<Catalog> => {
  const own = withBuiltIn(stored);
  const theirs = (await domains?.())?.value;
  const powers = theirs?.powers.map((power) => own.powers.find(({ key }) => key === power.key) ?? power);
  return theirs && powers ? { ...theirs, powers } : own;
};

/**
 * Returns the powers, platforms and signature methods that a stored bank department (area) accepts if it
 * lists none itself.
 */
export const catalogInForce = async (db: Pool, domains?: Domains): Promise<Catalog> =>
  withDomains(await readCatalog(db), domains);

/**
 * Returns the parameters of a bank department (area), or null if it is not stored. `domains` fetches the
 * catalog from a partner system, if one defines it.
 */
export const storedParameters = async (
  { db, clock }: SourceDeps,
  areaId: string,
  domains?: Domains,
): Promise<PartnerResult<AreaParameters> | null> => {
  const [area, stored] = await Promise.all([readRecord(db, 'areas', areaId), readCatalog(db)]);
  if (!area) return null;
  const catalog = await withDomains(stored, domains);
  return responseOf('parameters', parametersOf(area.content, catalog), clock(), { version: area.version });
};

export const storedReferenceData = async ({ db, clock }: SourceDeps): Promise<PartnerResult<ReferenceData>> =>
  responseOf('domains', referenceDataOf(withBuiltIn(await readCatalog(db))), clock());

const readCompany = async (
  { db, clock, asOf, powersAsOf, ignoresCorrections, hindsight }: SourceDeps,
  cnpj: string,
): Promise<Versioned | null> => {
  if (powersAsOf) return readCompanyAsKnown(db, cnpj, powersAsOf, { ...hindsight, undated: 'assumed' });

  const proposed = asOf ? undefined : hindsight?.proposed?.get(cnpj);
  if (proposed) return readInForce(db, { content: proposed.content, version: 0 }, clock());
  if (!asOf) return readInForce(db, await readRecord(db, 'companies', cnpj), clock());

  const seen = hindsight?.seenVersions?.[cnpj];
  const stored = ignoresCorrections ? await readVersionAt(db, cnpj, asOf, seen) : null;
  return stored ? readInForce(db, stored, asOf) : readRecord(db, 'companies', cnpj, asOf, hindsight);
};

/** A company's powers; null if it is not stored. */
export const storedPowers = async (
  deps: SourceDeps,
  { company, power }: { company: string; power: string },
  readStored = (cnpj: string) => readCompany(deps, cnpj),
): Promise<PartnerResult<CompanyPowers> | null> => {
  const { clock, asOf, powersAsOf } = deps;
  const read = async (cnpj: string): Promise<Versioned | null> => {
    const record = await readStored(cnpj);
    const pending = { at: clock(), isCorrection: deps.hindsight?.proposed?.get(cnpj)?.isCorrection };
    return record && afterDelegatorDeaths(deps.db, await withEvidence(deps.db, record, pending), deps);
  };

  const own = await readOwnOrHeadOffice(company, read);
  if (!own) return null;
  const holdings = await readHoldings(own, read);
  const records = [own, ...holdings.values()].flatMap((record) => [record, record.headOffice ?? []].flat());
  const versions = Object.fromEntries(records.map(({ content, version }) => [content.cnpj, version]));
  const listed = (await readCatalog(deps.db)).powers;
  const mandate = withUnlistedActWait(mandateOf(own, holdings, impliedActsOf(listed)), power, listed);
  const powers = withoutFormerPeople(
    { ...powersFor(own.content, mandate, power), company },
    powersAsOf ?? asOf ?? clock(),
  );
  return responseOf('powers', powers, clock(), { versions, citations: citationsOf(mandate, powers) });
};

/**
 * Builds the registry partner's response from the company's stored mandate: a person has channel access
 * unless the mandate denies it. `isStored` is false if there is no mandate.
 */
export const storedOperators = async (
  { db, clock, asOf, hindsight }: SourceDeps,
  { company, documents }: { company: string; documents: readonly string[] },
): Promise<{ isStored: boolean; answer: PartnerResult<RegistryOperator[]> }> => {
  const own = await readOwnOrHeadOffice(company, (cnpj) => readCompany({ db, clock, asOf, hindsight }, cnpj));
  const people = [own, own?.headOffice].flatMap((record) => record?.content.people ?? []);
  const operators = documents.map((document) => ({
    document,
    active: true,
    accountAccess: !people.some(({ cpf, access }) => cpf === document && access === false),
  }));
  return {
    isStored: own !== null,
    answer: responseOf('registry', operators, clock(), { version: own?.version ?? null }),
  };
};

/** The names of the companies that are stored. */
export const storedNames = async (
  { db }: SourceDeps,
  documents: readonly string[],
): Promise<CompanyName[]> => {
  const found = await Promise.all(documents.map((document) => readRecord(db, 'companies', document)));
  return found.flatMap((one) => (one ? [{ document: one.content.cnpj, name: one.content.name }] : []));
};
