import type { AttorneyQuestion } from '../../partners/contract.ts';
import type { CompanyPowers, PartnerResult } from '../../partners/partners.ts';
import { withoutFormerPeople } from '../model/former.ts';
import type { Versioned } from '../model/holdings.ts';
import { asCompany, attorneyPowers } from '../model/individuals/attorneys.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { afterDelegatorDeaths } from '../store/deaths.ts';
import { erasedTerms, readVersionsSince } from '../store/history.ts';
import { companyAsKnown } from '../store/known-at.ts';
import { readRecord } from '../store/records.ts';
import { responseOf } from './responses.ts';
import { readCatalog, type SourceDeps } from './stored-partners.ts';
import { withUnlistedActReservations } from './unlisted-acts.ts';

const readCurrent = async ({ db, hindsight }: SourceDeps, cpf: string): Promise<Versioned | null> => {
  const proposed = hindsight?.proposed?.get(cpf);
  if (proposed) return { content: proposed.content, version: 0 };

  const stored = await readRecord(db, 'people', cpf);
  return stored && { ...stored, content: asCompany(stored.content) };
};

/**
 * Reads a person's powers of attorney as they were at `at`. Dates and revocations that were recorded later are applied
 * too, unless `ignoresCorrections` is set.
 */
const readPast = async (
  { db, ignoresCorrections, hindsight }: SourceDeps,
  cpf: string,
  at: Date,
): Promise<Versioned | null> => {
  const rows = await readVersionsSince(
    db,
    { kind: 'people', key: cpf, at },
    { proposed: hindsight?.proposed },
  );
  const versions = rows.map((row) => ({ ...row, content: asCompany(row.content) }));
  const [first, ...later] = versions;
  if (!first) return null;

  const isBeforeRecord = first.isLater && first.version === 1;
  const { cnpj, name, active } = first.content;
  const base = isBeforeRecord ? { cnpj, name, active } : first.content;
  const since = (isBeforeRecord ? versions : later).map(({ content }) => content);
  return {
    version: first.version,
    content: ignoresCorrections ? base : companyAsKnown(base, since, erasedTerms(versions)),
  };
};

/** Returns who may sign for an individual under a stored procuração. The value is null if the record names nobody. */
export const storedAttorneys = async (
  deps: SourceDeps,
  { grantor, ...asked }: AttorneyQuestion,
): Promise<PartnerResult<CompanyPowers | null>> => {
  const { db, clock, asOf, powersAsOf: at = asOf } = deps;
  const record = await (at ? readPast(deps, grantor, at) : readCurrent(deps, grantor));
  if (!record?.content.people?.length || record.content.active === false)
    return responseOf('powers', null, clock());

  const listed = (await readCatalog(db)).powers;
  const { content } = await afterDelegatorDeaths(db, record, deps);
  const reserved = withUnlistedActReservations(content, asked.power, listed);
  const powers = attorneyPowers(reserved, {
    ...asked,
    version: record.version,
    implied: impliedActsOf(listed),
  });
  return responseOf('powers', withoutFormerPeople(powers, at ?? clock()), clock());
};
