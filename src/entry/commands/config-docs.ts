import { dirname } from 'node:path';
import { z } from 'zod';
import { settings, topics } from '../../platform/config.ts';
import type { Setting, Topic } from '../../platform/setting-schemas.ts';

const list: [string, Setting][] = Object.entries(settings);

const cell = (text: string): string => text.replaceAll('|', '\\|');

/** Describes the values that a setting's schema accepts. */
export const acceptedValues = (schema: z.ZodType): string => {
  const describe = (io: 'input' | 'output') => z.toJSONSchema(schema, { io, unrepresentable: 'any' });
  const { type, minimum, maximum } = describe('output');
  if (type === 'integer') {
    const upTo = maximum === undefined || maximum >= Number.MAX_SAFE_INTEGER ? 'or more' : `to ${maximum}`;
    return `integer, ${minimum ?? 0} ${upTo}`;
  }
  const choices = describe('input').enum?.filter((choice) => choice !== '');
  if (choices) return choices.map((choice) => `\`${choice}\``).join(', ');
  const refusal = schema.safeParse('?').error?.issues[0]?.message ?? '';
  return /^expected (.*?)(?:, found .*)?$/.exec(refusal)?.[1] ?? 'text';
};

const defaultOf = (schema: z.ZodType): string => {
  const { success, data } = schema.safeParse(undefined);
  return success && data !== undefined ? `\`${String(data)}\`` : '–';
};

const section = (topic: Topic): string => {
  const rows = Object.entries(topic.settings).map(([name, { about, schema, secret }]) => {
    const values = acceptedValues(schema) + (secret ? ' (secret)' : '');
    return `| \`${name}\` | ${cell(about)} | ${cell(values)} | ${cell(defaultOf(schema))} |\n`;
  });
  return `## ${topic.title}\n\n| Variable | Description | Values | Default |\n|---|---|---|---|\n${rows.join('')}`;
};

/** The text of `docs/reference/configuration.md`, generated from the settings. */
export const configurationDocs = (): string => `# Settings

Lastro is configured with environment variables. A process reads them once at start, and exits with a message that
names each invalid one. An empty variable counts as unset. \`npx lastro config\` shows the effective values with
secrets hidden, and \`npx lastro doctor\` tests them.

\`HTTPS_PROXY\`, \`HTTP_PROXY\` and \`NO_PROXY\` select an outbound proxy, as in other programs.

This page is generated: \`npx lastro config docs > docs/reference/configuration.md\`.

${topics.map(section).join('\n')}`;

/** The content of the settings reference as data. `default` is null if a setting has none. */
export const settingsReference = () =>
  topics.flatMap((topic) =>
    Object.entries(topic.settings).map(([name, { about, schema, secret }]) => {
      const { data } = schema.safeParse(undefined);
      return {
        name,
        topic: topic.title,
        description: about,
        values: acceptedValues(schema),
        default: data === undefined ? null : String(data),
        secret: secret === true,
      };
    }),
  );

/**
 * Hides a URL's password, which may contain `@`. If there is no password, hides the user name, which is then
 * an access key.
 */
const withoutPassword = (text: string): string => text.replace(/(:\/\/(?:[^:/]*:)?)[^/]*@/, '$1***@');

export type EffectiveSetting = {
  name: string;
  value: string | null;
  source: 'environment' | 'folder' | 'default' | 'unset';
};

const sourceOf = (name: string, env: NodeJS.ProcessEnv): EffectiveSetting['source'] => {
  const { [name]: value, LASTRO_CONFIG_ROOT: root } = env;
  if (!value) return 'default';
  return root && dirname(value) === root ? 'folder' : 'environment';
};

/**
 * Lists the effective settings for display, with secrets hidden. `config` is the parsed environment; `env` is
 * the raw one, which shows whether a value is a default.
 */
export const effectiveSettings = (
  config: Readonly<Record<string, unknown>>,
  env: NodeJS.ProcessEnv,
): EffectiveSetting[] =>
  list.map(([name, { secret }]) => {
    const value = config[name];
    if (value === undefined) return { name, value: null, source: 'unset' };
    return {
      name,
      value: secret ? '(hidden)' : withoutPassword(String(value)),
      source: sourceOf(name, env),
    };
  });
