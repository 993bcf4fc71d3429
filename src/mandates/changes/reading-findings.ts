import type { Db } from '../../platform/postgres/pool.ts';
import { type Pending, readParty } from '../doubts/evidence.ts';
import { openDoubts, type Party, type Setting } from '../doubts/open-doubts.ts';
import { loweredBoards, type OpenReading } from '../doubts/open-readings.ts';
import type { OpenDoubt } from '../doubts/schema.ts';
import type { Versioned } from '../model/holdings.ts';
import { keptCopies } from '../model/papers/later-papers.ts';
import type { Company } from '../model/schema.ts';
import { readBranches } from '../store/history.ts';
import { readVersionAt } from '../store/records.ts';
import type { Preview } from './schema.ts';

type Finding = Preview['findings'][number];

/** `pending` says how `after` would be stored, and `proposed` has the change's other companies. */
export type CompanyChange = {
  before: Company | null;
  after: Company;
  proposed: ReadonlyMap<string, Versioned>;
  pending: Pending;
};

/** Reads the records that would decide for a company after a change. */
export const readChangedParty = async (
  db: Db,
  { after, proposed, pending }: Omit<CompanyChange, 'before'>,
): Promise<Party> => {
  const own = { content: after, version: 0 };
  const read = async (cnpj: string) =>
    cnpj === after.cnpj ? own : (proposed.get(cnpj) ?? readVersionAt(db, cnpj, null));
  const pendingOf = (cnpj: string): Pending =>
    cnpj === after.cnpj ? pending : { ...pending, basedOn: undefined };

  return (await readParty(db, after.cnpj, read, pendingOf)) ?? { own, holdings: new Map() };
};

const branchFindings = async (db: Db, { after, proposed }: CompanyChange): Promise<Finding[]> =>
  (await readBranches(db, after.cnpj))
    .map(({ content }) => content)
    .filter(({ cnpj, active }) => !proposed.has(cnpj) && active !== false)
    .filter((branch) =>
      keptCopies(branch, after).some((copy) => !branch.confirmedReadings?.includes(copy.confirmation)),
    )
    .map(({ name, cnpj }) => ({
      severity: 'warning',
      code: 'branch_not_amended',
      field: '',
      message: `the record of ${name} (${cnpj}) keeps a rule or a term that this one replaces, so those who sign by it wait for a review; end it there too`,
    }));

/** Returns the doubts that remain after a change, and those that the change confirms. */
export const readingFindings = async (
  db: Db,
  change: CompanyChange,
  setting: Setting,
): Promise<Finding[]> => {
  const { before, after } = change;
  if (after.active === false) return [];

  // The approver must see what a new confirmation is about.
  const confirmedReadings = after.confirmedReadings?.filter((code) =>
    before?.confirmedReadings?.includes(code),
  );
  const party = await readChangedParty(db, { ...change, after: { ...after, confirmedReadings } });

  const findingOf = ({ confirmation, ...one }: OpenReading): Finding =>
    after.confirmedReadings?.includes(confirmation)
      ? {
          ...one,
          severity: 'warning',
          isConfirmed: true,
          message: `confirmed by this change: ${one.message}`,
        }
      : { ...one, severity: 'warning' };
  const ofDoubt = (doubt: OpenDoubt): Finding => ({ ...findingOf(doubt), confirmation: doubt.confirmation });

  return [
    ...(await openDoubts(party, setting)).map(ofDoubt),
    ...loweredBoards(party.own, setting.now).map(findingOf),
    ...(await branchFindings(db, change)),
  ];
};
