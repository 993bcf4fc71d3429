import { z } from 'zod';
import { findOwnValues, type OwnValue, withLakeDeps } from '../lake/lake.ts';
import { isAboutOtherPerson } from './access/lake-record.ts';
import type { Search } from './contract.ts';
import type { Subject } from './lookup.ts';

const isNameOrAddress = ({ column, value }: OwnValue): boolean =>
  ['name', 'nome'].includes(column.toLowerCase()) ||
  (z.email().safeParse(value).success && !isAboutOtherPerson(column));

/**
 * Adds the name and e-mail addresses that only the person's lake rows have. Their other values, such as a surname or a
 * town, may mean somebody else in a text, so they are only `possibleAliases`. Call it before erasing from the lake.
 */
export const withLakeAliases = async (
  { config, db: pool, lake }: Pick<Search, 'config' | 'db' | 'lake'>,
  subject: Subject,
): Promise<Subject> => {
  const values = await withLakeDeps({ config, pool, lake }, (deps) => findOwnValues(deps, subject.cpf));
  const textsOf = (some: readonly OwnValue[]): string[] => [...new Set(some.map(({ value }) => value))];

  const shared = textsOf(values.filter(({ isShared }) => isShared));
  const certain = textsOf(values.filter(isNameOrAddress)).filter((text) => !shared.includes(text));
  const aliases = [...new Set([...subject.aliases, ...certain])];
  return { ...subject, aliases, possibleAliases: textsOf(values).filter((text) => !aliases.includes(text)) };
};
