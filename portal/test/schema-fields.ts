import { z } from 'zod';

type Schema = z.core.JSONSchema.BaseSchema;

const pathsIn = (schema: Schema, path: string): string[] => {
  const { properties = {}, items, additionalProperties: values, anyOf = [], enum: words = [] } = schema;
  return [
    ...words.map((word) => `${path}=${word}`),
    ...Object.entries(properties).flatMap(([name, member]) => [
      `${path}/${name}`,
      ...pathsIn(member as Schema, `${path}/${name}`),
    ]),
    ...[items, ...anyOf].flatMap((inner) =>
      typeof inner === 'object' ? pathsIn(inner as Schema, path) : [],
    ),
    ...(typeof values === 'object' ? pathsIn(values, `${path}/*`) : []),
  ];
};

/**
 * Every member of a schema at any depth, such as `/people/limits/upTo`, and every value of its enumerations,
 * such as `/people/limits/per=month`. A key of a map is `*`.
 */
export const fieldPaths = (schema: z.ZodType): string[] => [
  ...new Set(pathsIn(z.toJSONSchema(schema, { io: 'input' }), '')),
];

const holds = (value: unknown, [name, ...rest]: readonly string[], word: string | undefined): boolean => {
  if (Array.isArray(value) && (name !== undefined || word !== undefined))
    return value.some((item) => holds(item, name === undefined ? [] : [name, ...rest], word));
  if (name === undefined) return word === undefined ? value !== undefined : value === word;
  if (typeof value !== 'object' || value === null) return false;
  return Object.entries(value).some(
    ([key, member]) => [key, '*'].includes(name) && holds(member, rest, word),
  );
};

/** Returns the field paths of a schema that none of the records uses. */
export const missingPaths = (schema: z.ZodType, records: readonly unknown[]): string[] =>
  fieldPaths(schema).filter((path) => {
    const [members = '', word] = path.split('=');
    return !holds(records, members.split('/').slice(1), word);
  });
