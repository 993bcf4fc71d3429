import { Problem } from '../../platform/http/problem.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { readProducts } from '../doubts/evidence.ts';
import { openDoubts } from '../doubts/open-doubts.ts';
import { checkEntry } from '../model/check.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import { readStoredCatalog } from '../store/records.ts';
import type { Proposed } from './preview.ts';
import { invalid } from './proposal.ts';
import { readChangedParty } from './reading-findings.ts';

/** The doubts that an approver confirms with a change: their codes, by CNPJ. */
export type Confirmations = Readonly<Record<string, readonly string[]>>;

/**
 * Returns a change's records with the approver's confirmations.
 * @throws Problem `conflict` if a code is not that of a doubt which the change leaves
 */
export const withConfirmations = async (
  db: Db,
  records: readonly Proposed[],
  confirmations: Confirmations,
  { now, caller }: { now: Date; caller: string },
): Promise<Proposed[]> => {
  const companies = records.flatMap((record) => (record.kind === 'companies' ? [record] : []));
  const proposed = new Map(companies.map(({ content }) => [content.cnpj, { content, version: 0 }]));
  const areas = records.flatMap(({ kind, content }) => (kind === 'areas' ? [content] : []));
  const confirmed = new Map<Proposed, Proposed>();

  for (const [cnpj, codes] of Object.entries(confirmations)) {
    const record = companies.find(({ content }) => content.cnpj === cnpj);
    const pointer = `/confirmedReadings/${cnpj}`;
    if (!record) throw invalid([{ pointer, message: 'expected the CNPJ of a company in this change' }]);

    const { content: after, basedOn, isCorrection } = record;
    const pending = { at: now, basedOn, isCorrection, products: await readProducts(db, areas) };
    const party = await readChangedParty(db, { after, proposed, pending });
    const { powers } = withBuiltIn(await readStoredCatalog(db));
    const open = await openDoubts(party, { powers, now, caller });
    if (!codes.every((code) => open.some(({ confirmation }) => confirmation === code))) {
      throw new Problem(
        'conflict',
        'The change leaves no such doubt. Retrieve it, and confirm the doubts among its findings.',
      );
    }

    const content = {
      ...after,
      confirmedReadings: [...new Set([...(after.confirmedReadings ?? []), ...codes])],
    };
    const [issue] = checkEntry('companies', content, now).issues;
    if (issue) throw invalid([{ pointer, message: issue.message }]);
    confirmed.set(record, { ...record, content });
  }
  return records.map((record) => confirmed.get(record) ?? record);
};
