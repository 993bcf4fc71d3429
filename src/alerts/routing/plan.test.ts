import { describe, expect, it } from 'vitest';
import type { Alert, Silence } from '../contract.ts';
import { evaluateCycle } from '../cycle.ts';
import type { Known } from './plan.ts';
import { isRouteActive, readRoutes } from './routes-file.ts';

const routes = readRoutes(
  `receivers:
  renata: { name: Renata, addresses: [{ email: renata@banco.example }] }
  jorge: { name: Jorge, addresses: [{ email: jorge@banco.example }] }
  chefe: { name: Chefe, addresses: [{ email: chefe@banco.example }] }
  rural: { name: Rural, addresses: [{ email: rural@banco.example }] }
  plantao: { start: 2026-01-05, days: 7, people: [renata, jorge] }
routes:
  - { match: { severity: [critical, warning] }, tell: plantao, repeat: 1h, escalate: { after: 15m, to: chefe } }
  - { match: { area: RUR01 }, tell: rural, during: { days: [mon, tue, wed, thu, fri], from: "08:00", to: "18:00" } }
inhibit:
  - { by: { name: DatabaseAway }, match: { type: application } }
  - { by: { name: PartnerAway }, match: { name: OrdersWait }, equal: [partner] }`,
  'routes.yml',
  {},
);

// 09:00 in São Paulo on a Friday when Renata is on call.
const morning = Date.parse('2026-01-09T12:00:00Z');
const minute = 60_000;

let count = 0;
const alertOf = (name: string, labels: Record<string, string> = {}, change: Partial<Alert> = {}): Alert => ({
  id: `alr_${count++}`,
  name,
  type: 'application',
  severity: 'warning',
  source: 'alertmanager',
  state: 'firing',
  labels: { type: 'application', severity: 'warning', ...labels },
  annotations: {},
  since: new Date(morning),
  resolvedAt: null,
  acknowledged: null,
  ...change,
});

/** Runs an evaluation at each of the given minutes, and returns who was notified, when and why. */
const notifiedAt = (
  minutes: readonly number[],
  alertsAt: (minute: number) => Alert[],
  { silences = [], from = morning }: { silences?: Silence[]; from?: number } = {},
): string[] => {
  let known: Known = { alerts: [], messages: [], silences };
  return minutes.flatMap((at) => {
    const round = evaluateCycle(routes, { ...known, alerts: alertsAt(at) }, [], new Date(from + at * minute));
    known = round.known;
    return round.messages.map(
      ({ receiver, reason, begun, ended }) => `${at} ${receiver} ${reason} ${begun.length + ended.length}`,
    );
  });
};

describe('notification routing', () => {
  it('an open alert is sent once, escalated after 15 minutes and repeated after an hour', () => {
    const alert = alertOf('PartnerAway');
    expect(notifiedAt([0, 1, 14, 15, 30, 60, 61], () => [alert])).toEqual([
      '0 renata new 1',
      '15 chefe escalated 1',
      '60 renata again 1',
    ]);
  });

  it('an alert that asks for no repetition is still escalated', () => {
    const alert = alertOf('RecoveryGap', { lastro_repeat: 'never' });
    expect(notifiedAt([0, 15, 60, 600], () => [alert])).toEqual(['0 renata new 1', '15 chefe escalated 1']);
  });

  it('an acknowledged alert is no longer repeated, but its resolution notice is still sent', () => {
    const alert = alertOf('PartnerAway');
    const taken = { ...alert, acknowledged: { by: 'renata', at: new Date(morning) } };
    const over: Alert = { ...taken, state: 'resolved', resolvedAt: new Date(morning) };
    expect(notifiedAt([0, 5, 20, 70, 71, 72], (at) => [at < 5 ? alert : at < 71 ? taken : over])).toEqual([
      '0 renata new 1',
      '71 renata ended 1',
    ]);
  });

  it('groups alerts with the same name into one message, at most once a minute', () => {
    const alerts = Array.from({ length: 5 }, (_, index) => alertOf('PartnerAway', { partner: `p${index}` }));
    expect(notifiedAt([0, 0.5, 1, 2], (at) => alerts.slice(0, at === 0 ? 3 : 5))).toEqual([
      '0 renata new 3',
      '1 renata new 2',
    ]);
  });

  it('sends no resolution notice to a receiver who has only a phone-call address, and still closes the alert', () => {
    const phone = `{ receivers: { ana: { name: Ana, addresses: [{ phone: "+5511912345678" }] } }, routes: [{ tell: ana }] }`;
    const settings = { TWILIO_ACCOUNT_SID: 'AC1', TWILIO_AUTH_TOKEN: 'x', TWILIO_FROM: '+5511900000000' };
    const called = readRoutes(phone, 'routes.yml', settings);
    const alert = alertOf('DatabaseAway', {}, { severity: 'critical' });
    const first = evaluateCycle(
      called,
      { alerts: [alert], messages: [], silences: [] },
      [],
      new Date(morning),
    );
    expect(first.messages).toMatchObject([{ channel: 'phone', reason: 'new' }]);
    const over: Alert = { ...alert, state: 'resolved', resolvedAt: new Date(morning) };
    const last = evaluateCycle(
      called,
      { ...first.known, alerts: [over] },
      [],
      new Date(morning + 5 * minute),
    );
    expect(last).toMatchObject({ messages: [], alerts: [{ settled: true }], known: { alerts: [] } });
  });

  it('rotates the on-call receiver weekly', () => {
    const alert = alertOf('PartnerAway');
    const week = 7 * 24 * 60;
    expect(notifiedAt([0], () => [alert], { from: morning + week * minute })).toEqual(['0 jorge new 1']);
  });

  it("notifies when a route's active hours begin, including for alerts that fired earlier", () => {
    const alert = alertOf('QuorumRateFell', { area: 'RUR01', severity: 'info' }, { severity: 'info' });
    expect(notifiedAt([-61, -60, 0], () => [alert])).toEqual(['-60 rural new 1']);
  });
});

