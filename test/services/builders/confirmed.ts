import { readParty } from '../../../src/mandates/doubts/evidence.ts';
import { ownDoubtsOf } from '../../../src/mandates/model/doubts/find-doubts.ts';
import { companySchema } from '../../../src/mandates/model/schema.ts';
import { readVersionAt } from '../../../src/mandates/store/records.ts';
import type { Db } from '../../../src/platform/postgres/pool.ts';

/** For tests of how a record decides as it is written: records whose clerk has confirmed every doubt. */

const withCodes = <Record extends object>(
  record: Record,
  doubts: readonly { confirmation: string }[],
): Record =>
  doubts.length > 0
    ? {
        ...record,
        confirmedReadings: [
          ...new Set([
            ...(Reflect.get(record, 'confirmedReadings') ?? []),
            ...doubts.map(({ confirmation }) => confirmation),
          ]),
        ],
      }
    : record;

/** Confirms the doubts that a company's record has on its own. */
export const confirmed = <Record extends object>(record: Record): Record =>
  withCodes(record, ownDoubtsOf({ content: companySchema.parse(record), version: 1 }));

/** Confirms that a company's general powers include guarantees and real estate. Its other doubts stay. */
export const withActsConfirmed = <Record extends object>(record: Record): Record => {
  const { data: content } = companySchema.safeParse(record);
  const doubts = content && !('confirmedReadings' in record) ? ownDoubtsOf({ content, version: 1 }) : [];
  return withCodes(
    record,
    doubts.filter(({ code }) => code === 'acts_unnamed'),
  );
};

/** Confirms the doubts that these companies would have once stored, also those from their earlier versions. */
export const confirmedIn = async <Record extends object>(
  db: Db,
  records: readonly Record[],
): Promise<Record[]> => {
  const contents = records.map((record) => companySchema.parse(JSON.parse(JSON.stringify(record))));
  const read = async (cnpj: string) => {
    const content = contents.find((one) => one.cnpj === cnpj);
    return content ? { content, version: 0 } : readVersionAt(db, cnpj, null);
  };

  const result: Record[] = [];
  for (const [index, record] of records.entries()) {
    const party = await readParty(db, contents[index]?.cnpj ?? '', read, () => ({ at: new Date() }));
    result.push(withCodes(record, party ? ownDoubtsOf(party.own) : []));
  }
  return result;
};
