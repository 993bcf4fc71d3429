import { expect, it } from 'vitest';
import { PartnerUnavailable } from '../../partners/partners.ts';
import { completed, completedPeople } from './completed.ts';
import { responseOf } from './responses.ts';

const at = new Date('2026-06-15T12:00:00Z');
const person = (document: string, alive: boolean | null) => ({
  document,
  name: document,
  email: null,
  phone: null,
  alive,
});
const asked = (documents: string[], ...stored: ReturnType<typeof person>[]) => ({
  partner: 'people' as const,
  at,
  documents,
  stored,
});

it.each([
  [
    'the partner is down and a person is not stored',
    ['a', 'b'],
    new PartnerUnavailable('people', 'timeout', ''),
  ],
  ['the lookup fails for another reason', ['a'], new Error('unexpected')],
])(
  "a lookup of people fails with the partner system's error, instead of using stored records alone, if %s",
  async (_, documents, error) => {
    await expect(
      completedPeople(asked(documents, person('a', null)), () => Promise.reject(error)),
    ).rejects.toBe(error);
  },
);

it.each([completed, completedPeople])(
  'a person stored as dead stays dead even if the partner system reports them as alive',
  async (complete) => {
    const theirs = async () => responseOf('people', [person('a', true), person('b', true)], at);
    expect((await complete(asked(['a', 'b'], person('a', false)), theirs)).value).toEqual([
      person('a', false),
      person('b', true),
    ]);
  },
);
