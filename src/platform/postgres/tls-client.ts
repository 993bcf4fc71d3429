// A pool creates its own clients, and a client can connect only once, so `connectWithTls` cannot retry for it. Instead,
// a trial connection finds out whether the server accepts TLS, and later clients reuse the answer until one fails.

import { callbackify } from 'node:util';
import pg from 'pg';
import { errorOfBoth, isUnreachable, offersNoTls, type Tls, tlsPlan, withRemedy } from './tls.ts';

/** `refusal` is the error of the attempt with TLS, if the choice is to do without. */
type Choice = { readonly ssl: Tls; readonly refusal?: unknown };

const choices = new Map<string, Choice>();

const loginKey = ({ host, port, user, database }: pg.ClientConfig): string =>
  JSON.stringify([host, port, user, database]);

const tryTls = async (options: pg.ClientConfig, ssl: Tls): Promise<Choice> => {
  // A pool makes `password` non-enumerable, so it is copied by name.
  const trial = new pg.Client({ ...options, password: options.password, ssl }).on('error', () => {});
  try {
    await trial.connect();
    return { ssl };
  } catch (refusal) {
    if (isUnreachable(refusal)) throw refusal;
    return { ssl: false, refusal };
  } finally {
    await trial.end().catch(() => {});
  }
};

const chooseTls = async (options: pg.ClientConfig): Promise<Choice> => {
  const { ssl, mayFallBack } = await tlsPlan(options);
  if (!mayFallBack) return { ssl };

  const choice = choices.get(loginKey(options)) ?? (await tryTls(options, ssl));
  // Any other refusal may be temporary, and must not turn TLS off for later connections.
  if (choice.ssl || offersNoTls(choice.refusal)) choices.set(loginKey(options), choice);
  return choice;
};

/** A client that follows `tlsPlan`. */
export class TlsClient extends pg.Client {
  readonly #options: pg.ClientConfig;

  constructor(options: pg.ClientConfig = {}) {
    super(options);
    this.#options = options;

    // A fatal server error can arrive together with the handshake or the previous response, before the client's next
    // user has added a listener. An unhandled `error` event would crash the process.
    this.on('error', () => {});
  }

  override connect(): Promise<this>;
  override connect(callback: (error: Error) => void): void;
  override connect(callback?: (error: Error) => void): Promise<this> | undefined {
    if (!callback) return this.#connect();
    callbackify(() => this.#connect())(callback);
    return undefined;
  }

  async #connect(): Promise<this> {
    const { ssl, refusal } = await chooseTls(this.#options);
    // A pool destroys the socket if connecting takes too long.
    if (this.connection.stream.destroyed) throw new Error('timeout expired');

    if (ssl !== undefined) {
      Object.assign(this, { ssl });
      Object.assign(this.connection, { ssl });
    }

    try {
      await super.connect();
      return this;
    } catch (error) {
      choices.delete(loginKey(this.#options));
      throw refusal ? errorOfBoth(refusal, error) : withRemedy(error);
    }
  }
}

/**
 * Returns pool options that also suit the driver's plain client, which pg-boss uses to listen. That client keeps the TLS
 * settings chosen now, while the pool's clients still choose their own.
 */
export const withChosenTls = async (options: pg.PoolConfig): Promise<pg.PoolConfig> => ({
  ...options,
  ssl: (await chooseTls(options)).ssl,
  Client: class extends TlsClient {
    constructor(given: pg.ClientConfig = {}) {
      super({ ...given, password: given.password, ssl: options.ssl });
    }
  },
});
