import { join } from 'node:path';
import { expect, it } from 'vitest';
import { eventually } from '../services/builders/desk.ts';
import { freePort } from '../services/runner/free-port.ts';
import { exampleOrder, startExamplePartner } from '../services/servers/example-partner.ts';
import { installed, launcher, run, start } from './install.ts';

it('the installed package keeps reading signing rules from the partner service of examples/partner after its access tokens expire', async () => {
  const project = await installed();
  const folder = join(project, 'partner');
  await using partner = await startExamplePartner(
    join(project, 'node_modules/lastro/examples/partner'),
    folder,
    3,
  );
  const env = {
    ...partner.env,
    LASTRO_PORT: String(await freePort()),
    LASTRO_SANDBOX_PORT: String(await freePort()),
  };
  const lastro = launcher(project);
  expect(await run(folder, [lastro, 'partner', 'check'], env)).toContain('ok    powers, example 2');

  const desk = await start(folder, [lastro, 'up', '--sandbox'], env);
  try {
    const token = (await run(folder, [lastro, 'token'], env)).trim();
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    const call = async (path, init = {}) => (await fetch(`${desk.api}${path}`, { headers, ...init })).json();
    const before = partner.tokens();
    await eventually('two token renewals', async () => {
      const { orderKey } = await call('/v1/orders', { method: 'POST', body: JSON.stringify(exampleOrder) });
      const order = await eventually('a decision', async () => {
        const found = await call(`/v1/orders/${orderKey}`);
        return found.status === 'completed' || found.status === 'failed' || found.waiting ? found : undefined;
      });
      expect(order.status).toBe('completed');
      return partner.tokens() >= before + 3 || undefined;
    });
  } finally {
    await desk.stop();
  }
});
