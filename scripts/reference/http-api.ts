import { openApiDocument } from '../../portal/openapi/document.ts';
import { problemTypes } from '../../src/platform/http/problem.ts';
import { code, page, table } from './markdown.ts';

type Operation = { summary?: string; tags?: string[]; 'x-access': string };

export const httpApiPage = async (): Promise<string> => {
  const { paths = {} } = await openApiDocument();
  const operations = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods as Record<string, Operation>).map(([method, operation]) => ({
      route: `${method.toUpperCase()} ${path}`,
      ...operation,
    })),
  );
  return page(
    'HTTP API',
    'Routes and the scopes that they require. Request and response schemas are in [openapi.json](../../surface/current/openapi.json); a running API serves it at `/openapi.json` and shows it at `/docs`. Start with the [order API guide](../desk/orders.md).',
    [...Map.groupBy(operations, ({ tags }) => tags?.[0] ?? 'other')].flatMap(([tag, group]) => [
      `## ${tag.replace(/^./, (first) => first.toUpperCase())}`,
      table(
        ['Route', 'Summary', 'Access'],
        group.map((each) => [code(each.route), each.summary ?? '', code(each['x-access'])]),
      ),
    ]),
  );
};

export const errorsPage = (): string =>
  page(
    'Error types',
    'Errors are `application/problem+json` (RFC 9457). Branch on the last segment of `type`, which is stable; `title` and `detail` may be reworded. `violations` lists invalid fields by JSON Pointer, each with an English `message`. A mistake that a person can make in a form also has a stable `code`, such as `too_long`, and its values in `params`, such as `{"max":64}`; `src/shared/wording/violations` lists them. An invalid query has those two fields itself if Lastro, and not the engine, found the mistake. Later versions may add types, so fall back on the status.',
    [
      table(
        ['Status', 'Type', 'Meaning'],
        Object.entries(problemTypes)
          .sort(([, one], [, other]) => one.status - other.status)
          .map(([type, { status, title }]) => [String(status), code(type), title]),
      ),
    ],
  );
