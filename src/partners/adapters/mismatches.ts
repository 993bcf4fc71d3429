/** Compares the results of the adapters' examples with each other. Each is valid by itself. */
import { nearest } from '../../shared/edit-distance.ts';
import type { Operation } from './adapter.ts';
import type { Value } from './outputs.ts';

export type ExampleResult = { readonly operation: Operation; readonly value: unknown };

const valuesOf = <Name extends Operation>(
  results: readonly ExampleResult[],
  name: Name,
): NonNullable<Value<Name>>[] =>
  results.flatMap(({ operation, value }) =>
    operation === name && value ? [value as NonNullable<Value<Name>>] : [],
  );

const suggestion = (word: string, known: readonly string[]): string => {
  const meant = nearest(word, known);
  return meant ? `; did you mean ${meant}?` : '';
};

const unlistedKeys = (results: readonly ExampleResult[]): string[] => {
  const [domains] = valuesOf(results, 'domains');
  if (!domains) {
    return [];
  }

  return valuesOf(results, 'parameters').flatMap((area) => {
    const used = {
      platforms: area.platforms,
      signatureMethods: area.signatureMethods,
      powers: [
        ...area.powers.map(({ power }) => power),
        ...(area.guarantorPower ? [area.guarantorPower] : []),
      ],
    };

    return (['platforms', 'signatureMethods', 'powers'] as const).flatMap((kind) => {
      const listed = domains[kind].map(({ key }) => key);
      return used[kind]
        .filter((key) => !listed.includes(key))
        .map(
          (key) =>
            `parameters: area ${area.areaId} has ${key}, which is not among the ${kind} of domains${suggestion(key, listed)}`,
        );
    });
  });
};

/** One list of names may serve companies with different groups, so a spare name counts only beside a group without one. */
const spareGroupNames = (results: readonly ExampleResult[]): string[] => {
  const companies = valuesOf(results, 'powers');
  const groups = companies.flatMap((company) => company.groups.map(({ id }) => id));
  const named = companies.flatMap(({ groupNames = {} }) => Object.keys(groupNames));
  const unnamed = groups.filter((id) => !named.includes(id));

  return named
    .filter((id) => unnamed.length > 0 && !groups.includes(id))
    .map((id) => `powers: groupNames has ${id}, which is no group of any example${suggestion(id, unnamed)}`);
};

export const mismatchesOf = (results: readonly ExampleResult[]): string[] => [
  ...unlistedKeys(results),
  ...spareGroupNames(results),
];
