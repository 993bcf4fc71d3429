import { z } from 'zod';
import {
  configuredPolicies,
  findOwnValues,
  governedLake,
  isAboutOtherPerson,
  type LinkGraph,
  linkGraph,
  type OwnValue,
  readLinkGraph,
  requireSoundLinks,
  resolveCodes,
  withLakeDeps,
} from '../lake/lake.ts';
import { isNameField, mayBeNameField } from '../platform/privacy/search.ts';
import type { Search } from './contract.ts';
import type { Subject } from './lookup.ts';

const isNameOrAddress = ({ column, value }: OwnValue): boolean =>
  isNameField(column) || (z.email().safeParse(value).success && !isAboutOtherPerson(column));

/**
 * Adds the codes, names and e-mail addresses from the person's lake rows to `subject`. Ambiguous values, such as a
 * surname or a town, go into `possibleAliases`. Call it before erasing from the lake.
 */
export const withLakeAliases = async (
  { config, db: pool, lake }: Pick<Search, 'config' | 'db' | 'lake'>,
  subject: Subject,
): Promise<Subject> => {
  const { codes, values } = await withLakeDeps({ config, pool, lake }, async (deps) => {
    const graph = await readLinkGraph(deps);
    const codes = await resolveCodes(deps, graph, subject.cpf);
    return { codes, values: await findOwnValues(deps, graph, { cpf: subject.cpf, codes }) };
  });
  const textsOf = (some: readonly OwnValue[]): string[] => [...new Set(some.map(({ value }) => value))];

  const shared = textsOf(values.filter(({ isShared }) => isShared));
  const certain = textsOf(values.filter(isNameOrAddress)).filter((text) => !shared.includes(text));
  const aliases = [...new Set([...subject.aliases, ...certain])];
  const ownNames = textsOf(
    values.filter(({ column }) => mayBeNameField(column) && !isAboutOtherPerson(column)),
  );

  return {
    ...subject,
    codes,
    aliases,
    ownNames,
    namesAndEmails: [...new Set([...aliases, ...ownNames, ...textsOf(values.filter(isNameOrAddress))])],
    possibleAliases: textsOf(values).filter((text) => !aliases.includes(text)),
  };
};

/**
 * Returns the declared links that tie lake rows to a person through another table, such as by customer number.
 * @throws ExpectedError if a link is broken, because a search would then miss some of the person's rows
 */
export const requireLinks = async ({
  config,
  db,
  lake,
}: Pick<Search, 'config' | 'db' | 'lake'>): Promise<LinkGraph> => {
  const policies = await configuredPolicies(config, db);
  const { governed, unreadable } = await governedLake(lake, policies);
  const graph = linkGraph(policies, governed);

  requireSoundLinks(
    graph,
    unreadable.map(({ name }) => name),
  );
  return graph;
};
