import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Right } from '../platform/http/withdrawals.ts';
import type { ReportViewer } from './contract.ts';
import { mayAccessFile, viewerOf, withoutWithdrawnRights } from './rights.ts';

const set = (...items: string[]) => new Set(items);

describe('viewerOf', () => {
  it.each([
    ['an area', set('CRD01'), set(), ['CRD01'], 'all'],
    ['a client of the bank', set(), set('12ABC34501DE35'), 'all', ['12ABC34501DE35']],
    ['both', set('CRD01'), set('12ABC34501DE35'), ['CRD01'], ['12ABC34501DE35']],
    ['every area', set('*'), set(), 'all', 'all'],
    ['nothing at all', set(), set(), [], 'all'],
  ])(
    'derives the visible areas and clients from a token that names %s',
    (_, areas, clients, seenAreas, seenClients) => {
      expect(viewerOf({ areas, clients, scopes: set('reports:read') }, false)).toEqual({
        areas: seenAreas,
        clients: seenClients,
        unmasked: false,
        scopes: ['reports:read'],
      });
    },
  );

  it('masks data unless unmasking is both requested and allowed', () => {
    const of = (scope: string, asked: boolean) =>
      viewerOf({ areas: set('CRD01'), clients: set(), scopes: set(scope) }, asked).unmasked;
    expect([of('reports:unmasked', true), of('reports:unmasked', false), of('reports:read', true)]).toEqual([
      true,
      false,
      false,
    ]);
    expect(of('admin', true)).toBe(true);
  });
});

// A reference model of which orders a report's requester may see, over orders with one area and one customer
// each. The authorization functions must agree with it.
const areas = ['A', 'B', 'C'];
const clients = ['x', 'y', 'z'];
const viewers: fc.Arbitrary<ReportViewer> = fc
  .record({
    areas: fc.oneof(fc.constant(['*']), fc.subarray(areas)).map((held) => set(...held)),
    clients: fc.subarray(clients).map((held) => set(...held)),
    unmasked: fc.boolean(),
  })
  .map(({ unmasked, ...token }) => viewerOf({ ...token, scopes: set('reports:unmasked') }, unmasked));
const has = (some: readonly string[] | 'all', value: string) => some === 'all' || some.includes(value);
const seen = (viewer: ReportViewer | null) =>
  areas.flatMap((area) =>
    clients.flatMap((client) =>
      (viewer && has(viewer.areas, area) && has(viewer.clients, client) ? [false, true] : [])
        .filter((unmasked) => !unmasked || viewer?.unmasked)
        .map((unmasked) => `${area} ${client} ${unmasked}`),
    ),
  );

describe('withoutWithdrawnRights', () => {
  const asker = { clientId: 'area-A', subject: 'maria' };
  const withdrawal = { ...asker, id: 'wdr_1', reason: 'x', by: 'plantão', at: new Date(0) };
  const rights: fc.Arbitrary<Right | null> = fc.oneof(
    fc.record({ type: fc.constant('area' as const), value: fc.constantFrom(...areas) }),
    fc.record({ type: fc.constant('document' as const), value: fc.constantFrom(...clients) }),
    fc.constant<Right>({ type: 'scope', value: 'reports:unmasked' }),
    fc.constant(null),
  );

  it('applying withdrawals of rights never lets a report viewer see more, and hides all data that a withdrawn right covered', () => {
    fc.assert(
      fc.property(viewers, fc.array(rights, { maxLength: 4 }), (viewer, taken) => {
        const withdrawals = taken.map((right) => ({ ...withdrawal, right }));
        const left = withoutWithdrawnRights(viewer, asker, withdrawals);
        const before = new Set(seen(viewer));
        const gone = (order: string) => {
          const [area, client, unmasked] = order.split(' ');
          const taken: Record<Right['type'], boolean | string | undefined> = {
            area,
            document: client,
            scope: unmasked === 'true' && 'reports:unmasked',
          };
          return withdrawals.some(({ right }) => right === null || taken[right.type] === right.value);
        };
        for (const order of seen(left)) {
          expect(before).toContain(order);
          expect(gone(order)).toBe(false);
        }
      }),
    );
  });
});

describe('mayAccessFile', () => {
  it('allows access to a report file only to viewers who may see everything in it', () => {
    fc.assert(
      fc.property(viewers, viewers, (now, used) => {
        const mine = new Set(seen(now));
        if (mayAccessFile(now, used)) for (const order of seen(used)) expect(mine).toContain(order);
      }),
    );
    fc.assert(
      fc.property(viewers, (viewer) => {
        expect(mayAccessFile(viewer, viewer)).toBe(true);
      }),
    );
  });
});
