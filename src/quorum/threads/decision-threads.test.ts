// @module-tag slow
import { afterAll, expect, it } from 'vitest';
import { newCase } from '../../../test/quorum/case.ts';
import { largeCase } from '../../../test/quorum/large-case.ts';
import { newRandom } from '../../../test/quorum/random.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { decide } from '../engine/engine.ts';
import { explain } from '../explain/explain.ts';
import { decideNewCase } from '../new-case.ts';
import { DecisionFailure, openDecisions } from './decision-threads.ts';

const bytesOf = (value: unknown): Uint8Array => Buffer.from(JSON.stringify(value));
const small = newCase();
const decided = { text: canonicalJson(decideNewCase(small)) };
const hard = largeCase(newRandom(1), { people: 40, groups: 6, overlap: 0.3, rules: 2, pairs: 30 });
/** A batch that takes seconds; the tests that start it abort it. */
const endless = bytesOf({ cases: new Array(1_000).fill(hard) });

// The threads are shared, since starting them takes longer than most tests. Tests that terminate a thread
// come last.
const decisions = openDecisions({ most: 2 });
afterAll(() => decisions.close());

it('answers each of 70 small concurrent decision requests with its own decision', async () => {
  const asked = Array.from({ length: 70 }, (_, index) => newCase({ context: { index } }));
  const answers = await Promise.all(asked.map((one) => decisions.answer('one', bytesOf(one))));
  expect(answers).toEqual(asked.map((one) => ({ text: canonicalJson(decideNewCase(one)) })));
});

it('decides small and large inputs passed as objects, and returns null for an invalid one', async () => {
  for (const input of [small, hard])
    expect(await decisions.decide('one', input)).toEqual({
      input: canonicalJson(input),
      output: JSON.parse(canonicalJson(decide(input))),
    });
  for (const people of [[], Array.from({ length: 20 }, (_, index) => ({ id: `p${index}` }))])
    expect(await decisions.decide('one', { ...small, people, rules: [{ id: '' }] as never })).toBeNull();
});

it('the decision pool throws DecisionFailure if an unexpected error occurs while it decides a valid input', async () => {
  let reads = 0;
  const input = {
    ...small,
    get people() {
      if (++reads > 2) throw new Error('a mistake');
      return small.people;
    },
  };
  await expect(decisions.decide('one', input)).rejects.toThrow(DecisionFailure);
});

it('explains decisions correctly, and offloads an expensive explanation to a worker thread', async () => {
  const refused = largeCase(newRandom(0), {
    people: 20,
    groups: 6,
    overlap: 0.4,
    rules: 3,
    alternatives: 4,
    pairs: 5,
    blocked: 0.7,
  });
  const made = [small, refused].map((input) => ({ input, output: decide(input) }));
  const [before, own] = [process.cpuUsage(), process.threadCpuUsage()];
  const texts = await Promise.all(
    made.map(({ input, output }) =>
      decisions.explain('one', { input: JSON.stringify(input), output, language: 'en' }),
    ),
  );
  expect(process.threadCpuUsage(own).user / process.cpuUsage(before).user).toBeLessThan(0.5);
  expect(texts.map(({ text }) => text)).toEqual(
    made.map(({ input, output }) => explain(input, output, { language: 'en' })),
  );
});

it('offloads small explanations to a worker thread if there are many at once', async () => {
  const input = largeCase(newRandom(1), {
    people: 12,
    groups: 4,
    overlap: 0.4,
    rules: 3,
    alternatives: 4,
    blocked: 0.7,
  });
  const decision = { input: JSON.stringify(input), output: decide(input), language: 'en' as const };
  const [before, own] = [process.cpuUsage(), process.threadCpuUsage()];
  const texts = await Promise.all(Array.from({ length: 12 }, () => decisions.explain('one', decision)));
  expect(process.threadCpuUsage(own).user / process.cpuUsage(before).user).toBeLessThan(0.5);
  expect(new Set(texts.map(({ text }) => text)).size).toBe(1);
});

// Receiving a million violations would block the main thread, which serves all requests, for seconds.
it.each([
  ['in its text', `{${'"a":1,'.repeat(2_000)}"a":1}`],
  ['in its form', `{${Array.from({ length: 2_000 }, (_, index) => `"k${index}":1`).join(',')}}`],
])('returns only 100 violations for a body with many errors %s', async (_, body) => {
  const answer = await decisions.answer('one', Buffer.from(body));
  expect('refused' in answer && answer.refused).toHaveLength(100);
});

it('serves clients in rotation when all threads are busy', async () => {
  // With one of the two threads occupied, the other finishes requests in the order in which they are dispatched.
  const stop = new AbortController();
  const occupied = decisions.answer('other', endless, stop.signal).catch(() => 'stopped');
  const tooLargeToBatch = Buffer.concat([bytesOf(small), Buffer.alloc(65_536, ' ')]);
  const order: string[] = [];
  await Promise.all(
    [...'aaaabc'].map((client) => decisions.answer(client, tooLargeToBatch).then(() => order.push(client))),
  );
  stop.abort();
  expect(await occupied).toBe('stopped');
  expect(order.join('')).toBe('aabcaa');
});

it('keeps a thread free for other clients, and rejects a client whose queue is too large', async () => {
  const gone = new AbortController();
  const greedy = Array.from({ length: 2 }, () => decisions.answer('greedy', endless, gone.signal));
  const ends = Promise.allSettled(greedy);
  for (let count = 0; count < 3; count++)
    expect(await decisions.answer('modest', bytesOf(small))).toEqual(decided);

  const large = Buffer.alloc(40 * 1_048_576, ' ');
  const waits = decisions.answer('greedy', large, gone.signal).catch(() => 'left');
  await expect(decisions.answer('greedy', large)).rejects.toMatchObject({ type: 'rate-limited' });
  gone.abort();
  expect(await waits).toBe('left');
  expect((await ends).map(({ status }) => status)).toEqual(['rejected', 'rejected']);
});

it('the thread pool aborts a request over the CPU limit and serves the next, rejects pending requests on close, and can be reused', async () => {
  const strict = openDecisions({ most: 2, cpuSeconds: 0.1 });
  const stopped = strict.answer('one', endless);
  const behind = strict.answer('one', bytesOf(small));
  await expect(stopped).rejects.toMatchObject({ type: 'too-much-work' });
  expect(await behind).toEqual(decided);

  const rejected = expect(strict.answer('one', endless)).rejects.toThrow('closed');
  await strict.close();
  await rejected;
  expect(await strict.answer('one', bytesOf(small))).toEqual(decided);
  await strict.close();
});
