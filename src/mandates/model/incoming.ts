import { z } from 'zod';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { roleId } from '../../shared/wording/roles.ts';
import { documentOf, type Entry, type Instrument, type Representative, sections } from './schema.ts';

// An incoming record can say two things that are not stored with it: the `version` that it was edited from, and with
// `revokedAt: false` or `diedOn: false`, that a stored date no longer holds.

export type Instructions = {
  version: number | undefined;
  /** The dates that the record lifts: `diedOn`, and the `liftKey` of each entry. */
  lifted: string[];
};

const versionSchema = z
  .int()
  .min(0)
  .optional()
  .describe('The version that the record was edited from, as an export gives it.');

const lift = z.literal(false).describe('Lifts the stored one, which an omitted field keeps.');

const { companies, people } = sections;
const instrument = companies.shape.instruments.unwrap().element;
const representative = companies.shape.people.unwrap().element;

const revokedAt = z.union([instrument.shape.revokedAt, lift]).optional();
const grants = {
  instruments: z.array(instrument.extend({ revokedAt }).meta({ title: 'ProposedInstrument' })).optional(),
  people: z.array(representative.extend({ revokedAt }).meta({ title: 'ProposedRepresentative' })).optional(),
};

/** Describes the records of a proposal for the API's documentation. `checkEntry` validates them. */
export const incomingSchemas = {
  companies: companies.extend({ version: versionSchema, ...grants }),
  people: people.extend({
    version: versionSchema,
    ...grants,
    diedOn: z.union([people.shape.diedOn, lift]).optional(),
  }),
};

/** Tells apart the instruments of a record, and the entries of one person. */
export const liftKey = (entry: Instrument | Representative): string =>
  'id' in entry
    ? entry.id
    : canonicalJson([documentOf(entry), roleId(entry.role), entry.instrument ?? null, entry.from ?? null]);

type Fields = Record<string, unknown>;

const isFields = (value: unknown): value is Fields =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const lists = ['instruments', 'people'] as const;

const liftsRevocation = (entry: unknown): entry is Fields => isFields(entry) && entry.revokedAt === false;

const without = (fields: Fields, name: string): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([key]) => key !== name));

/** Returns an incoming record as it would be stored. An invalid `version` stays in it, and so is refused. */
export const withoutInstructions = (value: unknown): unknown => {
  if (!isFields(value)) return value;

  let content = versionSchema.safeParse(value.version).success ? without(value, 'version') : { ...value };
  if (content.diedOn === false) content = without(content, 'diedOn');
  for (const name of lists) {
    const list = content[name];
    if (!Array.isArray(list)) continue;

    content[name] = list.map((entry) => (liftsRevocation(entry) ? without(entry, 'revokedAt') : entry));
  }
  return content;
};

/** Returns the instructions in an incoming `value`, of which `entry` is the parsed form. */
export const instructionsOf = (value: unknown, { kind, content }: Entry): Instructions => {
  const given = value as Fields;
  const version = versionSchema.parse(given.version);
  if (kind !== 'companies' && kind !== 'people') return { version, lifted: [] };

  const lifted = lists.flatMap((name) =>
    (content[name] ?? []).flatMap((entry, index) =>
      liftsRevocation((given[name] as unknown[])[index]) ? liftKey(entry) : [],
    ),
  );
  return { version, lifted: given.diedOn === false ? [...lifted, 'diedOn'] : lifted };
};
