// A bank whose powers and people services need adapters, and which has no civil data. The sandbox serves the rest.

import { once } from 'node:events';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const adaptersOf = (
  servesParameters: boolean,
): string => `import { definePartnerAdapter } from 'lastro/partners';

const passOn = (operation, input) =>
  definePartnerAdapter(operation, async (_, http) => (await http.get('/' + operation)).json, {
    examples: [{ input, found: true }],
  });

export default [
  passOn('powers', { company: '12ABC34501DE35', power: 'sign_credit_contract' }),
  passOn('people', { documents: [] }),
  passOn('registry', { company: '12ABC34501DE35', documents: [] }),
  ${servesParameters ? "passOn('parameters', { areaId: 'CRD01' })," : ''}
];
`;

/** `answers` has each operation's response, or a status. Any other path gets 400. `paths` lists what was asked. */
export const startBankServices = async (lacks: string[], { servesParameters = false } = {}) => {
  const answers: Record<string, unknown> = {};
  const paths = new Set<string>();
  const server = createServer(({ url = '' }, response) => {
    paths.add(url);
    const answer = answers[url.slice(1)] ?? 400;
    response.writeHead(typeof answer === 'number' ? answer : 200, { 'content-type': 'application/json' });
    response.end(JSON.stringify(answer));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  const folder = await mkdtempDisposable(join(tmpdir(), 'lastro-bank-'));
  const env = {
    LASTRO_CONNECTIONS: join(folder.path, 'connections.yml'),
    LASTRO_PARTNERS: join(folder.path, 'partners'),
  };
  const connection = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, lacks };
  await writeFile(
    env.LASTRO_CONNECTIONS,
    JSON.stringify({
      partners: {
        powers: connection,
        people: connection,
        registry: connection,
        ...(servesParameters && { parameters: connection }),
      },
    }),
  );
  await mkdir(env.LASTRO_PARTNERS);
  await writeFile(join(env.LASTRO_PARTNERS, 'bank.ts'), adaptersOf(servesParameters));

  return {
    env,
    answers,
    paths,
    [Symbol.asyncDispose]: async () => {
      server.close().closeAllConnections();
      await folder.remove();
    },
  };
};
