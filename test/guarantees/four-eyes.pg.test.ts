// @module-tag slow
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type Bank, guises, openBank, type Request } from './bank.ts';
import { dataSteps } from './data-steps.ts';
import { deskSteps } from './desk-steps.ts';

/** Every action that needs a second person's approval. Each gets the same checks. */
const steps = [...deskSteps, ...dataSteps];

let bank: Bank;
beforeAll(async () => {
  bank = await openBank();
});
afterAll(() => bank?.close());

const secondPersonRequired = { status: 403, body: { type: '/problems/second-person-required' } };

// The tests of each action share one approval request, and run in order.
describe.each(steps.map((step) => [step.name, step] as const))(
  "an action that needs a second person's approval (four-eyes rule): %s",
  (_name, step) => {
    let request: Request;
    beforeAll(async () => {
      request = await step.request(bank);
    });

    it('an approval request shows the approver everything that the action changes', () => {
      expect(request.shown).toMatchObject(request.changes);
    });

    it('an action that needs a second person has no effect before its approval', async () => {
      expect(await request.isInEffect()).toBe(false);
    });

    it('an approval request cannot be approved by a system, or with a token that shows no sign-in', async () => {
      for (const as of [bank.system, await bank.person('eva', { auth_time: undefined })])
        expect(await request.approve(as)).toMatchObject({
          status: 403,
          body: { detail: expect.stringContaining('Only a person') },
        });
      expect(await request.isInEffect()).toBe(false);
    });

    it.each(Object.entries(guises('ana')))(
      'the author of an approval request cannot approve it, when signed in %s',
      async (_, claims) => {
        const reply = await request.approve(await bank.person('ana', claims));
        expect(reply).toMatchObject(step.isRepeated ? { status: 200 } : secondPersonRequired);
        expect(await request.isInEffect()).toBe(false);
      },
    );

    if (step.gain === 'refused')
      it('an approval request cannot be approved by a person who gains from the action', async () => {
        expect(await request.approve(request.beneficiary ?? '')).toMatchObject(secondPersonRequired);
        expect(await request.isInEffect()).toBe(false);
      });

    it('a requested action takes effect when another person approves it', async () => {
      const { status, text } = await request.approve(bank.approver);
      expect(status, text).toBeLessThan(300);
      expect(await request.isInEffect()).toBe(true);
    });

    if (step.gain === 'excluded')
      it.each(Object.entries(guises('bia')))(
        'a person who approves an action that would benefit them gains nothing from it, when signed in %s',
        async (_, claims) => {
          expect(await request.isInEffect(await bank.person('bia', claims))).toBe(false);
        },
      );

    it('an approval does not cover content that changed after it was shown to the approver', async () => {
      const { alter, approve, isInEffect, isAlteredInEffect = isInEffect } = await step.request(bank);
      await alter();
      expect([200, 202, 409]).toContain((await approve(bank.approver)).status);
      expect(await isAlteredInEffect()).toBe(false);
    });
  },
);

type Operation = {
  operationId: string;
  summary: string;
  description?: string;
  responses: Record<string, { $ref?: string }>;
};

it('every approval operation in the OpenAPI document is among the actions tested for second-person (four-eyes) approval', async () => {
  const { paths, components } = await bank.get('/openapi.json', bank.system);
  const wording = /\/(approv(e|al)|confirm|grant)\b|second.person|another person|two people|four.eyes/i;
  const approvals = Object.entries<Record<string, Operation>>(paths).flatMap(([path, operations]) =>
    Object.entries(operations).flatMap(([method, { responses, operationId, summary, description }]) => {
      const refusal = components.responses?.[responses[403]?.$ref?.split('/').at(-1) ?? ''] ?? responses[403];
      const text = [path, summary, description, refusal?.description].join(' ');
      return method !== 'get' && wording.test(text) ? [operationId] : [];
    }),
  );
  // These operations' wording matches the pattern for approvals, but they grant nothing: one proposes a change for
  // someone else to approve, and the other refuses a file.
  const others = ['proposeMandateChange', 'rejectSignedDocument'];
  expect(new Set(approvals)).toEqual(new Set([...steps.map(({ operationId }) => operationId), ...others]));
});
