import { PassThrough } from 'node:stream';
import { expect, it } from 'vitest';
import { parseConfig } from '../platform/config.ts';
import { up } from './up.ts';

it.each([
  [{ DATABASE_URL: 'postgres://db.example/lastro' }, 'OIDC_ISSUER is not set'],
  [{ OBJECT_STORE: 's3://lake/desk' }, 'OIDC_ISSUER is not set'],
  [{ PARTNERS_URL: 'https://partners.example' }, 'OIDC_ISSUER is not set'],
])(
  'does not start the sandbox, whose secrets are public, if a real system is configured: %o',
  async (env, words) => {
    const { signal } = new AbortController();
    await expect(up({ config: parseConfig(env), stderr: new PassThrough(), signal })).rejects.toThrow(words);
  },
);
