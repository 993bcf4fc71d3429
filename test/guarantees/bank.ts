import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { JWTPayload } from 'jose';
import { wasSeen } from '../../src/platform/identity/known-callers.ts';
import { type ApiResponse, eventually } from '../services/builders/desk.ts';
import { openMandatesDesk } from '../services/builders/mandates.ts';
import { testAuthority } from '../services/builders/signing-authority.ts';
import { startIssuer } from '../services/servers/issuer.ts';

/** A JSON response, untyped so that tests can read any field. */
export type Reply = ApiResponse<ReturnType<typeof JSON.parse>>;

/**
 * Token variants that all identify the same person, each given as the claims that differ from that person's
 * usual token.
 */
export const guises = (name: string): Record<string, JWTPayload> => ({
  'with the same claims': {},
  'at another client': { azp: 'back-office' },
  'with their id in upper case': { sub: name.toUpperCase(), email: undefined },
  'with another id for the same e-mail address': { sub: `pairwise-${name}`, email: `${name}@BANK.example` },
});

/**
 * Opens an order desk with its own token issuer. Every token has admin rights in all bank departments
 * (areas), unless a test overrides its claims.
 */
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
    /** Returns a new serial number, for names that must be unique across tests. */
    next: (): number => ++serial,
    close: async (): Promise<void> => {
      await Promise.all([desk.close(), issuer.close()]);
      await rm(folder, { recursive: true });
    },
  };
};

export type Bank = Awaited<ReturnType<typeof openBank>>;

/** A change that one person (the author) has requested and a second person has yet to approve. */
export type Request = {
  /** What the API showed the approver. */
  readonly shown: unknown;
  /**
   * Everything that the approval changes. All of it must appear in what the API showed the approver
   * (`shown`).
   */
  readonly changes: object;
  /** Approves the request as it was shown to the approver. */
  readonly approve: (as: string) => Promise<Reply>;
  /**
   * Checks, as a user would, whether the change is in effect. If that depends on the caller, `as` is the
   * caller's token.
   */
  readonly isInEffect: (as?: string) => Promise<boolean>;
  /** Alters the request's content after the approver has seen it. */
  readonly alter: () => Promise<unknown>;
  /**
   * Whether the request took effect with the content that was altered after the approver saw it. Default:
   * `isInEffect`.
   */
  readonly isAlteredInEffect?: () => Promise<boolean>;
  /** The token of a person other than the author who would gain from the approval. */
  readonly beneficiary?: string;
};

/** An action that needs a second person's approval: one case of the table-driven four-eyes test. */
export type Step = {
  readonly name: string;
  /** The id of the OpenAPI operation that gives the approval. */
  readonly operationId: string;
  /**
   * True if a second person approves by sending the same request as the author. The author may then resend it
   * without an error.
   */
  readonly isRepeated?: boolean;
  /**
   * The documented safeguard against approving for one's own benefit. `refused`: a beneficiary cannot
   * approve. `excluded`: the approval succeeds, but the approver gains nothing from it.
   */
  readonly gain?: 'refused' | 'excluded';
  readonly request: (bank: Bank) => Promise<Request>;
};
