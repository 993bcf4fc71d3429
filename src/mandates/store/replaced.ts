import { chainOf, isCharter, startOf } from '../model/instruments.ts';
import { isSameGrant } from '../model/members.ts';
import type { Company, Instrument } from '../model/schema.ts';

/** The versions of a company's record, oldest first, in which an instrument's id means one document. */
type History = {
  versions: readonly Company[];
  /** The id under which an instrument was stored, if the history gives it another. */
  storedIds: ReadonlyMap<string, string>;
};

const listedIn = (company: Company, id: string): Instrument | undefined => chainOf(company, id)[0];

const citedIds = (company: Company): Set<string> =>
  new Set(
    [...(company.people ?? []), ...(company.rules ?? [])].flatMap(({ instrument }) =>
      chainOf(company, instrument).map(({ id }) => id),
    ),
  );

/** What an instrument says that it replaces. A mention that was removed together with its target still counts. */
const statedReplacements = (
  { versions }: History,
  id: string,
): { replaces: string[]; replacesRules: string[] } => {
  const last = versions.findLast((version) => listedIn(version, id)) as Company;
  const stated = (
    field: 'replaces' | 'replacesRules',
    targets: readonly { id?: string | undefined }[] = [],
  ) => {
    const removed = versions
      .flatMap((version) => listedIn(version, id)?.[field] ?? [])
      .filter((target) => !targets.some((entry) => entry.id === target));
    return [...new Set([...removed, ...(listedIn(last, id)?.[field] ?? [])])];
  };

  return {
    replaces: stated('replaces', last.instruments),
    replacesRules: stated('replacesRules', last.rules),
  };
};

/**
 * Whether `newer` was stored in place of `older`, which version `lastCited` was the last to use: it is the next
 * contrato social or estatuto, or a paper of the same kind with the same id or one of the same holders.
 */
const takesPlaceOf = (
  { versions, storedIds }: History,
  newer: Instrument,
  older: Instrument,
  lastCited: number,
): boolean => {
  if ((startOf(newer) ?? '') <= (startOf(older) ?? '')) return false;

  const firstListed = versions.findIndex((version) => listedIn(version, newer.id));
  if (isCharter(newer) && isCharter(older)) return firstListed > lastCited;
  if (newer.kind !== older.kind || firstListed !== lastCited + 1) return false;

  const storedId = ({ id }: Instrument): string => storedIds.get(id) ?? id;
  const holders = (version: number, { id }: Instrument) =>
    versions[version]?.people?.filter(({ instrument }) => instrument === id) ?? [];
  return (
    storedId(newer) === storedId(older) ||
    holders(lastCited, older).some((old) =>
      holders(firstListed, newer).some((entry) => isSameGrant(old, entry)),
    )
  );
};

/**
 * Returns the instruments of a whole history with what each replaces, stated or by default. One that was entered and
 * then removed, without being replaced itself, was a mistake and replaces nothing.
 */
export const withReplacements = (instruments: readonly Instrument[], history: History): Instrument[] => {
  const { versions } = history;
  const cited = versions.map(citedIds);
  const retired = instruments
    .map((older) => ({ older, lastCited: cited.findLastIndex((ids) => ids.has(older.id)) }))
    .filter(({ lastCited }) => lastCited >= 0 && lastCited < versions.length - 1);

  const standing = new Set(
    [versions[0], versions.at(-1)].flatMap((version) => version?.instruments ?? []).map(({ id }) => id),
  );
  const replacing = new Map<string, Pick<Instrument, 'replaces' | 'replacesRules'>>();
  for (const id of standing) {
    const newer = instruments.find((instrument) => instrument.id === id);
    if (!newer) continue;

    const stated = statedReplacements(history, id);
    const implied = retired
      .filter(({ older, lastCited }) => takesPlaceOf(history, newer, older, lastCited))
      .map(({ older }) => older.id);
    const replaces = [...new Set([...stated.replaces, ...implied])];
    replacing.set(id, {
      ...(replaces.length > 0 && { replaces }),
      ...(stated.replacesRules.length > 0 && { replacesRules: stated.replacesRules }),
    });

    // The loop also visits what is added here.
    for (const replaced of replaces) standing.add(replaced);
  }

  return instruments.map(({ replaces, replacesRules, ...instrument }) => ({
    ...instrument,
    ...replacing.get(instrument.id),
  }));
};

/** Whether one instrument replaces another, directly or through those between them. */
export const succeeds = (
  company: Pick<Company, 'instruments'>,
  newer: string | undefined,
  older: string | undefined,
): boolean => {
  const replaced = new Set(chainOf(company, newer)[0]?.replaces);
  for (const id of replaced) for (const next of chainOf(company, id)[0]?.replaces ?? []) replaced.add(next);
  return older !== undefined && replaced.has(older);
};
