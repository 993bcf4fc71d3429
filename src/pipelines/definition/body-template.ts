import type { Secret } from './declaration.ts';
import type { RequestBody } from './http-requests.ts';
import { isSecret } from './secrets.ts';
import { fillTemplate, hasPlaceholder, insideJsonString, type TemplateValues } from './url-template.ts';

/** Returns the text that stands for a secret. */
export type Reveal = (secret: Secret) => string;

/** What bronze records in place of a secret's value. */
export const secretName: Reveal = ({ secret }) => `(${secret})`;

/** A string that consists of just one of these placeholders, such as `'{page}'`, is sent as a JSON number. */
const numericPlaceholder = /^\{(page|offset|limit|[\w.]+:(epoch|epoch_ms|number))\}$/;

const textJson = (template: string, values: TemplateValues): string | undefined => {
  if (values.cursor === undefined && hasPlaceholder({ path: template }, 'cursor')) return undefined;

  const text = fillTemplate(template, values, (value) => value);
  const isNumber = numericPlaceholder.test(template) && /^-?(0|[1-9]\d*)(\.\d+)?$/.test(text);
  return isNumber ? text : JSON.stringify(text);
};

/**
 * Fills a template and returns it as JSON. Until there is a cursor, strings that use `{cursor}` are omitted
 * (undefined), as is any array or object that this leaves empty.
 */
const valueJson = (template: unknown, values: TemplateValues, reveal: Reveal): string | undefined => {
  if (isSecret(template)) return JSON.stringify(reveal(template));
  if (typeof template === 'string') return textJson(template, values);
  if (typeof template !== 'object' || template === null) return JSON.stringify(template);

  const isList = Array.isArray(template);
  const members = Object.entries(template);
  const filled = members.flatMap(([name, member]) => {
    const json = valueJson(member, values, reveal);
    if (json === undefined) return [];
    return isList ? json : `${JSON.stringify(name)}:${json}`;
  });

  if (filled.length === 0 && members.length > 0) return undefined;
  return isList ? `[${filled.join()}]` : `{${filled.join()}}`;
};

/** Returns the text of a request's body, with its placeholders filled. */
export const fillBody = (body: RequestBody, values: TemplateValues, reveal: Reveal = secretName): string =>
  typeof body === 'string'
    ? fillTemplate(body, values, insideJsonString)
    : (valueJson(body, values, reveal) ?? '{}');
