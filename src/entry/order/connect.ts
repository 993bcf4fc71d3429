import { ApiError, type Client, createClient } from '../../client/client.ts';
import type { CliContext } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { findUp } from '../installation/running.ts';
import { loadSandboxCommands } from '../sandbox-commands.ts';

export type ConnectOptions = { url?: string; token?: string; language: string };

/** A client of the API. `isSandbox` says that its token came from the local sandbox. */
export type Connection = { api: Client; isSandbox: boolean };

type SandboxTokens = {
  mintToken: (input: {
    issuer: string;
    home: string;
    area: string;
    scope: string;
    system: boolean;
  }) => Promise<{ token: string }>;
};

const sandboxToken = async (sandbox: string, home: string): Promise<string> => {
  const { mintToken } = await loadSandboxCommands<SandboxTokens>(
    new URL('../../../sandbox/token.ts', import.meta.url),
  );
  const issuer = `${sandbox}/oidc`;
  const scope = 'orders:read orders:write ops:read';
  return (await mintToken({ issuer, home, area: '*', scope, system: true })).token;
};

const fetchIn =
  (language: string, interrupt: AbortSignal): typeof fetch =>
  async (url, init) => {
    const headers = new Headers(init?.headers);
    headers.set('accept-language', language);
    const signal = AbortSignal.any([interrupt, init?.signal ?? interrupt]);

    try {
      return await fetch(url, { ...init, headers, signal });
    } catch (error) {
      const reason = messageOf((error instanceof Error && error.cause) || error);
      const changesNothing = init?.method === 'GET' || String(url).includes('/orders/simulate');
      const advice = changesNothing ? '' : '. Check `lastro order list` before you repeat the command';
      throw new ExpectedError(`no response from ${new URL(String(url)).origin}: ${reason}${advice}`, 1);
    }
  };

const connect = async ({ env, config, signal }: CliContext, options: ConnectOptions): Promise<Connection> => {
  const up = await findUp(config().LASTRO_HOME);
  const baseUrl = options.url || env['LASTRO_URL'] || up?.api;
  if (!baseUrl)
    throw new ExpectedError(
      'Lastro is not running here: start it with `lastro up`, or pass --url and --token',
      1,
    );
  if (!/^https?:\/\/[^@]+$/.test(baseUrl) || !URL.canParse(baseUrl))
    throw new ExpectedError('--url: expected an address such as https://desk.example');

  // A sandbox token goes only to the API that was started with that sandbox.
  const given = (options.token || env['LASTRO_TOKEN'])?.trim().replace(/^Bearer /, '');
  const sandbox = up?.api === baseUrl.replace(/\/$/, '') && up.sandbox;
  const token = given || (sandbox && (await sandboxToken(sandbox, config().LASTRO_HOME)));
  if (!token || !/^[!-~]+$/.test(token))
    throw new ExpectedError(`${baseUrl} needs an access token: set LASTRO_TOKEN, or pass --token`);

  return {
    api: createClient({ baseUrl, token: () => token, fetch: fetchIn(options.language, signal) }),
    isSandbox: !given,
  };
};

/** Runs `work` against the API, and reports the API's refusals as command errors. */
export const withApi = async (
  context: CliContext,
  options: ConnectOptions,
  work: (connection: Connection) => Promise<void>,
): Promise<void> => {
  try {
    await work(await connect(context, options));
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    throw new ExpectedError(error.message, error.status === 400 || error.status === 422 ? 2 : 1);
  }
};
