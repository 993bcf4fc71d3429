import type { Db } from '../../platform/postgres/pool.ts';
import { dayInBrazil } from '../../shared/brazil-time.ts';
import { actText } from '../analysis/act-text.ts';
import {
  type ChangedActs,
  namedChanges,
  type SignerChanges,
  signerChanges,
} from '../analysis/signer-changes.ts';
import { recordsOf } from '../file/write.ts';
import { openBudget } from '../model/acts.ts';
import { withPowersUsed } from '../model/check.ts';
import type { Versioned } from '../model/holdings.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { caseOf, openIds } from '../model/quorum-case.ts';
import { impliedActsOf } from '../model/reading/implied-acts.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import type { Company } from '../model/schema.ts';
import { companyWarnings } from '../model/warnings.ts';
import { withDeaths } from '../store/deaths.ts';
import { readInForce } from '../store/history.ts';
import { readHoldings, readOwnOrHeadOffice, readStoredCatalog, readVersionAt } from '../store/records.ts';
import { namesOf } from '../view/company.ts';
import type { InstalledRelease } from './installed-release.ts';

export type ChangedPowers = SignerChanges & { cnpj: string; name: string; remedies?: string[] };

const budgetMs = 60_000;

const readMandate = async (cnpj: string, read: (cnpj: string) => Promise<Versioned | null>) => {
  const own = await readOwnOrHeadOffice(cnpj, read);
  return own && own.content.active !== false ? { own, holdings: await readHoldings(own, read) } : null;
};

/**
 * Returns advice on fixing the records whose orders need manual review because a former partner's shares are
 * unassigned.
 */
const remediesFor = (records: readonly Versioned[], now: Date): string[] => {
  const warnings = records.flatMap(({ content }) => companyWarnings(content, now));
  return [...new Set(warnings.flatMap(({ code, message }) => (code === 'quotas_unassigned' ? message : [])))];
};

/** Yields each stored company for which this release finds other signers today than the installed one, apart from
 * its doubts. It stores nothing. */
export async function* changedPowers(
  db: Db,
  installed: InstalledRelease,
  signal: AbortSignal,
): AsyncGenerator<ChangedPowers> {
  const now = new Date();
  const at = now.toISOString();
  const catalog = withBuiltIn(await readStoredCatalog(db));
  const implied = impliedActsOf(catalog.powers);

  for await (const text of recordsOf(db, 'companies', { before: now })) {
    signal.throwIfAborted();
    const content: Company = JSON.parse(text);
    const { cnpj, name } = content;
    const read = async (key: string) =>
      key === cnpj ? { content, version: 0 } : readVersionAt(db, key, null);
    const stored = await readMandate(cnpj, read);
    const inForce = await readMandate(cnpj, async (key) => readInForce(db, await read(key), now));
    if (!stored || !inForce) continue;

    const idOf = openIds();
    const { own, holdings } = await withDeaths(db, inForce);
    const mandate = mandateAsWritten(own, holdings, implied);
    // `inForce` keeps a company's replaced articles of association until the new ones take effect. Releases before
    // 0.7.0 read only the stored record, so give them `stored`.
    const readsStoredRecord = installed.version.localeCompare('0.7.0', 'en', { numeric: true }) < 0;
    const earlier = readsStoredRecord ? stored : inForce;
    const { whole: before, forAct: beforeFor } = installed.read({ ...earlier, implied, at, idOf });
    const powers = withPowersUsed(content, catalog.powers);
    const changes = signerChanges(
      { before, beforeFor, input: caseOf(mandate, at, idOf), powers },
      openBudget(budgetMs),
    );
    if (changes.acts.length === 0 && changes.isWhole) continue;

    const remedies = remediesFor(
      [own, ...(own.headOffice ? [own.headOffice] : []), ...holdings.values()],
      now,
    );
    yield {
      cnpj,
      name,
      ...namedChanges(changes, namesOf([mandate], idOf).nameOf),
      ...(remedies.length > 0 && { remedies }),
    };
  }
}

const actLines = (row: ChangedActs): string[] => {
  const heading = [
    actText({ ...row, power: null }, row.powers.join(', ')),
    row.from && `from ${dayInBrazil(new Date(row.from))}`,
    row.ifApproved && 'once approved',
    row.ifReviewed && 'after a review',
  ];
  const joined = (sets: readonly string[][]): string[] => sets.map((set) => set.join(' + '));
  const reviewed = joined(row.needsReview);

  return [
    `  ${heading.filter(Boolean).join(', ')}:`,
    ...joined(row.gained).map((set) => `    can sign: ${set}`),
    ...joined(row.lost).map(
      (set) => `    ${reviewed.includes(set) ? 'needs a review' : 'can no longer sign'}: ${set}`,
    ),
  ];
};

export const changedPowersText = ({
  cnpj,
  name,
  gains,
  loses,
  needsReview,
  acts,
  isWhole,
  remedies = [],
}: ChangedPowers): string => {
  const line = (label: string, people: readonly string[]): string[] =>
    people.length > 0 ? [`  ${label}: ${people.join(', ')}`] : [];

  return [
    `${name} (${cnpj})`,
    ...line('gain signing power', gains),
    ...line(
      'lose signing power',
      loses.filter((person) => !needsReview.includes(person)),
    ),
    ...line('need a review to sign', needsReview),
    ...remedies.map((text) => `  warning: ${text}`),
    ...acts.flatMap(actLines),
    ...(isWhole ? [] : ['  (too large to list in full)']),
  ].join('\n');
};
