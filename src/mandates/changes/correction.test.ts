import { expect, it } from 'vitest';
import { reapply } from './correction.ts';

const [ana, bia, caio] = ['Ana', 'Bia', 'Caio'].map((name) => ({ name, role: 'diretor' })) as [
  Record<string, string>,
  Record<string, string>,
  Record<string, string>,
];

it('adds, edits and removes entries and fields in a later version of the record', () => {
  const edited = { ...ana, role: 'presidente' };

  expect(
    reapply({ name: 'Aurora', active: false, people: [ana, bia], rules: [{ power: '*' }] }, [
      { section: null, before: { name: 'Aurora', active: false }, after: { name: 'Aurora S.A.' } },
      { section: 'people', before: ana, after: edited },
      { section: 'people', before: null, after: caio },
      { section: 'people', before: bia, after: null },
    ]),
  ).toEqual({
    content: { name: 'Aurora S.A.', people: [edited, caio], rules: [{ power: '*' }] },
    skipped: 0,
  });
});

it('keeps what has changed since the proposal, and counts the differences that it left out', () => {
  const later = { name: 'Boreal', people: [{ ...ana, revokedAt: '2026-01-05T12:00:00Z' }, caio] };

  expect(
    reapply(later, [
      { section: null, before: { name: 'Aurora' }, after: { name: 'Aurora S.A.' } },
      { section: 'people', before: ana, after: { ...ana, role: 'presidente' } },
      { section: 'people', before: null, after: caio },
    ]),
  ).toEqual({ content: later, skipped: 2 });
});
