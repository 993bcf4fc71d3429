import type { Db } from '../../platform/postgres/pool.ts';
import { openInBranch, openReadings } from '../conversion/open-readings.ts';
import type { Setting } from '../conversion/propose.ts';
import { fieldOf } from '../file/read.ts';
import type { Versioned } from '../model/holdings.ts';
import type { Company } from '../model/schema.ts';
import { readBranches } from '../store/history.ts';
import { readHoldings, readOwnOrHeadOffice, readVersionAt } from '../store/records.ts';
import type { Preview } from './schema.ts';

type Change = { before: Company | null; after: Company; proposed: ReadonlyMap<string, Versioned> };

/** Warns where a changed record may let more people sign than its papers do, also if this change confirms that. */
export const readingFindings = async (
  db: Db,
  { before, after, proposed }: Change,
  setting: Setting,
): Promise<Preview['findings']> => {
  const read = async (cnpj: string) => proposed.get(cnpj) ?? readVersionAt(db, cnpj, null);
  const found = await readOwnOrHeadOffice(after.cnpj, read);
  if (!found) return [];

  // The approver must see what a new confirmation is about.
  const confirmedReadings = after.confirmedReadings?.filter((code) =>
    before?.confirmedReadings?.includes(code),
  );
  const own = { ...found, content: { ...found.content, confirmedReadings } };
  const open = await openReadings({ own, holdings: await readHoldings(own, read) }, setting);
  const inBranches = (await readBranches(db, after.cnpj))
    .filter(({ content }) => !proposed.has(content.cnpj) && content.active !== false)
    .flatMap((branch) => openInBranch(branch, after, setting.now))
    .map((one) => ({ ...one, code: 'branch_not_amended', path: [] }));

  return [...open, ...inBranches].map(({ code, path, day, message, confirmation }) => ({
    severity: 'warning' as const,
    ...(day && { day }),
    code,
    field: fieldOf(path),
    message: after.confirmedReadings?.includes(confirmation)
      ? `confirmed by this change: ${message}`
      : message,
  }));
};
