/** The subset of JSON Schema that the surface files use. */
export type Schema = {
  $ref?: string;
  type?: string | string[];
  nullable?: boolean;
  const?: unknown;
  enum?: unknown[];
  anyOf?: Schema[];
  oneOf?: Schema[];
  allOf?: Schema[];
  properties?: Record<string, Schema>;
  required?: string[];
  additionalProperties?: Schema | boolean;
  items?: Schema;
  /** The function's parameters, only for `type: 'function'`. */
  parameters?: Schema;
  returns?: Schema;
  [keyword: string]: unknown;
};

/** Who writes the value: a user's program (`input`), Lastro (`output`), or it is not known (`either`). */
export type Direction = 'input' | 'output' | 'either';

const opposite = { input: 'output', output: 'input', either: 'either' } as const;

/** The documents against which `$ref` is resolved. */
export type Documents = { released: unknown; current: unknown };

const lowerBounds = ['minimum', 'exclusiveMinimum', 'minLength', 'minItems', 'minProperties'];
const upperBounds = ['maximum', 'exclusiveMaximum', 'maxLength', 'maxItems', 'maxProperties'];

/** The node that a local reference such as `#/$defs/Order` points to. */
export const resolveRef = (document: unknown, ref: string): Schema =>
  ref
    .split('/')
    .slice(1)
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'))
    .reduce((node, key) => (node?.[key] ?? {}) as Schema, document as Schema);

const jsonTypeOf = (value: unknown): string => (value === null ? 'null' : typeof value);

/** Flattens references, unions and enums into alternatives that each have at most one type and one constant. */
const variantsOf = (schema: Schema, document: unknown): Schema[] => {
  const { $ref, anyOf, oneOf, allOf, nullable, enum: values, ...rest } = schema;
  const flatten = (each: Schema): Schema[] => variantsOf(each, document);
  if (nullable) return [...flatten({ ...schema, nullable: false }), { type: 'null' }];
  if ($ref) return flatten(resolveRef(document, $ref));
  const union = anyOf ?? oneOf;
  if (union) return union.flatMap((each) => flatten({ ...rest, ...each }));
  if (allOf) return allOf.map(flatten).reduce(intersect, [rest]);
  if (values) return values.flatMap((value) => flatten({ const: value }));
  if ('const' in rest)
    return [rest.const === null ? { type: 'null' } : { type: jsonTypeOf(rest.const), const: rest.const }];
  return Array.isArray(rest.type) ? rest.type.map((type) => ({ ...rest, type })) : [rest];
};

const intersect = (left: Schema[], right: Schema[]): Schema[] =>
  left.flatMap((one) =>
    right.map((other) => ({
      ...one,
      ...other,
      properties: { ...one.properties, ...other.properties },
      required: [...(one.required ?? []), ...(other.required ?? [])],
    })),
  );

/** Whether every value of `narrow`'s type is also of `wide`'s. A schema without a type allows everything. */
const typeIncludes = (wide: Schema, narrow: Schema): boolean =>
  wide.type === undefined ||
  wide.type === narrow.type ||
  (wide.type === 'number' && narrow.type === 'integer') ||
  (wide.type === 'integer' && Number.isInteger(narrow.const));

const label = (schema: Schema): string =>
  'const' in schema ? JSON.stringify(schema.const) : String(schema.type ?? 'any value');

type Comparison = Documents & { seen: Map<string, string[]> };

/**
 * Lists what a program written against `released` would lose with `current`.
 *
 * Input must accept everything it accepted. Output must keep every field and value, and must not gain a type such as
 * null. Output enums and unions of objects are open, so they may grow.
 */
export const schemaBreaks = (
  released: Schema,
  current: Schema,
  direction: Direction,
  documents: Documents = { released, current },
): string[] => compare(released, current, direction, { ...documents, seen: new Map() });

const compare = (released: Schema, current: Schema, direction: Direction, context: Comparison): string[] => {
  if (!released.$ref) return compareUnions(released, current, direction, context);
  // Recursive types: a pair that is still being compared counts as compatible.
  const key = `${direction} ${released.$ref} ${current.$ref ?? JSON.stringify(current)}`;
  const known = context.seen.get(key);
  if (known) return known;
  context.seen.set(key, []);
  const breaks = compareUnions(released, current, direction, context);
  context.seen.set(key, breaks);
  return breaks;
};

