import { expect, it } from 'vitest';
import { z } from 'zod';
import { readBySchema } from './violations.ts';

const schema = z.strictObject({
  name: z.string().min(2),
  amount: z.int().min(0),
  rate: z.number(),
  kind: z.enum(['a', 'b']),
  mail: z.email(),
  list: z.array(z.string()).max(1),
  own: z.string().regex(/^x$/, 'expected an x'),
});

it('reports all schema violations at once, each with a message that says what was expected', () => {
  const value = { name: 'n', amount: '5', rate: 'x', kind: 'c', mail: '@', list: ['', ''], more: 1 };
  expect(
    readBySchema(schema, value).violations.map(({ pointer, message }) => `${pointer} ${message}`),
  ).toEqual([
    '/name expected at least 2 characters',
    '/amount expected an integer',
    '/rate expected a number',
    '/kind expected "a" or "b"',
    '/mail expected an e-mail address',
    '/list expected at most 1 entry',
    '/own expected a string, found nothing',
    '/more unknown field',
  ]);
});
