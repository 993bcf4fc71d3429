/** The keywords of JSON Schema that are read here. */
export type JsonSchema = {
  $ref?: string;
  type?: unknown;
  enum?: unknown[];
  oneOf?: JsonSchema[];
  anyOf?: JsonSchema[];
  items?: JsonSchema | boolean;
  prefixItems?: JsonSchema[];
  properties?: Record<string, JsonSchema>;
  additionalProperties?: JsonSchema | boolean;
  propertyNames?: JsonSchema;
  required?: string[];
  [keyword: string]: unknown;
};

/**
 * The description of the catch-all alternative that is added to enums and unions, so that clients accept
 * values from later releases.
 */
export const addedLater = 'Added by a later release.';

const childrenOf = (schema: JsonSchema): JsonSchema[] =>
  [
    ...Object.values(schema.properties ?? {}),
    ...[schema.oneOf, schema.anyOf, schema.prefixItems].flatMap((list) => list ?? []),
    schema.items,
    schema.additionalProperties,
    schema.propertyNames,
  ].filter((child) => typeof child === 'object');

const resolved = (schema: JsonSchema, components: Record<string, JsonSchema>): JsonSchema =>
  components[schema.$ref?.split('/').at(-1) ?? ''] ?? schema;

/** The schemas that can be reached from `roots`, each once, with references followed. */
const reachableFrom = (roots: JsonSchema[], components: Record<string, JsonSchema>): Set<JsonSchema> => {
  const found = new Set(roots.map((root) => resolved(root, components)));
  for (const schema of found) for (const child of childrenOf(schema)) found.add(resolved(child, components));
  return found;
};

/** Finds the property whose string value distinguishes the variants of a union. */
const discriminatorOf = (variants: readonly JsonSchema[]): string | undefined =>
  variants[0]?.required?.find((name) => {
    const values = variants.flatMap(({ properties }) => properties?.[name]?.enum ?? [null]);
    return values.every((value) => typeof value === 'string') && new Set(values).size === values.length;
  });

/**
 * Changes the schemas of responses in place, so that they allow what a later release may add: fields, values
 * of enums and variants of unions. A union's discriminator keeps its fixed values, or a generated client
 * would read a new variant as a known one.
 */
export const openSchemas = (roots: JsonSchema[], components: Record<string, JsonSchema>): void => {
  const schemas = reachableFrom(roots, components);
  const discriminators = new Set<JsonSchema | undefined>();
  for (const schema of schemas) {
    if (schema.additionalProperties === false) delete schema.additionalProperties;
    const union = schema.oneOf ?? schema.anyOf;
    if (!union) continue;
    const variants = union.map((each) => resolved(each, components)).filter(({ type }) => type !== 'null');
    const name = variants.length > 1 ? discriminatorOf(variants) : undefined;
    // Variants that allow extra fields can overlap, which `oneOf` forbids.
    delete schema.oneOf;
    schema.anyOf = union;
    if (name === undefined) continue;
    for (const { properties } of variants) discriminators.add(properties?.[name]);
    const properties = { [name]: { type: 'string' } };
    union.push({ description: addedLater, type: 'object', required: [name], properties });
  }
  for (const schema of schemas) {
    if (schema.type !== 'string' || !schema.enum || discriminators.has(schema)) continue;
    schema.anyOf = [
      { type: 'string', enum: schema.enum },
      { description: addedLater, type: 'string' },
    ];
    delete schema.type;
    delete schema.enum;
  }
};
