import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { eligible, newCase, requires, rule } from '../../../test/quorum/case.ts';
import { type TestDatabase, testDatabase } from '../../../test/services/servers/postgres.ts';
import { announceLosses, type Loss } from './announce.ts';
import { forecast } from './forecast.ts';

let database: TestDatabase;
beforeAll(async () => {
  database = await testDatabase();
});
afterAll(() => database.drop());

const from = '2026-11-22T12:00:00-03:00';
const lossOf = (name: string, to: string): Loss => {
  const found = forecast(
    newCase({
      groups: [{ id: 'D', members: [{ person: 'p1', to }] }],
      rules: [rule('by-laws', [{ id: 'one', requires: requires({ D: 1 }) }])],
      people: [eligible('p1')],
    }),
    { from, days: 90 },
  );
  if (found.outlook === 'kept') throw new Error('expected a loss');
  return { case: name, ...found };
};

it('notifies a bank department (area) once of each loss of quorum, and keeps one incident open while losses remain', async () => {
  const incidents: Record<string, string>[] = [];
  const server = createServer(async (request, response) => {
    let text = '';
    for await (const chunk of request) text += String(chunk);
    if (request.method === 'POST')
      incidents.push({ ...JSON.parse(text), sys_id: '1', number: 'INC1', state: '1' });
    if (request.method === 'PATCH') Object.assign(incidents[0] ?? {}, JSON.parse(text));
    const open = incidents.filter(({ state }) => state !== '6');
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ result: request.method === 'GET' ? open : incidents[0] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const deps = {
    pool: database.pool,
    clock: () => new Date(),
    notice: () => {},
    jobs: { enqueue: async () => {} },
    serviceNow: { url, token: 'x' },
  };
  const [ana, bia] = [
    lossOf('ana-ltda', '2027-01-01T00:00:00-03:00'),
    lossOf('bia-sa', '2027-02-01T00:00:00-03:00'),
  ];
  try {
    expect(
      await Promise.all([announceLosses(deps, 'CRD01', [ana]), announceLosses(deps, 'CRD01', [ana])]),
    ).toEqual(expect.arrayContaining([0, 1]));
    expect(await announceLosses(deps, 'CRD01', [ana, bia])).toBe(1);
    const { rows } = await database.pool.query<{ corpo: string }>(
      'SELECT corpo FROM mensagens ORDER BY sequencia',
    );
    expect(rows.map(({ corpo }) => JSON.parse(corpo))).toMatchObject([
      { type: 'quorum.expiring', areaId: 'CRD01', case: 'ana-ltda', at: '2027-01-01T03:00:00Z' },
      { case: 'bia-sa' },
    ]);
    expect(incidents[0]?.['short_description']).toBe('Companies in CRD01 are about to lose quorum');
    expect(await announceLosses(deps, 'CRD01', [])).toBe(0);
    expect(incidents[0]?.['state']).toBe('6');
  } finally {
    server.close();
  }
});
