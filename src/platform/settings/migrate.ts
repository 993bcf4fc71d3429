import { z } from 'zod';
import { type Topic, url } from '../setting-schemas.ts';

/**
 * The error message explains percent-encoding, since SQL Server passwords often contain URL delimiters such
 * as `#`, `/` and `?`.
 */
const sourceUrl = z.string().refine((text) => URL.parse(text)?.protocol === 'sqlserver:', {
  message: 'expected a URL with sqlserver:// and a percent-encoded login (# as %23, / as %2F, ? as %3F)',
});

export const migrateTopic = {
  title: 'SQL Server migration and consórcio',
  settings: {
    MIGRATE_SOURCE: {
      about:
        'SQL Server that `lastro migrate` reads: `sqlserver://user:password@host:1433/database`. The connection is encrypted unless `?encrypt=false`; `&ca=FILE` names its certificate authority, `&domain=` a Windows domain, `&instanceName=` a named instance; `&applicationIntent=ReadOnly` asks for a readable replica.',
      schema: sourceUrl.optional(),
      secret: true,
    },
    MIGRATE_TARGET: {
      about: "PostgreSQL that `lastro migrate` writes to. Default: Lastro's own database.",
      schema: url('postgres', 'postgresql').optional(),
      secret: true,
    },
    CONSORCIO_URL: {
      about:
        "Database from which consórcio simulations and quotas are read: `postgres://` (schema `consorcio`), or `sqlserver://` before it is migrated. Default: Lastro's own database.",
      schema: url('postgres', 'postgresql', 'sqlserver').optional(),
      secret: true,
    },
  },
} as const satisfies Topic;
