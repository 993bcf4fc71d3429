/** How the personal data that was found in a table, and that nothing declares, enters its policy. */
import { kindBesideCpfs, shownAs } from '../../shared/personal-columns.ts';
import type { PersonalColumn, TableProperties } from '../iceberg/governance.ts';
import { type FoundColumn, rememberedMasks } from '../iceberg/remembered-masks.ts';
import type { Schema } from '../iceberg/schema/schema.ts';
import { type Lineage, parseOrigin } from '../lineage/lineage.ts';

/** A mask that applies in readers' queries, but closes no SQL model and keeps no credit model from the column. */
export type ReaderMask = Pick<FoundColumn, 'kind'> & { readonly isInherited?: true };

/** The part of a table's policy that says what is masked. */
type Masking = {
  readonly personal: ReadonlyMap<string, PersonalColumn>;
  readonly readerMasks?: ReadonlyMap<string, ReaderMask>;
  readonly reasons: readonly string[];
};

/** The reader masks of the columns that are not personal anyway. */
export const readerMasksOf = ({ readerMasks, personal }: Masking): [string, ReaderMask][] =>
  [...(readerMasks ?? [])].filter(([column]) => !personal.has(column));

export const withReaderMasks = <Policy extends Masking>(
  policy: Policy,
  added: readonly (readonly [string, ReaderMask])[],
): Policy =>
  added.length === 0
    ? policy
    : { ...policy, readerMasks: new Map([...(policy.readerMasks ?? []), ...added]) };

/**
 * Masks the found columns about which the policy says nothing. A column that was stored in clear before, and a text from
 * which SQL models extract other values, are masked only for readers.
 * @param model for a SQL model: its declassified columns. Its names and contacts follow its sources, unless it has CPFs that they lack
 */
export const withFoundMasks = <Policy extends Masking>(
  policy: Policy,
  properties: TableProperties,
  model?: { readonly cleared: readonly string[] },
): Policy => {
  const open = Object.entries(rememberedMasks(properties).found).filter(
    ([column]) =>
      !policy.personal.has(column) && !policy.readerMasks?.has(column) && !model?.cleared.includes(column),
  );
  const followsSources = model !== undefined && !open.some(([, { kind }]) => kind === 'cpf');
  const found = open.filter(([, { kind }]) => kind === 'text' || !followsSources);
  if (found.length === 0) return policy;

  const isForReaders = ([, { kind, isEarlier }]: [string, FoundColumn]): boolean =>
    kind === 'text' || isEarlier === true;
  const masks = found
    .filter((each) => !isForReaders(each))
    .map(([column, { kind }]) => [column, { shown: shownAs(column, kind) }] as const);

  return {
    ...withReaderMasks(policy, found.filter(isForReaders)),
    personal: new Map([...policy.personal, ...masks]),
    reasons: [
      ...policy.reasons,
      ...masks.map(([column, { shown }]) => `${column} ${shown}: personal data was found in it`),
    ],
  };
};

/**
 * A SQL model's copy of a column keeps its reader mask. So does any text that is computed from a name or a contact,
 * and a name or a contact that is computed from a CPF.
 */
export const inheritReaderMasks = <Policy extends Masking>(
  policy: Policy,
  { columns }: Lineage,
  sources: ReadonlyMap<string, { readonly policy: Masking }>,
  { fields }: Schema,
): Policy => {
  const masksOf = (origins: readonly string[]): ReaderMask[] =>
    origins.map(parseOrigin).flatMap(({ table, column }) => {
      const source = sources.get(table)?.policy;
      return source && !source.personal.has(column) ? (source.readerMasks?.get(column) ?? []) : [];
    });

  const inherited = columns.flatMap(({ name, copies, uses }) => {
    const used = masksOf(uses).map(({ kind }) => kind);
    const type = fields.find((field) => field.name.toLowerCase() === name.toLowerCase())?.type;
    const holdsText = type === 'string' || typeof type === 'object';

    const byValue = holdsText ? used.find((kind) => kind === 'name' || kind === 'contact') : undefined;
    const byName = used.some((kind) => kind !== 'text') ? kindBesideCpfs({ name, isText: true }) : undefined;
    const kind = masksOf(copies)[0]?.kind ?? byName ?? byValue;
    return kind ? [[name.toLowerCase(), { kind, isInherited: true }] as const] : [];
  });
  return withReaderMasks(policy, inherited);
};
