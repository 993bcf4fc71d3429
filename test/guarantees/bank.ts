import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JWTPayload } from 'jose';
import { wasSeen } from '../../src/platform/identity/known-callers.ts';
import { type ApiResponse, eventually } from '../services/desk.ts';
import { startIssuer } from '../services/issuer.ts';
import { openMandatesDesk } from '../services/mandates.ts';
import { testAuthority } from '../services/signing-authority.ts';

/** A JSON response, whose fields the steps read freely. */
export type Reply = ApiResponse<ReturnType<typeof JSON.parse>>;

/** The ways in which one person can appear: the claims that differ from those of their usual token. */
export const guises = (name: string): Record<string, JWTPayload> => ({
  'with the same claims': {},
  'at another client': { azp: 'back-office' },
  'with their id in upper case': { sub: name.toUpperCase(), email: undefined },
  'with another id for the same e-mail address': { sub: `pairwise-${name}`, email: `${name}@BANK.example` },
});

/** One desk with an issuer of its own. Everybody is an administrator of all areas, unless their claims say otherwise. */
export const openBank = async () => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-four-eyes-'));
  const [issuer, authority] = [await startIssuer(), testAuthority()];
  const desk = await openMandatesDesk({
    OIDC_ISSUER: issuer.url,
    OIDC_FILTERS_SCOPES: 'true',
    SIGNATURE_TRUST: await authority.writeTrust(folder),
  });
  const rights = { aud: 'lastro', scope: 'admin', areas: ['*'] };
  const person = (name: string, claims: JWTPayload = {}): Promise<string> =>
    issuer.token({
      ...rights,
      azp: 'portal',
      sub: name,
      email: `${name}@bank.example`,
      auth_time: 1,
      ...claims,
    });
  const call = (method: string, path: string, as: string, body?: object): Promise<Reply> =>
    desk.call(method, path, { as, body });
  /** Returns the body of a request that must succeed. */
  const succeed = async (...request: Parameters<typeof call>): Promise<Reply['body']> => {
    const { status, text, body } = await call(...request);
    if (status >= 300) throw new Error(`expected ${request[0]} ${request[1]} to succeed, found ${text}`);
    return body;
  };
  const [author, approver] = [await person('ana'), await person('bia')];
  // The API stores the names of new callers once a second.
  for (const as of [author, await person('bia', { sub: 'pairwise-bia' }), approver])
    await succeed('GET', '/v1/mandates/areas', as);
  await eventually(
    'the callers to be stored',
    async () => (await wasSeen(desk.db, '*', ['bia'])) || undefined,
  );
  let serial = 0;
  return {
    desk,
    authority,
    person,
    author,
    approver,
    system: await issuer.token({ ...rights, azp: 'robot', sub: 'robot' }),
    call,
    get: (path: string, as: string) => succeed('GET', path, as),
    post: (path: string, as: string, body?: object) => succeed('POST', path, as, body),
    /** A number that no other step has used. */
    next: (): number => ++serial,
    close: async (): Promise<void> => {
      await Promise.all([desk.close(), issuer.close()]);
      await rm(folder, { recursive: true });
    },
  };
};

export type Bank = Awaited<ReturnType<typeof openBank>>;

/** What the author has asked for, and a second person has yet to approve. */
export type Request = {
  /** What the API showed the approver. */
  readonly shown: unknown;
  /** Everything that the approval changes, as a subset of `shown`. */
  readonly changes: object;
  /** Approves what was shown. */
  readonly approve: (as: string) => Promise<Reply>;
  /** Observes the result as a user would. If the result serves a caller, `as` is that caller. */
  readonly isInEffect: (as?: string) => Promise<boolean>;
  /** Changes the content after it was shown. */
  readonly alter: () => Promise<unknown>;
  /** Whether the altered content is in effect. Default: `isInEffect`. */
  readonly isAlteredInEffect?: () => Promise<boolean>;
  /** The token of a person other than the author who would gain from the approval. */
  readonly beneficiary?: string;
};

/** A row of the table. */
export type Step = {
  readonly name: string;
  /** The operation of the OpenAPI description that approves. */
  readonly operationId: string;
  /** The approval is the request itself, made by another person. The author may therefore repeat it. */
  readonly isRepeated?: boolean;
  /** How the manual keeps a person from gaining: they may not approve, or the result does not serve them. */
  readonly gain?: 'refused' | 'excluded';
  readonly request: (bank: Bank) => Promise<Request>;
};
