import { readFileSync } from 'node:fs';
import { Ajv2020, type ValidateFunction } from 'ajv/dist/2020.js';
import { closedDocument } from './closed-schemas.ts';

type Operation = { responses: Record<string, { content?: Record<string, { schema?: object }> }> };
type OpenApi = { paths: Record<string, Record<string, Operation>>; components: object };

const openDocument = (text: string) => {
  const { paths, components } = closedDocument<OpenApi>(JSON.parse(text));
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

type Document = ReturnType<typeof openDocument>;
type Response = { method: string; url: string; status: number; body: unknown };

const mismatchOf = (
  { routes, components, ajv, validators }: Document,
  { method, url, status, body }: Response,
): string | undefined => {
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
  return `${method} ${route?.path} does not match its OpenAPI schema: ${violations.join('; ')}`;
};

let document: Document | undefined;

/**
 * Checks a successful JSON response against the OpenAPI document. The server does not validate its responses,
 * so a handler could return a field that typed clients do not know.
 * @throws Error with the violations
 */
export const assertDocumented = async (api: string, response: Response): Promise<void> => {
  if (response.status >= 300) return;

  document ??= openDocument(
    readFileSync(new URL('../../../surface/current/openapi.json', import.meta.url), 'utf8'),
  );
  if (!mismatchOf(document, response)) return;

  // The file is cheaper than the document that the API serves, but lags until `npm run surface`. `npm run check`
  // verifies that they are equal.
  document = openDocument(await (await fetch(`${api}/openapi.json`)).text());
  const mismatch = mismatchOf(document, response);
  if (mismatch) throw new Error(mismatch);
};
