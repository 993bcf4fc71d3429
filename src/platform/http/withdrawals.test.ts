import { describe, expect, it } from 'vitest';
import type { Principal } from './auth.ts';
import { type Right, type Withdrawal, withoutWithdrawn } from './withdrawals.ts';

const principal = (change: { areas?: string[]; clients?: string[]; scopes?: string[] } = {}): Principal => ({
  clientId: 'area-CRD01',
  subject: 'maria',
  areas: new Set(change.areas ?? ['CRD01', 'CRD02']),
  clients: new Set(change.clients ?? []),
  scopes: new Set(change.scopes ?? ['orders:read', 'orders:write']),
});

const withdrawal = (right: Right | null, change: Partial<Withdrawal> = {}): Withdrawal => ({
  id: 'wdr_1',
  clientId: 'area-CRD01',
  subject: null,
  reason: 'x',
  by: 'plantão',
  at: new Date(),
  ...change,
  right,
});

const left = (from: Principal, ...withdrawals: Withdrawal[]) => {
  const { scopes, areas, clients } = withoutWithdrawn(from, withdrawals);
  return [[...scopes], [...areas], [...clients]];
};
const nothing = [[], [], []];
const area = (value: string): Right => ({ type: 'area', value });
const document = (value: string): Right => ({ type: 'document', value });
const scope = (value: string): Right => ({ type: 'scope', value });

describe('withoutWithdrawn', () => {
  it("a caller has no rights left after a full withdrawal of access that names its client id or its token's subject", () => {
    expect(left(principal(), withdrawal(null))).toEqual(nothing);
    expect(left(principal(), withdrawal(null, { subject: 'maria' }))).toEqual(nothing);
  });

  it('leaves the principal unchanged if the withdrawal concerns another caller', () => {
    const same = principal();
    for (const others of [{ clientId: 'area-CRD02' }, { subject: 'joana' }])
      expect(withoutWithdrawn(same, [withdrawal(null, others)])).toBe(same);
  });

  it('removes only the withdrawn bank department (area), scope or customer', () => {
    expect(left(principal(), withdrawal(area('CRD01')), withdrawal(scope('orders:write')))).toEqual([
      ['orders:read'],
      ['CRD02'],
      [],
    ]);
    const ofClients = principal({ areas: [], clients: ['x', 'y'] });
    expect(left(ofClients, withdrawal(document('x')))[2]).toEqual(['y']);
  });

  it('a caller loses a blanket grant (all departments, all customers or admin) entirely if one right that it covers is withdrawn', () => {
    expect(left(principal({ areas: ['*'] }), withdrawal(area('CRD01')))).toEqual(nothing);
    expect(left(principal(), withdrawal(document('x')))).toEqual(nothing);
    expect(left(principal({ areas: [], clients: ['x'] }), withdrawal(area('CRD01')))).toEqual(nothing);
    const admin = principal({ scopes: ['admin', 'ops:read'] });
    expect(left(admin, withdrawal(scope('orders:write')))[0]).toEqual(['ops:read']);
  });

  it('a caller loses all rights if its last bank department or customer is withdrawn, since an empty list could mean unrestricted access', () => {
    expect(left(principal({ areas: ['CRD01'], clients: ['x'] }), withdrawal(area('CRD01')))).toEqual(nothing);
    expect(left(principal({ areas: ['*'], clients: ['x'] }), withdrawal(document('x')))).toEqual(nothing);
  });
});
