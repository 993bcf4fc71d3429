import { hash } from 'node:crypto';
import { readdir, readFile } from 'node:fs/promises';
import { extname, join, posix, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { codeOf } from '../../shared/errors.ts';
import { Problem } from './problem.ts';
import type { Routes } from './routes.ts';

/** Settings that the portal needs before sign-in. They are public and must contain no secrets. */
export type PortalSettings = {
  /** URL of the OpenID Connect issuer where users sign in. */
  readonly issuer: string;
  /** The id of the portal's OAuth client, which is a public client without a secret. */
  readonly clientId: string;
  /** Space-separated scopes to request. The issuer grants those that the user has. */
  readonly scope: string;
  /** Age from which orders are archived: `6mo`, `1y`, `90d`. */
  readonly archiveOlderThan: string;
  /** The name under which the bank's customers see the portal. */
  readonly bankName?: string | undefined;
  /** Set on a trial installation, whose portal says how to add sample data. */
  readonly isSandbox?: true;
};

type PortalFile = { readonly body: Buffer; readonly type: string; readonly etag: string };

const types: Record<string, string> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.svg': 'image/svg+xml',
  '.woff2': 'font/woff2',
};

const builtFolder = fileURLToPath(new URL('../../../portal/dist', import.meta.url));

/**
 * Reads all files of a folder into a map keyed by `/`-separated path. Only these files are ever served, which
 * rules out path traversal. A missing folder gives an empty map.
 */
const readFiles = async (folder: string): Promise<Map<string, PortalFile>> => {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true }).catch((error: unknown) => {
    if (codeOf(error) === 'ENOENT') return [];
    throw error;
  });
  const files = entries.filter((entry) => entry.isFile());
  return new Map(
    await Promise.all(
      files.map(async ({ parentPath, name }): Promise<[string, PortalFile]> => {
        const file = join(parentPath, name);
        const body = await readFile(file);
        const etag = `"${hash('sha256', body, 'base64url').slice(0, 27)}"`;
        const path = file.slice(folder.length + 1).replaceAll(sep, posix.sep);
        return [path, { body, type: types[extname(name)] ?? 'application/octet-stream', etag }];
      }),
    ),
  );
};

/**
 * Builds the portal's Content Security Policy: only its own scripts and styles, and connections to its own
 * origin and `connect`. It forbids inline scripts, framing, and turning strings into scripts.
 */
export const portalPolicy = (connect: readonly string[]): string =>
  [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "img-src 'self'",
    "font-src 'self'",
    ["connect-src 'self'", ...connect].join(' '),
    "base-uri 'none'",
    "form-action 'none'",
    "frame-ancestors 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; ');

const gzipped = promisify(gzip);

/**
 * Serves the portal's build and `settings.json` under `/portal/`. Other page paths get the index, for
 * client-side routing. `connect` lists origins besides the issuer's that pages may call.
 */
export const portalRoutes = async (
  settings: PortalSettings,
  { folder = builtFolder, connect = [] }: { folder?: string; connect?: readonly string[] } = {},
): Promise<Routes> => {
  const files = await readFiles(folder);
  const zipped = new Map<string, Promise<Buffer>>();
  const policy = portalPolicy([new URL(settings.issuer).origin, ...connect]);
  const hasSandboxIssuer = settings.isSandbox && new URL(settings.issuer).hostname === '127.0.0.1';

  const send = async (request: FastifyRequest, reply: FastifyReply, path: string, file: PortalFile) => {
    void reply.headers({
      'content-type': file.type,
      // Asset names change with their content, so they are immutable. The index is revalidated on every
      // request.
      'cache-control': path.startsWith('assets/') ? 'public, max-age=31536000, immutable' : 'no-cache',
      etag: file.etag,
      vary: 'accept-encoding',
      'content-security-policy': policy,
      'permissions-policy': 'camera=(), geolocation=(), microphone=(), payment=(), usb=()',
    });
    if (request.headers['if-none-match'] === file.etag) return reply.code(304).send();
    if (!/\bgzip\b/.test(request.headers['accept-encoding'] ?? '')) return reply.send(file.body);
    const small = zipped.get(path) ?? gzipped(file.body);
    zipped.set(path, small);
    return reply.header('content-encoding', 'gzip').send(await small);
  };

  return (app) => {
    const options = { config: { access: 'public' }, schema: { hide: true } } as const;
    app.get('/', options, async (_request, reply) => reply.redirect('/portal/', 302));
    app.get('/portal', options, async (_request, reply) => reply.redirect('/portal/', 302));
    app.get('/portal/settings.json', options, async (_request, reply) =>
      reply.header('cache-control', 'max-age=60').send(settings),
    );
    app.get('/portal/*', options, async (request, reply) => {
      const { '*': path } = request.params as { '*': string };
      const { secret } = request.query as { secret?: unknown };
      // The sandbox checks the secret of a portal link, and sends the browser back without it.
      if (hasSandboxIssuer && typeof secret === 'string') {
        const to = `${request.protocol}://${request.host}/portal/${path}`;
        return reply.redirect(`${settings.issuer}/enter?${new URLSearchParams({ secret, to })}`, 302);
      }

      const file = files.get(path);
      if (file) return send(request, reply, path, file);
      const index = files.get('index.html');
      if (!index)
        throw new Problem(
          'unavailable',
          'The portal is not built. Run `npm ci` or `npm run build --workspace portal`, then restart.',
        );
      // A missing file, such as an asset of another version, gets 404. Page paths have no dot in their last
      // segment.
      if (path.startsWith('assets/') || path.slice(path.lastIndexOf('/') + 1).includes('.'))
        throw new Problem('not-found', 'No such file.');
      return send(request, reply, 'index.html', index);
    });
  };
};
