/**
 * The masks that a table keeps without a declaration in force: those that its definition or the policy file once gave
 * it, and those of the personal data that was found in it. Column names are in lower case.
 */
import { z } from 'zod';
import { personalKinds } from '../../shared/personal-columns.ts';
import {
  declaredPersonal,
  type Personal,
  type PersonalColumn,
  parsePersonal,
  type TableProperties,
} from './governance.ts';

export const masksProperty = 'lastro.masks';

const masksSchema = z.record(z.string(), z.enum(['masked', 'hidden'])).default({});

const foundSchema = z.object({
  kind: z.enum(personalKinds),
  /** The column had been stored without a mask, so builds and credit models may depend on reading it. */
  isEarlier: z.boolean().optional(),
});

const rememberedSchema = z.object({
  /** The masks that the table's definition no longer mentions. */
  dropped: masksSchema,
  /** The masks that a writer's policy file gave it. */
  listed: masksSchema,
  found: z.record(z.string(), foundSchema).default({}),
  /** The columns whose values were examined. Absent if no commit has examined the table. */
  examined: z.array(z.string()).optional(),
  /** Those of them that have other numbers as long as CPFs. */
  numbers: z.array(z.string()).default([]),
});

export type FoundColumn = z.output<typeof foundSchema>;
export type RememberedMasks = z.output<typeof rememberedSchema>;
type Masks = RememberedMasks['dropped'];
type Columns = Iterable<readonly [string, Pick<PersonalColumn, 'shown'>]>;

export const rememberedMasks = (properties: TableProperties): RememberedMasks =>
  rememberedSchema.parse(JSON.parse(properties[masksProperty] ?? '{}'));

/** Returns the property that stores these masks, or nothing if the table has it already. */
export const masksChange = (properties: TableProperties, masks: RememberedMasks): Record<string, string> => {
  const text = JSON.stringify(rememberedSchema.parse(masks));
  return text === JSON.stringify(rememberedMasks(properties)) ? {} : { [masksProperty]: text };
};

export const masksAmong = (columns: Columns): Masks =>
  Object.fromEntries(
    [...columns].flatMap(([name, { shown }]) => (shown === 'clear' ? [] : [[name.toLowerCase(), shown]])),
  );

const without = (masks: Masks, columns: Columns): Masks => {
  const names = [...columns].map(([name]) => name.toLowerCase());
  return Object.fromEntries(Object.entries(masks).filter(([name]) => !names.includes(name)));
};

/** Returns the remembered masks of the columns about which the definition and the policy file say nothing now. */
export const masksStillKept = (
  { dropped, listed }: RememberedMasks,
  now: { readonly declared: Columns; readonly listed: Columns },
): [string, PersonalColumn][] =>
  [without(without(dropped, now.declared), now.listed), without(listed, now.listed)]
    .flatMap((masks) => Object.entries(masks))
    .map(([name, shown]) => [name, { shown }]);

/** Remembers the masks that the policy file gives these columns. One that it shows in clear is forgotten. */
export const withListedMasks = (masks: RememberedMasks, listed: Columns): RememberedMasks => {
  const cleared = [...listed].filter(([, { shown }]) => shown === 'clear');
  return {
    ...masks,
    dropped: without(masks.dropped, cleared),
    listed: { ...without(masks.listed, cleared), ...masksAmong(listed) },
  };
};

/** Returns the masks that a table remembers once `personal` has replaced its declaration. */
export const masksAfterDeclaring = (properties: TableProperties, personal: Personal): RememberedMasks => {
  const masks = rememberedMasks(properties);
  const before = declaredPersonal(properties);
  const after = parsePersonal(personal);

  const isNewlyClear = ([name]: [string, PersonalColumn]): boolean => {
    const stated = personal[name];
    const wasClear = before.some(([other, { shown }]) => other === name && shown === 'clear');
    return typeof stated === 'object' && stated.shown === 'clear' && !wasClear;
  };
  return {
    ...masks,
    dropped: without({ ...masks.dropped, ...masksAmong(before) }, after),
    listed: without(masks.listed, after.filter(isNewlyClear)),
  };
};
