import { mintToken } from '../../../sandbox/token.ts';
import { register } from '../../../src/mandates/cli.ts';
import type { OrderView } from '../../../src/orders/view/view.ts';
import { openPool } from '../../../src/platform/postgres/pool.ts';
import { type CommandRun, runCommand } from './command-line.ts';
import { type Desk, isDecided, isWaiting, openDesk } from './desk.ts';

/** The smallest content that counts as a PDF, different for each text. */
export const pdfOf = (text: string): Buffer => Buffer.from(`%PDF-1.4\n% ${text}\n%%EOF\n`);

/** A rule that names guarantees and real estate, so that general powers raise no doubt about them. */
export const ofGraveActs = {
  power: ['sign_guarantee', 'sell_real_estate', 'encumber_real_estate'],
  forbid: true,
};

export type MandatesDesk = Desk & {
  /** Runs `lastro mandates …`. */
  readonly mandates: (args: string[], stdin?: string) => Promise<CommandRun>;
  readonly apply: (file: object | string, ...flags: string[]) => Promise<CommandRun>;
  /** Returns an access token for the bank department (area) JUR01. */
  readonly own: (scope?: string) => Promise<string>;
  /** Sends a POST request whose raw body is the file's content. */
  readonly upload: <Body>(
    path: string,
    as: string,
    content: Buffer | string,
  ) => Promise<{ status: number; body: Body }>;
  /**
   * Places an order for a company as the bank department JUR01, and waits until it is decided or needs a
   * review.
   */
  readonly orderFor: (cnpj: string, change?: object) => Promise<OrderView>;
};

/**
 * Opens an order desk with one stored bank department (area), JUR01. Unless `env` says otherwise, it has no
 * partner system.
 */
export const openMandatesDesk = async (
  env: Record<string, string | undefined> = {},
): Promise<MandatesDesk> => {
  const settings = Object.entries({ PARTNERS_URL: '', ...env }).filter(([, value]) => value !== undefined);
  const desk = await openDesk({ env: Object.fromEntries(settings) as Record<string, string> });
  const mandates: MandatesDesk['mandates'] = async (args, stdin = '') => {
    // Each command has its own pool, as a real one does, and the smallest that the settings allow. On a shared pool,
    // concurrent commands would each hold one connection and wait for a second.
    const pool = openPool({ url: desk.databaseUrl, max: 2 });
    const options = { pool, env: { LASTRO_HOME: desk.home }, stdin };

    return runCommand(register, ['mandates', ...args], options).finally(() => pool.end());
  };
  const apply: MandatesDesk['apply'] = (file, ...flags) =>
    mandates(['apply', '-', ...flags], typeof file === 'string' ? file : JSON.stringify(file, null, 1));
  const tokens = new Map<string, Promise<string>>();
  const own = (scope = 'orders:read orders:write'): Promise<string> => {
    const token =
      tokens.get(scope) ??
      mintToken({ issuer: desk.sandbox.issuer, area: 'JUR01', isStored: true, scope }).then(
        ({ token }) => token,
      );
    tokens.set(scope, token);
    return token;
  };
  await apply({ areas: [{ id: 'JUR01', name: 'Jurídico', notify: 'SMTP_URL' in env }] });
  const orderFor: MandatesDesk['orderFor'] = async (cnpj, change = {}) => {
    const options = { as: await own() };
    const request = {
      areaId: 'JUR01',
      platform: 'bankline',
      signatureMethod: 'digital',
      power: 'sign_credit_contract',
      amountCents: 10_000_000,
      requester: { type: 'company', document: cnpj },
      ...change,
    };
    const { orderKey } = await desk.place(request, options);
    return desk.until(orderKey, (order) => isDecided(order) || isWaiting(order), options);
  };
  const upload = async <Body>(path: string, as: string, content: Buffer | string) => {
    const headers = { authorization: `Bearer ${as}`, 'content-type': 'application/octet-stream' };
    const response = await fetch(`${desk.url}${path}`, {
      method: 'POST',
      headers,
      body: new Uint8Array(Buffer.from(content)),
    });
    return { status: response.status, body: (await response.json()) as Body };
  };
  return { ...desk, upload, mandates, apply, own, orderFor };
};

/** Returns a party's signer combinations as sorted names. */
export const combinationsOf = ({ parties }: Pick<OrderView, 'parties'>, index = 0): string[] => {
  const { people = [], decision, acts, combinations } = parties[index] ?? {};
  const nameOf = (id: string) => people.find((person) => person.id === id)?.name;
  const sets = acts ? combinations : decision?.coalitions.minimal;
  return (sets ?? []).map((set) => set.map(nameOf).sort().join(' + ')).sort();
};
