// @module-tag slow
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it, vi } from 'vitest';
import { opensslMissing } from '../../../test/services/builders/certificates.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { type Desk, eventually, isWaiting, openDesk } from '../../../test/services/builders/desk.ts';
import { exampleOrder, startExamplePartner } from '../../../test/services/servers/example-partner.ts';
import { register } from '../cli.ts';

const opened = new AsyncDisposableStack();
let partner: Awaited<ReturnType<typeof startExamplePartner>>;
let desk: Desk;
beforeEach(({ skip }) => skip(opensslMissing !== undefined, opensslMissing));
beforeAll(async () => {
  if (opensslMissing) return;
  const folder = await mkdtemp(join(tmpdir(), 'lastro-partner-'));
  opened.defer(() => rm(folder, { recursive: true }));
  partner = opened.use(
    await startExamplePartner(join(import.meta.dirname, '../../../examples/partner'), folder, 2),
  );
  vi.stubEnv('POWERS_CLIENT_SECRET', partner.env.POWERS_CLIENT_SECRET);
  opened.defer(() => void vi.unstubAllEnvs());
  desk = await openDesk({ env: partner.env });
  opened.defer(desk.close);
});
afterAll(() => opened.disposeAsync());

it('orders are still decided after access tokens expire, and every page of a paginated response is stored as evidence', async () => {
  let orderKey = '';
  await eventually('a third token', async () => {
    const order = await desk.decide(exampleOrder);
    expect(order.status).toBe('completed');
    orderKey = order.orderKey;
    return partner.tokens() >= 3 || undefined;
  });
  const { rows } = await desk.db.query(
    "SELECT e::text AS row FROM evidencias e WHERE envelope_id = $1 AND parceiro = 'powers'",
    [orderKey],
  );
  expect(rows[0].row).toContain('officers?cursor=2');
});

it('an order fails if the partner does not know the company, and waits for a review if a rule depends on an unknown fact', async () => {
  const requester = { type: 'company', document: '11222333000181' };
  expect(await desk.decide({ ...exampleOrder, requester })).toMatchObject({
    failureReason: 'no_representatives',
  });
  const { orderKey } = await desk.place({ ...exampleOrder, amountCents: 50_000_001 });
  expect((await desk.until(orderKey, isWaiting)).waiting).toMatchObject({ reason: 'needs_review' });
});

it('the example adapter passes `lastro partner check`', async () => {
  const { stdout } = await runCommand(register, ['partner', 'check'], { pool: desk.db, env: partner.env });
  expect(stdout).toBe('ok    powers, example 1 (3 requests)\nok    powers, example 2 (1 request)\n');
});