describe('notification suppression', () => {
  it('suppresses a silenced alert until the silence ends', () => {
    const [powers, people] = [
      alertOf('PartnerAway', { partner: 'powers' }),
      alertOf('PartnerAway', { partner: 'people' }),
    ];
    const silence: Silence = {
      id: 'sil_1',
      match: { partner: ['people', 'registry'] },
      reason: 'Manutenção',
      by: 'ana',
      from: new Date(morning),
      until: new Date(morning + 10 * minute),
    };
    expect(notifiedAt([0, 9, 10], () => [powers, people], { silences: [silence] })).toEqual([
      '0 renata new 1',
      '10 renata new 1',
    ]);
  });

  it('suppresses an alert while its inhibiting alert fires for the same partner, but not if both alerts lack the partner label', () => {
    const cause = alertOf('PartnerAway', { partner: 'powers' });
    const follows = alertOf('OrdersWait', { partner: 'powers' });
    const other = alertOf('OrdersWait', { partner: 'people' });
    expect(notifiedAt([0], () => [cause, follows, other])).toEqual(['0 renata new 1', '0 renata new 1']);
    const without = [alertOf('PartnerAway'), alertOf('OrdersWait')];
    expect(notifiedAt([0], () => without)).toEqual(['0 renata new 1', '0 renata new 1']);
  });
});

describe('the routes file', () => {
  const file = (change: string): string => `
receivers: { ana: { name: Ana, addresses: [{ email: ana@banco.example }] } }
routes: [{ tell: ana }]
${change}`;
  it.each([
    [file('').replace('tell: ana', 'tell: bia'), 'unknown receiver bia; the receivers are ana'],
    [file('').replace('ana@banco.example', 'ana'), 'email: expected an e-mail address, found "ana"'],
    [
      file('').replace('email: ana@banco.example', 'slack: SLACK_OPS'),
      'required settings are missing: SLACK_OPS',
    ],
    [
      file('').replace('email: ana@banco.example', 'sms: "11 91234"'),
      'expected a number such as +5511912345678',
    ],
    [file('').replace('tell: ana', 'tell: ana, repeat: often'), 'expected a duration such as 15m or 4h'],
    [file('inhibited: []'), 'inhibited'],
  ])('rejects an invalid routes file and names the error: %s', (text, words) => {
    expect(() => readRoutes(text, 'routes.yml', {})).toThrow(words);
  });

  it('supports route hours that span midnight', () => {
    const night = { days: ['fri', 'sat'], from: '22:00', to: '06:00' };
    const at = (time: string): boolean => isRouteActive(night, new Date(`2026-01-${time}:00-03:00`));
    expect([at('09T21:59'), at('09T22:00'), at('10T05:59'), at('10T06:00')]).toEqual([
      false,
      true,
      true,
      false,
    ]);
  });
});
