import { z } from 'zod';
import { count, flag, type Topic, url } from '../setting-schemas.ts';

/**
 * Rewrites a libpq URL with several hosts, which is not a valid URL. The hosts after the first move to the
 * query parameter `fallback_hosts`, which `connectionOptions` reads.
 */
const withOneHost = (text: string): string => {
  const [, start, first, others, rest = ''] =
    /^(postgres(?:ql)?:\/\/(?:[^/?]*@)?)([^/?,@]+),([^/?@]+)([/?].*)?$/.exec(text) ?? [];
  if (
    others === undefined ||
    !others.split(',').every((host) => host !== '' && URL.canParse(`postgres://${host}`))
  )
    return text;
  return `${start}${first}${rest}${rest.includes('?') ? '&' : '?'}fallback_hosts=${encodeURIComponent(others)}`;
};

/** Whether a host is this machine: a socket's folder, or a loopback address. */
const isLocal = (host: string): boolean => /^(|(\/|%2f).*|localhost|127(\.\d+){3}|\[?::1\]?)$/i.test(host);

/** Requires a verified certificate from a server on another machine, unless the URL or `PGSSLMODE` chooses otherwise. */
const withVerifiedTls = (text: string): string => {
  const { hostname, searchParams: query } = new URL(text);
  const fallbacks = query.get('fallback_hosts')?.split(',') ?? [];
  const hosts = [
    query.get('host') ?? (hostname || process.env['PGHOST'] || ''),
    ...fallbacks.map((host) => host.replace(/:\d+$/, '')),
  ];

  const isChosen = query.has('sslmode') || query.has('ssl') || Boolean(process.env['PGSSLMODE']);
  return isChosen || hosts.every(isLocal)
    ? text
    : `${text}${text.includes('?') ? '&' : '?'}sslmode=verify-full`;
};

export const databaseTopic = {
  title: 'Database',
  settings: {
    DATABASE_URL: {
      about:
        'PostgreSQL 16 or later, to use instead of the embedded server. Of several comma-separated hosts, the one that accepts writes is used. A server on another machine must have a trusted certificate, unless `sslmode` says otherwise. `?sslrootcert=FILE` names its certificate authorities; `passwordfrom=` names a source from which the password is read for each connection. See `docs/reference/connections.md`.',
      schema: z
        .string()
        .transform(withOneHost)
        .pipe(url('postgres', 'postgresql'))
        .transform(withVerifiedTls)
        .optional(),
      secret: true,
    },
    DATABASE_POOL: {
      about:
        'Max connections per process, including those of the job system and the health check. A worker needs at least 7, and an API 6. `lastro up` runs both and counts as two processes. A run that a worker starts is a process of its own.',
      schema: count(2, 200).default(10),
    },
    MIGRATE_AT_START: {
      about:
        'Whether a process upgrades the database schema when it starts. If `false`, it only checks the schema, and you run `lastro schema upgrade`, which can use a separate role.',
      schema: flag.default(true),
    },
    LASTRO_POSTGRES_BIN: {
      about:
        'Folder with the PostgreSQL programs for the embedded database or for a drill of your own server, such as `/usr/lib/postgresql/18/bin`. Default: the programs that npm installs; a drill first looks for an installed PostgreSQL of the same version.',
      schema: z.string().optional(),
    },
  },
} as const satisfies Topic;
