import { randomInt } from 'node:crypto';
import { listenError } from '../../src/entry/ports.ts';
import { parseConfig } from '../../src/platform/config.ts';

export type DemoPorts = Record<'LASTRO_PORT' | 'LASTRO_SANDBOX_PORT', string>;

const isTaken = async (port: number): Promise<boolean> =>
  (await listenError('127.0.0.1', port))?.code === 'EADDRINUSE';

/** Picks a port below the ephemeral range, so that no outgoing connection takes it before its server has started. */
const freePort = async (from: number): Promise<number> => {
  for (;;) {
    const port = from + randomInt(5_000);
    if (!(await isTaken(port))) return port;
  }
};

/**
 * Returns the ports that `env` sets, and free ones for the rest. A port that is in use is replaced, with a notice,
 * because the same variables may belong to a running `lastro up`.
 * @throws if a variable is not a port number
 */
export const choosePorts = async (
  env: NodeJS.ProcessEnv,
  notify: (notice: string) => void,
): Promise<DemoPorts> => {
  const choose = async (name: keyof DemoPorts, from: number): Promise<string> => {
    const wanted = env[name] ? parseConfig({ [name]: env[name] })[name] : 0;
    if (wanted && !(await isTaken(wanted))) return String(wanted);

    const port = await freePort(from);
    if (wanted) notify(`${name} is ${wanted}, which is in use. The demo uses port ${port} instead.`);
    return String(port);
  };

  return {
    LASTRO_PORT: await choose('LASTRO_PORT', 20_000),
    LASTRO_SANDBOX_PORT: await choose('LASTRO_SANDBOX_PORT', 25_000),
  };
};
