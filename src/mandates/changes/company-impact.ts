import { yieldAfter } from '../../platform/event-loop.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { parseInput } from '../../quorum/quorum.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { boundNames, instrumentName } from '../../shared/wording/mandates.ts';
import { analyse } from '../analysis/analyse.ts';
import { unknownImpact } from '../analysis/impact.ts';
import { mergeRows, withActsListed } from '../analysis/merge.ts';
import { withEvidence } from '../doubts/evidence.ts';
import { fieldOf } from '../file/read.ts';
import { namedPowers } from '../model/acts.ts';
import { withoutDoubted } from '../model/doubts/doubted-notes.ts';
import { entriesInForce } from '../model/holdings.ts';
import { termOf } from '../model/instruments.ts';
import { type Mandate, mandateAsWritten, mandateOf } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { changeWarnings } from '../model/warnings.ts';
import { withDeaths } from '../store/deaths.ts';
import { listDocuments } from '../store/documents.ts';
import { readInForce, readRepresentedNames } from '../store/history.ts';
import { readHoldings, readOwnOrHeadOffice, readStoredCatalog, readVersionAt } from '../store/records.ts';
import { namesOf, withNames } from '../view/company.ts';
import { ruleName } from '../view/ends.ts';
import { departuresOf } from './departures.ts';
import {
  endedTermFindings,
  endingFindings,
  lintFindings,
  type Versions,
  withActsAndDay,
  withoutDepartures,
} from './findings.ts';
import { grantFindings } from './grant-findings.ts';
import type { Compared, ServedPowers } from './in-force.ts';
import { type CompanyChange, readingFindings } from './reading-findings.ts';
import { ruleAdvice } from './rule-advice.ts';
import type { Preview } from './schema.ts';

/** The part of a preview that says who gains and loses the power to sign for a company, and what to check. */

export type CompanyImpact = Omit<
  Preview,
  'kind' | 'key' | 'name' | 'basedOn' | 'differences' | keyof Compared
>;

type Change = CompanyChange & { served: ServedPowers | undefined };

type Context = { db: Db; caller: string; at: Date; catalog: ReturnType<typeof withBuiltIn> };

export const maxRepresented = 50;

