import { expect, it, onTestFinished } from 'vitest';
import { openDesk } from '../../../test/services/builders/desk.ts';
import { parseConfig } from '../config.ts';
import { transaction } from '../postgres/pool.ts';
import { recordAreaWebhooks } from './area-webhooks.ts';
import { openCommandOutbox } from './command-outbox.ts';
import { postMessage } from './outbox.ts';

it("a command without the connections file plans a delivery to the webhook that the worker has for the message's area", async () => {
  const credit = { url: 'http://127.0.0.1:1/hook', areas: ['CRD01'], signingSecrets: [{ env: 'SECRET' }] };
  const desk = await openDesk({ env: { LASTRO_CONNECTIONS: JSON.stringify({ webhooks: { credit } }) } });
  onTestFinished(desk.close);

  const targetsOf = async (id: string): Promise<unknown[]> => {
    const outbox = await openCommandOutbox({ postgres: async () => desk.db, config: () => parseConfig({}) });
    const message = {
      id,
      type: 'test',
      orderKey: id,
      areaId: 'CRD01',
      body: '{}',
      at: new Date(),
      callbackUrl: null,
    };
    await transaction(desk.db, (tx) => postMessage(outbox, tx, message)).finally(outbox.close);
    return (await desk.db.query('SELECT destino FROM entregas_area WHERE mensagem_id = $1', [id])).rows;
  };

  expect(await targetsOf('msg_1')).toEqual([{ destino: credit.url }]);
  await recordAreaWebhooks(desk.db, {});
  expect(await targetsOf('msg_2')).toEqual([]);
});
