import type { AnySchemaObject, KeywordDefinition, ValidateFunction } from 'ajv';

export type SchemaWithReferences = {
  readonly schema: AnySchemaObject;
  /** The schemas of other files, each under the address by which a `$ref` names it. */
  readonly references?: Readonly<Record<string, AnySchemaObject>>;
};

/**
 * Binary floating point makes 0.07 no multiple of 0.01. The error of the division grows with the amount, so a large amount is
 * compared with the nearest multiple, rounded to the 15 digits that a double always holds.
 */
const multipleOf: KeywordDefinition = {
  keyword: 'multipleOf',
  type: 'number',
  schemaType: 'number',
  errors: false,
  error: { message: ({ schema }) => `must be multiple of ${schema}` },
  validate: (step: number, value: number) => {
    const steps = Math.round(value / step);
    return Math.abs(steps - value / step) <= 1e-4 || Number((steps * step).toPrecision(15)) === value;
  },
};

const isMissingReference = (error: unknown): error is Error & { missingSchema: string } =>
  error instanceof Error && 'missingSchema' in error;

/**
 * Compiles a schema as draft 2020-12, or as draft 7 if it says so. If that fails, it tries what Confluent's registry
 * assumes: draft 7, and patterns that are not in Unicode mode. Ajv is imported here, because it would slow the start
 * of every reader thread.
 * @throws Error of the first attempt, unless a later one lacks only a referenced schema
 */
export const compileSchema = async ({
  schema,
  references = {},
}: SchemaWithReferences): Promise<ValidateFunction> => {
  const [{ Ajv }, { Ajv2020 }, { fullFormats }] = await Promise.all([
    import('ajv'),
    import('ajv/dist/2020.js'),
    import('ajv-formats/dist/formats.js'),
  ]);
  const { $schema = '', ...rules } = schema;
  const errors: unknown[] = [];

  for (const Validator of /draft-0\d/.test($schema) ? [Ajv] : [Ajv2020, Ajv]) {
    for (const unicodeRegExp of [true, false]) {
      try {
        const ajv = new Validator({ strict: false, logger: false, formats: fullFormats, unicodeRegExp });
        ajv.removeKeyword('multipleOf').addKeyword(multipleOf);
        for (const [address, { $schema: _draft, ...referenced }] of Object.entries(references)) {
          ajv.addSchema(referenced, address);
        }
        return ajv.compile(rules);
      } catch (error) {
        errors.push(error);
      }
    }
  }
  throw errors.find(isMissingReference) ?? errors[0];
};

/**
 * Returns the address of a schema that is still needed to compile this one, or undefined if it compiles.
 * @throws Error if it is invalid
 */
export const missingReference = async (schema: SchemaWithReferences): Promise<string | undefined> => {
  try {
    await compileSchema(schema);
    return undefined;
  } catch (error) {
    const address = isMissingReference(error) ? error.missingSchema : '';
    const isKnown = address === '' || address === schema.schema.$id || address in (schema.references ?? {});
    if (isKnown) {
      throw error;
    }
    return address;
  }
};
