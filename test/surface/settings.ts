import { z } from 'zod';
import { compareEntries, importFrom, type SurfacePart, sortedRecord } from './part.ts';
import { type Schema, schemaBreaks } from './schema-breaks.ts';

/** `text` describes the variable as it is written, `value` the result of parsing it. */
type Setting = { text: Schema; value: Schema; required?: true; default?: unknown };

const describe = (schema: z.ZodType, io: 'input' | 'output'): Schema => {
  const { $schema: _, default: __, ...rest } = z.toJSONSchema(schema, { io, unrepresentable: 'any' });
  return rest as Schema;
};

const settingOf = (schema: z.ZodType): Setting => {
  const unset = schema.safeParse(undefined);
  return {
    text: describe(schema, 'input'),
    value: describe(schema, 'output'),
    ...(unset.success ? { default: unset.data } : { required: true }),
  };
};

const settingBreaks = (released: Setting, current: Setting): string[] => {
  const [before, after] = [JSON.stringify(released.default), JSON.stringify(current.default)];
  // A setting's parsed value is internal, so it is compared only for numbers, whose allowed range is public.
  const isNumber = /^(integer|number)$/.test(String(released.value.type));
  return [
    ...schemaBreaks(released.text, current.text, 'input'),
    ...(isNumber ? schemaBreaks(released.value, current.value, 'input') : []),
    ...(before !== undefined && before !== after ? [`: default changed from ${before} to ${after}`] : []),
  ];
};

/** Every environment variable with its accepted values and its default. */
export const settings: SurfacePart<Record<string, Setting>> = {
  file: 'settings.json',
  async read(root) {
    const config = await importFrom<{ settings: Record<string, { schema: z.ZodType }> }>(
      root,
      'src/platform/config.ts',
    );
    return sortedRecord(
      Object.entries(config.settings).map(([name, { schema }]) => [name, settingOf(schema)]),
    );
  },
  breaks: (released, current) => [
    ...new Set(compareEntries(released, current, settingBreaks)),
    ...Object.keys(current)
      .filter((name) => current[name]?.required && !released[name]?.required)
      .map((name) => `${name}: became required`),
  ],
};
