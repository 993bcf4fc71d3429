import { readFileSync } from 'node:fs';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { closedDocument } from './closed-schemas.ts';

type Operation = { responses: Record<string, { content?: Record<string, { schema?: object }> }> };
type OpenApi = { paths: Record<string, Record<string, Operation>>; components: object };

const openDocument = () => {
  // `npm run check` verifies that this OpenAPI file equals the document that the API serves.
  const file = new URL('../../surface/current/openapi.json', import.meta.url);
  const { paths, components } = closedDocument<OpenApi>(JSON.parse(readFileSync(file, 'utf8')));
  const routes = Object.entries(paths)
    .map(([path, operations]) => ({
      path,
      operations,
      pattern: new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`),
    }))
    // As in the router, a fixed segment wins over a parameter.
    .sort((a, b) => a.path.split('{').length - b.path.split('{').length);
  const ajv = new Ajv2020({ allErrors: true, strict: false, validateFormats: false, validateSchema: false });
  return { routes, components, ajv, validators: new Map<object, ValidateFunction>() };
};

let document: ReturnType<typeof openDocument> | undefined;

/**
 * Checks a successful JSON response against the OpenAPI document. The server does not validate its responses,
 * so a handler could return a field that typed clients do not know.
 * @throws Error with the violations
 */
export const assertDocumented = (method: string, url: string, status: number, body: unknown): void => {
  if (status >= 300) return;
  document ??= openDocument();
  const { routes, components, ajv, validators } = document;
  const [path = '', verb] = [url.split('?')[0], method.toLowerCase()];
  const route = routes.find(({ pattern, operations }) => verb in operations && pattern.test(path));
  const schema = route?.operations[verb]?.responses[status]?.content?.['application/json']?.schema;
  if (!schema) return;
  const validate = validators.get(schema) ?? ajv.compile({ ...schema, components });
  validators.set(schema, validate);
  if (validate(body)) return;
  const violations = (validate.errors ?? []).map(
    ({ instancePath, message, params }) => `${instancePath} ${message} ${JSON.stringify(params)}`,
  );
  throw new Error(`${method} ${route?.path} does not match its OpenAPI schema: ${violations.join('; ')}`);
};
