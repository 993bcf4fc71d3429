import { stat } from 'node:fs/promises';
import { basename, matchesGlob } from 'node:path';
import { titleKey } from '../../platform/columns/names.ts';
import { FileError } from '../../platform/io/file-error.ts';

export type MemberChoice = {
  readonly member?: string;
  /** True if `member` was given for an earlier archive, whose names may have had another date. */
  readonly isRemembered?: boolean;
};

const listed = (names: readonly string[]): string =>
  `${names.slice(0, 30).join(', ')}${names.length > 30 ? ', …' : ''}`;

/** Splits a path such as `fii.zip/geral.csv` into the archive and its member. Other paths have no member. */
export const splitMemberPath = async (source: string): Promise<[path: string, choice: MemberChoice]> => {
  const [, archive, member] = /^(.+?\.zip)\/(.+)$/i.exec(source) ?? [];
  if (!archive || (await stat(archive).catch(() => undefined))?.isDirectory()) return [source, {}];
  return [archive, { member, isRemembered: false }];
};

/** Returns the chosen members of an archive. @throws FileError if there are none */
export const chooseMembers = (
  archive: string,
  names: readonly string[],
  { member, isRemembered }: MemberChoice,
): readonly string[] => {
  if (member === undefined) return names;

  const undated = (name: string): string => name.replace(/\d{2,}/g, '0');
  const tests = [
    (name: string) => name === member,
    (name: string) => matchesGlob(name, member) || matchesGlob(basename(name), member),
    (name: string) => name.toLowerCase().includes(member.toLowerCase()),
    (name: string) => isRemembered && undated(name).includes(undated(member)),
  ];
  const test = tests.find((one) => names.some(one));
  if (test) return names.filter(test);
  throw new FileError(
    'unreadable',
    { name: archive },
    `no member "${member}"; the names for --member are: ${listed(names)}`,
  );
};

type Member = {
  readonly file: {
    readonly name: string;
    readonly archive?: string;
    readonly format?: { readonly isSparse?: boolean };
  };
  readonly columns: readonly { readonly title: string }[];
};

/** @throws FileError if two members of one archive each have columns that the other lacks */
export const requireOneTable = (inputs: readonly Member[], stackingOption: string): void => {
  const dense = inputs.filter(({ file }) => !file.format?.isSparse);

  for (const [archive, members] of Map.groupBy(dense, ({ file }) => file.archive)) {
    if (archive === undefined) continue;

    const titles = members.map(({ columns }) => new Set(columns.map(({ title }) => titleKey(title))));
    const widest = titles.reduce((most, one) => (one.size > most.size ? one : most));
    if (titles.every((one) => [...one].every((title) => widest.has(title)))) continue;

    const names = listed(members.map(({ file }) => file.name.slice(archive.length + 1)));
    throw new FileError(
      'ambiguous',
      { name: archive },
      `the archive has different tables: ${names}. Choose one with --member NAME, or stack them with ${stackingOption}`,
    );
  }
};