export const noImpact: CompanyImpact = {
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

/** Compiles the mandate in force and the proposed one as they are written, and the latter also with its doubts. */
const compileBoth = async (
  { db, at, catalog }: Context,
  { before, served, after, proposed, pending }: Change,
) => {
  const stored = (cnpj: string) => readVersionAt(db, cnpj, null);
  const channels = catalog.platforms.flatMap(({ key, requiresAccess }) => (requiresAccess ? [key] : []));
  const compiled = async (
    company: Company | null,
    read: typeof stored,
    compile = mandateAsWritten,
  ): Promise<Mandate> => {
    const given = company && { content: company, version: 0 };
    const readOwn = async (cnpj: string) =>
      readInForce(db, cnpj === company?.cnpj ? given : await read(cnpj), at);
    const examined =
      (readOne: typeof stored): typeof stored =>
      async (cnpj) => {
        const record = await readOne(cnpj);
        const basedOn = cnpj === after.cnpj ? pending.basedOn : undefined;
        return record && compile === mandateOf ? withEvidence(db, record, { ...pending, basedOn }) : record;
      };
    const found = given && (await readOwnOrHeadOffice(company.cnpj, examined(readOwn)));
    const own =
      found && found.content.active !== false
        ? found
        : { content: { cnpj: after.cnpj, name: after.name }, version: 0 };
    const records = await withDeaths(db, { own, holdings: await readHoldings(own, examined(read)) });
    const mandate = await yieldAfter(() =>
      compile(records.own, records.holdings, impliedActsOf(catalog.powers)),
    );
    return withAccess(mandate, entriesInForce(own), channels);
  };

  // A branch without a record uses its head office's mandate, so compare its first record with that mandate.
  // Once the change is approved, the company's own stored record is no earlier state.
  const others: typeof stored = async (cnpj) => (cnpj === after.cnpj ? null : stored(cnpj));
  const inForce =
    before ?? (served ? null : ((await readOwnOrHeadOffice(after.cnpj, others))?.content ?? null));
  const old = { ...(await compiled(inForce, stored)), ...served };
  const changed: typeof stored = async (cnpj) => proposed.get(cnpj) ?? stored(cnpj);
  return { old, next: await compiled(after, changed), withDoubts: () => compiled(after, changed, mandateOf) };
};

const findingsOf = async (
  { db, caller, at, catalog }: Context,
  change: Change,
  versions: Versions,
  { idOf, nameOf }: Record<'idOf' | 'nameOf', (key: string) => string>,
): Promise<Preview['findings']> => {
  const { before, after } = change;
  const powers = catalog.powers.map(({ key }) => key);
  const warnings = after.active === false ? [] : await yieldAfter(() => changeWarnings(before, after, at));

  const findings = [
    ...warnings
      .filter(({ code }) => code !== 'role_not_held')
      .map(({ path, ...warning }) => ({ severity: 'warning' as const, field: fieldOf(path), ...warning })),
    ...(await grantFindings(change, { caller, input: versions.after.input, idOf })),
    ...(await ruleAdvice(versions, caller, at)),
    ...(await endingFindings(versions, caller, powers)),
    ...(await lintFindings(versions, caller, nameOf)),
  ];
  const readings = await readingFindings(db, change, { powers: catalog.powers, now: at, caller });
  const notes = withoutDoubted(
    [...withoutDepartures(versions, findings, at), ...endedTermFindings(after, findings, at)],
    readings,
  );
  return [...readings, ...withActsAndDay(after, notes, at)];
};

const namesFor = async (
  { db, catalog }: Context,
  { before, after }: Change,
  mandates: readonly Mandate[],
): Promise<Preview['names']> => {
  const records = JSON.stringify([before, after]);
  const documents = (await listDocuments(db, after.cnpj)).filter(({ sha256 }) => records.includes(sha256));

  return Object.fromEntries([
    ...catalog.powers.map(({ key, name }) => [key, name]),
    ...(after.instruments ?? []).map((one, index) => [fieldOf(['instruments', index]), instrumentName(one)]),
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
    ...mandates.flatMap(({ representatives, facts }) => [
      ...representatives.map(({ document, name }) => [document, name]),
      ...facts.map(({ id, text = id }) => [id, text]),
    ]),
  ]);
};

const dayOf = (instant: string | null): string | null => instant && dayInBrazil(new Date(instant));

/** `only` limits the preview to one part: the findings, or the comparison of who can sign before and after. */
export type ImpactOptions = { caller?: string; only?: 'findings' | 'signers' | undefined };

export const companyImpact = async (
  { db, caller = '', only }: { db: Db } & ImpactOptions,
  change: Change,
  at: Date,
): Promise<CompanyImpact> => {
  const { before, served, after } = change;
  const catalog = withBuiltIn(await readStoredCatalog(db));
  const context = { db, caller, at, catalog };
  const { old, next, withDoubts } = await compileBoth(context, change);
  const idOf = openIds();
  const input = caseOf(next, at.toISOString(), idOf);
  const earlier = caseOf(old, at.toISOString(), idOf);
  const { nameOf, named } = namesOf([old, next], idOf);
  const versions = {
    before: before && { company: before, mandate: old, input: earlier },
    after: { company: after, mandate: next, input },
  };

  const findAll = () => findingsOf(context, change, versions, { idOf, nameOf });
  if (only === 'findings') return { ...noImpact, findings: await findAll() };

  // The engine may reject a partner's response as invalid input.
  const isComparable = !served || parseInput(earlier).ok;
  // Much of the findings is computed in this thread, while another compares the signers.
  const [compared, findings] = await Promise.all([
    isComparable ? analyse(caller, 'impact', { input, before: earlier, powers: served?.asked }) : null,
    only === 'signers' ? [] : findAll(),
  ]);
  const impact = compared ?? unknownImpact(input);
  const { acts = [], from = null, mayGain = [] } = impact.omitted ?? {};

  const decided = only === 'signers' ? input : caseOf(await withDoubts(), at.toISOString(), idOf);
  const table = await analyse(caller, 'overview', { input: decided, approvals: next.approvals, ends: [] });
  const notAnalysed = { acts, from: dayOf(from), mayGain: mayGain.map(nameOf), signing: !table?.isWhole };

  return {
    names: await namesFor(context, change, [old, next]),
    namedPowers: namedPowers([earlier, input]),
    signing: withActsListed(mergeRows(withNames(table?.rows ?? [], named)), catalog.powers),
    gains: impact.gains.map(nameOf),
    loses: impact.loses.map(nameOf),
    losesCosigner: impact.losesCosigner.map(nameOf),
    departures: departuresOf(before, after, at),
    acts: impact.rows.map((row) => ({
      ...row,
      from: dayOf(row.from),
      gained: named(row.gained),
      lost: named(row.lost),
    })),
    isWhole: impact.isWhole && !notAnalysed.signing,
    ...((impact.omitted || notAnalysed.signing) && { notAnalysed }),
    findings,
    represents: await readRepresentedNames(db, after.cnpj, maxRepresented),
  };
};
