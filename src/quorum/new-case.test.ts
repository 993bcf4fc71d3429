import { expect, it } from 'vitest';
import { runCommand } from '../../test/services/builders/command-line.ts';
import { decide, explain, forecast, parseInput, type QuorumInput } from '../library/quorum.ts';
import { loadCommands } from './cli.ts';
import { decide as decideAsStored, hashOf } from './engine/engine.ts';
import { caseReplayer } from './replay/replay.ts';
import { decideBody } from './threads/decision-responses.ts';

const at = '2026-11-22T12:00:00-03:00';

/** "The president with another director", of a company that has no other director. */
const presidentAlone: QuorumInput = {
  at,
  act: { power: 'sign', amountCents: 100, channel: 'branch' },
  requiresChannelAccess: false,
  groups: [{ id: 'directors', members: [{ person: 'president' }] }],
  rules: [
    {
      id: 'r',
      version: 1,
      coverage: 'complete',
      power: 'sign',
      alternatives: [{ id: 'a', mandatory: ['president'], requires: [{ group: 'directors', min: 1 }] }],
    },
  ],
  people: [{ id: 'president' }],
};
const text = JSON.stringify(presidentAlone);
const refusal = { verdict: 'no_quorum', engineVersion: '2', inputHash: hashOf(presidentAlone) };

const quorum = async (...args: string[]) => {
  const { register } = await loadCommands();
  const { stdout } = await runCommand(register, ['quorum', ...args], {
    pool: undefined as never,
    stdin: text,
  });
  return JSON.parse(stdout.split('\n')[0]);
};

it('the library decides a case without a version by the current rules', () => {
  expect(decide(presidentAlone)).toMatchObject(refusal);
  expect(forecast(presidentAlone, { from: at, days: 1 }).outlook).toBe('none');
});

it('so do the commands', async () => {
  expect(await quorum('decide')).toMatchObject(refusal);
  expect((await quorum('explain', '--json')).decision).toMatchObject(refusal);
  expect(await quorum('forecast', '--json', '--at', at)).toMatchObject({ outlook: 'none' });
  expect(caseReplayer({ rules: presidentAlone.rules })(0, text)).toMatchObject({
    before: 'no_quorum',
    effect: 'same',
  });
});

it('so does the API, alone and in a batch', () => {
  const answer = (body: object) => JSON.parse(decideBody(Buffer.from(JSON.stringify(body))).text);

  expect(answer(presidentAlone)).toMatchObject(refusal);
  expect(answer({ cases: [presidentAlone] })).toMatchObject({ decisions: [refusal] });
});

it('a case without a version may have the fields of version 2, and is returned as it was given', () => {
  const given = { ...presidentAlone, facts: [{ id: 'board', holds: true }] };

  expect(parseInput(given)).toEqual({ ok: true, input: given });
});

it('a stored decision of version 1 is still explained as it was made', () => {
  const stored = decideAsStored(presidentAlone);

  expect(stored).toMatchObject({ verdict: 'quorum', engineVersion: '1' });
  expect(explain(presidentAlone, stored, { language: 'en' })).toContain('decision engine, version 1');
});
