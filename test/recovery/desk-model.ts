import { expect } from 'vitest';
import { parseConfig } from '../../src/platform/config.ts';
import { installationSecret, newSecrets } from '../../src/platform/security/installation-secrets.ts';
import type { Draw } from './model.ts';
import { applyMandates, areaClient, companies, mandatesOf, yearlyLimitCents } from './stored-desk.ts';
import type { World } from './world.ts';

/**
 * The expected state of the order desk after the bank's actions, kept independently of what the database
 * retains after a restore.
 */
export type DeskModel = {
  suspended: boolean;
  readonly open: string[];
  readonly ended: Map<string, 'signed' | 'withdrawn'>;
  usedCents: number;
  readonly leaked: string[];
  /** The start and end of each test step, by the database's clock. */
  readonly history: { readonly from: Date; readonly to: Date }[];
};

export const newDeskModel = (): DeskModel => ({
  suspended: false,
  open: [],
  ended: new Map(),
  usedCents: 0,
  leaked: [],
  history: [],
});

type Step = (world: World, model: DeskModel, draw: Draw) => Promise<unknown>;

const { aurora, limited, other } = companies;
const useCents = 40_000;

const place: Step = async ({ api }, model) =>
  model.open.push((await (await areaClient(api())).order(other)).orderKey);

const end =
  (state: 'signed' | 'withdrawn'): Step =>
  async (world, model, draw) => {
    if (model.open.length === 0) await place(world, model, draw);
    const [key = ''] = model.open.splice(draw(model.open.length), 1);
    const area = await areaClient(world.api());
    // A restore may have lost the order, or its decision.
    if ((await area.read(key)).status === 404) return;
    await expect.poll(async () => (await area.read(key)).body.signingState).toBe('awaiting_signatures');
    const { body } = await (state === 'signed' ? area.sign(key, other) : area.withdraw(key));
    expect(body.signingState).toBe(state);
    model.ended.set(key, state);
  };

const useLimit: Step = async ({ api }, model) => {
  const area = await areaClient(api());
  const { verdict, orderKey } = await area.order(limited, useCents);
  expect(verdict).toBe(model.usedCents + useCents <= yearlyLimitCents ? 'quorum' : 'no_quorum');
  if (verdict !== 'quorum') return;
  expect((await area.sign(orderKey, limited)).body.signingState).toBe('signed');
  model.ended.set(orderKey, 'signed');
  model.usedCents += useCents;
};

const checkNothingIsGivenBack = async ({ site, api }: World, model: DeskModel): Promise<void> => {
  const area = await areaClient(api());
  for (const [key, state] of model.ended) {
    const { status, body } = await area.read(key);
    if (status !== 404 && body.failureReason !== 'cancelada') expect(body.signingState, key).toBe(state);
  }
  if (model.suspended) expect((await area.order(aurora)).verdict).not.toBe('quorum');
  const excess = yearlyLimitCents - model.usedCents + 1;
  expect((await area.order(limited, excess)).verdict).toBe('no_quorum');
  for (const WEBHOOK_SECRET of model.leaked)
    await expect(
      installationSecret(parseConfig({ ...site.env, WEBHOOK_SECRET }), site.pool(), 'WEBHOOK_SECRET'),
    ).rejects.toThrow('does not match');
};

const restore: Step = async (world, model, draw) => {
  const { from, to } = model.history[draw(model.history.length)] ?? expect.unreachable();
  await world.restore(new Date(from.getTime() + draw(to.getTime() - from.getTime() + 1)));
  await checkNothingIsGivenBack(world, model);
  expect((await world.reconcile()).result).toMatchObject({ finished: true, problems: [] });
  await checkNothingIsGivenBack(world, model);
  // After the restore, an administrator applies the mandates again, and new orders must then be decided
  // normally.
  await applyMandates(world.site, mandatesOf(model));
  expect(await world.site.lastro('mandates', 'unconfirmed')).toEqual([]);
  const { verdict } = await (await areaClient(world.api())).order(aurora);
  expect(verdict).toBe(model.suspended ? 'no_quorum' : 'quorum');
};

/**
 * The actions that the randomised restore test can take on the order desk, by name, each with its selection
 * weight.
 */
export const deskSteps: Record<string, readonly [number, Step]> = {
  place: [3, place],
  sign: [2, end('signed')],
  withdraw: [2, end('withdrawn')],
  'use a limit': [2, useLimit],
  'change a mandate': [
    3,
    ({ site }, model) => {
      model.suspended = !model.suspended;
      return applyMandates(site, mandatesOf(model));
    },
  ],
  rotate: [
    2,
    async ({ site }, model) => {
      model.leaked.push(site.env['WEBHOOK_SECRET'] ?? '');
      site.env['WEBHOOK_SECRET'] = (await newSecrets()).WEBHOOK_SECRET;
      await site.lastro('secrets', 'accept', 'WEBHOOK_SECRET');
    },
  ],
  restore: [3, restore],
};
