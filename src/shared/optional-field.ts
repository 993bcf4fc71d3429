import type { z } from 'zod';

// These use `overwrite` and a cast, because zod omits the examples and defaults of a schema that has a
// `transform` from the OpenAPI document.

/** An optional request field. `null` counts as absent, since many serializers write it for an unset field. */
export const optional = <Schema extends z.ZodType>(schema: Schema) =>
  schema.nullish().overwrite((value) => value ?? undefined) as z.ZodType as z.ZodOptional<Schema>;

/** A request field that takes `fallback` if it is absent or `null`. */
export const withDefault = <Schema extends z.ZodType>(schema: Schema, fallback: z.output<Schema>) =>
  (schema as z.ZodType)
    .nullable()
    .default(fallback)
    .overwrite((value) => value ?? structuredClone(fallback)) as z.ZodType as z.ZodDefault<Schema>;

/** An optional list. An empty one counts as absent, since many serializers write it for an unset field. */
export const optionalList = <Schema extends z.ZodType<unknown[]>>(schema: Schema): z.ZodOptional<Schema> =>
  optional(schema).overwrite((list) => (list?.length ? list : undefined));