const compareUnions = (
  released: Schema,
  current: Schema,
  direction: Direction,
  context: Comparison,
): string[] => {
  const before = variantsOf(released, context.released);
  const after = variantsOf(current, context.current);
  if (direction === 'output' && before.some(({ type }) => type === undefined)) return [];
  const lost = before.flatMap((variant) => {
    const candidates = after.filter((each) => canReplace(variant, each, direction));
    // Removing null from an output type breaks no program that consumes the output.
    if (candidates.length === 0)
      return direction === 'output' && variant.type === 'null' ? [] : [`: ${label(variant)} was removed`];
    return candidates
      .map((each) => compareVariants(variant, each, direction, context))
      .reduce((best, each) => (each.length < best.length ? each : best));
  });
  const gained =
    direction === 'output' ? after.filter((each) => !before.some((old) => typeIncludes(old, each))) : [];
  return [...new Set([...lost, ...gained.map(({ type }) => `: can now be ${type ?? 'any value'}`)])];
};

const canReplace = (released: Schema, current: Schema, direction: Direction): boolean => {
  const sameConstant = !('const' in current) || current.const === released.const;
  if (direction !== 'output') return sameConstant && typeIncludes(current, released);
  const sameType = typeIncludes(released, current) || typeIncludes(current, released);
  return sameType && (sameConstant || !('const' in released));
};

const compareVariants = (
  released: Schema,
  current: Schema,
  direction: Direction,
  context: Comparison,
): string[] => {
  if (current.type === undefined) return [];
  const nested = (path: string, before: unknown, after: unknown, way = direction): string[] =>
    typeof before === 'object' && typeof after === 'object'
      ? compare(before as Schema, after as Schema, way, context).map((line) => path + line)
      : [];
  const breaks = [
    ...nested('[]', released.items, current.items),
    ...nested('.*', released.additionalProperties, current.additionalProperties),
    ...nested('(…)', released.parameters, current.parameters, opposite[direction]),
    ...nested('()', released.returns, current.returns),
  ];
  for (const [name, before] of Object.entries(released.properties ?? {})) {
    const after = current.properties?.[name];
    breaks.push(...(after ? nested(`.${name}`, before, after) : [`.${name}: was removed`]));
  }
  if (direction === 'either') return breaks;
  const [was, is] = [released.required ?? [], current.required ?? []];
  if (direction === 'output') {
    const optional = was.filter((name) => current.properties?.[name] && !is.includes(name));
    return [...breaks, ...optional.map((name) => `.${name}: became optional`)];
  }
  const required = is.filter((name) => !was.includes(name));
  return [
    ...breaks,
    ...required.map((name) => `.${name}: became required`),
    ...tighterLimits(released, current),
  ];
};

/** The words of a pattern for a comma-separated list, such as `^(a|b)(,(a|b))+$`. */
const listedWords = (pattern: unknown): string[] | undefined =>
  /^\^\(([\w|]+)\)\(,\(\1\)\)\+\$$/.exec(String(pattern))?.[1].split('|');

const onlyAddsWords = (released: unknown, current: unknown): boolean =>
  listedWords(released)?.every((word) => listedWords(current)?.includes(word)) ?? false;

const tighterLimits = (released: Schema, current: Schema): string[] => {
  if ('const' in released) return [];
  const tighter = [
    ...lowerBounds.filter((key) => Number(current[key]) > Number(released[key] ?? -Infinity)),
    ...upperBounds.filter((key) => Number(current[key]) < Number(released[key] ?? Infinity)),
    // Whether one pattern includes another is decided only for lists of words: any other change is reported.
    ...['pattern', 'format', 'multipleOf'].filter(
      (key) =>
        key in current && current[key] !== released[key] && !onlyAddsWords(released[key], current[key]),
    ),
  ];
  if (current.additionalProperties === false && released.additionalProperties !== false)
    tighter.push('additionalProperties');
  return tighter.map((key) => `: ${key} changed from ${released[key] ?? 'none'} to ${current[key]}`);
};
