import type { Config } from '../platform/config.ts';
import { findHome } from '../platform/home-dir.ts';
import { hasOwnPartners } from '../platform/real-systems.ts';
import type { Addresses } from './up.ts';

/**
 * Fetches an example order request: that of the first sandbox test case whose expected verdict is `quorum`.
 * Returns undefined if the sandbox does not answer in time, as on a busy machine: Lastro runs without the example.
 */
export const sampleRequest = async (sandbox: string, config: Config): Promise<unknown> => {
  // Only the sandbox's partners know the example's area and company.
  if (hasOwnPartners(config)) return undefined;

  const cases = (await fetch(`${sandbox}/sandbox/cases`, { signal: AbortSignal.timeout(5_000) })
    .then((answer) => answer.json())
    .catch(() => [])) as { request: unknown; expect: { verdict?: string } }[];
  return cases.find(({ expect }) => expect.verdict === 'quorum')?.request;
};

/** Quotes a text for POSIX shells. */
const quoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`;

/** Returns shell commands that get a token, create an order and fetch its decision. */
const tryIt = ({ api, sandbox, home }: Addresses, request: unknown): string => {
  const port = new URL(sandbox ?? '').port;
  const ownHome = home === findHome({}) ? '' : `LASTRO_HOME=${quoted(home)} `;
  const env = `${ownHome}${port === '8081' ? '' : `LASTRO_SANDBOX_PORT=${port} `}`;
  return `Create an order and see its decision (paste into a shell, in this folder):

TOKEN=$(${env}npx lastro token --area CRD01 --scope "orders:write orders:read")
ORDER=$(curl -s ${api}/v1/orders -H "Authorization: Bearer $TOKEN" -H 'Content-Type: application/json' \\
  -d ${quoted(JSON.stringify(request))} \\
  | sed 's/.*"orderKey":"\\([^"]*\\)".*/\\1/')
sleep 1; curl -s ${api}/v1/orders/$ORDER -H "Authorization: Bearer $TOKEN"
`;
};

/** Returns the message that `lastro up` prints when it is ready. */
export const readyText = (addresses: Addresses, seconds: number, request: unknown): string => {
  const { api, portal, docs, sandbox, issuer, home } = addresses;
  const rows = [
    ['portal', portal],
    ['API', `${api} (${docs})`],
    ['sandbox', sandbox ?? 'off'],
    ['issuer', issuer ?? 'none: no token is accepted until OIDC_ISSUER is set'],
    ['data', home],
  ].map(([name, value]) => `  ${name?.padEnd(8)} ${value}`);
  return `Lastro is ready after ${seconds.toFixed(1)} s. Ctrl-C stops it.

${rows.join('\n')}
${sandbox && request ? `\n${tryIt(addresses, request)}` : ''}`;
};
