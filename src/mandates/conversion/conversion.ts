import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { namedChanges } from '../analysis/signer-changes.ts';
import { readParty } from '../doubts/evidence.ts';
import type { Party } from '../doubts/open-doubts.ts';
import { openReadings } from '../doubts/open-readings.ts';
import { fieldOf } from '../file/read.ts';
import { mandateAsWritten } from '../model/powers.ts';
import { withBuiltIn } from '../model/reference-data.ts';
import { companySchema, isInferred } from '../model/schema.ts';
import { readBranches, withRepresented } from '../store/history.ts';
import { readStoredCatalog, readVersionAt } from '../store/records.ts';
import { namesOf } from '../view/company.ts';
import { actKind, combinations } from '../view/schema.ts';
import { proposeConversion } from './propose.ts';

const { power: _, ...scope } = actKind;
const names = z.array(z.string());
const finding = z.object({
  code: z.string(),
  field: z.string().describe('Path within the stored record, such as `rules[1]`.'),
  message: z.string(),
});

const differenceSchema = z.object({
  cnpj: z.string(),
  name: z.string(),
  gains: names,
  loses: names,
  needsReview: names.describe('Those of `loses` who keep their powers subject to a review.'),
  acts: z.array(
    z.object({
      powers: names,
      ...scope,
      from: z.string().optional().describe('The instant at which the difference begins, if not at once.'),
      ifApproved: z.boolean(),
      ifReviewed: z.literal(true).optional(),
      gained: combinations.describe(
        'With a `record`: only sets for which a reviewer has to settle a title today.',
      ),
      lost: combinations,
      needsReview: combinations.describe('Those of `lost` that can still sign after a review.'),
    }),
  ),
  isWhole: z.boolean().describe('false: a list is shortened.'),
});

export const conversionSchema = z.object({
  basedOn: z.int().describe('The stored version that was converted.'),
  isNeeded: z
    .boolean()
    .describe('false: the record has no `signers` or `template`, and is returned as it is.'),
  record: companySchema
    .nullable()
    .describe('The proposal; null if there is none, as `unconverted` explains.'),
  differences: z
    .array(differenceSchema)
    .describe('Whose signers would change: the company, its branches and the companies that it represents.'),
  unconverted: z.array(finding),
  openReadings: z
    .array(
      finding.extend({ text: z.string().describe('The message in Portuguese.'), confirmation: z.string() }),
    )
    .describe(
      'To keep the stored record as it is, propose it with these `confirmation`s in `confirmedReadings`.',
    ),
});

export type Conversion = z.output<typeof conversionSchema>;

/** Reads a company first, then its branches, the companies that it represents, and their branches. */
const readParties = async (db: Db, cnpj: string, at: Date): Promise<Party[]> => {
  const read = (key: string) => readVersionAt(db, key, null);
  const keys = new Set([cnpj, ...(await withRepresented(db, [cnpj]))]);
  const parties: Party[] = [];

  for (const key of keys) {
    for (const { content } of await readBranches(db, key)) keys.add(content.cnpj);
    const party = await readParty(db, key, read, () => ({ at }));
    if (party && (key === cnpj || party.own.content.active !== false)) parties.push(party);
  }
  return parties;
};

/** Returns a stored company's record with `allow` and `require`, and what that would change. Null if it has no record. */
export const readConversion = async (
  db: Db,
  cnpj: string,
  asked: { now: Date; caller: string },
): Promise<Conversion | null> => {
  const stored = await readVersionAt(db, cnpj, null);
  if (!stored) return null;

  const parties = await readParties(db, cnpj, asked.now);
  const setting = { ...asked, powers: withBuiltIn(await readStoredCatalog(db)).powers };
  const { record, compared, unconverted } = await proposeConversion(stored.content, parties, setting);
  const open = parties[0] ? await openReadings(parties[0], setting) : [];

  const differences = compared
    .filter(({ changes }) => changes.acts.length > 0)
    .map(({ party: { own, holdings }, changes }) => {
      const { nameOf } = namesOf([mandateAsWritten(own, holdings)], (id) => id);
      return { cnpj: own.content.cnpj, name: own.content.name, ...namedChanges(changes, nameOf) };
    });
  return {
    basedOn: stored.version,
    isNeeded: stored.content.rules?.some(isInferred) ?? false,
    record,
    differences,
    unconverted: unconverted.map(({ path, ...one }) => ({ ...one, field: fieldOf(path) })),
    openReadings: open,
  };
};
