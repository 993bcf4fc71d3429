import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { foreign, startServiceNow } from '../../../test/services/servers/servicenow.ts';
import type { Notice } from '../../shared/notice.ts';
import { configuredServiceNow, probeServiceNow, reportOutcome } from './incidents.ts';

const startInstance = async (options: Parameters<typeof startServiceNow>[0]) => {
  const instance = await startServiceNow(options);
  const { serviceNow } = instance;
  /**
   * Reports a failure (with `error`) or a success to the fake ServiceNow, and returns the resulting status
   * messages.
   */
  const report = async (
    error?: string,
    { id = 'lastro:consolidate:demo.t', ...more }: Record<string, string> = {},
  ) => {
    const notices: string[] = [];
    const deps = {
      serviceNow: { ...serviceNow, ...more },
      notice: ({ message }: Notice) => notices.push(message),
    };
    await reportOutcome(deps, { id, part: 'Lastro', title: 'Failed' }, { error, docs: 'docs' });
    return notices.join();
  };
  return { ...instance, report };
};

it("incident reporting leaves another team's incident alone if ServiceNow ignores the filter", async () => {
  using instance = await startInstance({ ignoresClause: true });
  await expect(probeServiceNow(instance.serviceNow)).rejects.toThrow('incident.correlation_id');
  expect(await instance.report()).toContain("not Lastro's");
  expect(await instance.report('boom')).toContain('INC1 is open');
  expect(await instance.report('boom')).toContain('INC1 is open');
  expect(await instance.report()).toContain('INC1 is resolved');
  expect(instance.rows[0]).toEqual(foreign);
});

it('an incident is resolved with the configured close code', async () => {
  const closeCode = 'Solved (Permanently)';
  using instance = await startInstance({ closeCode });
  await instance.report('boom');
  expect(await instance.report()).toContain('set servicenow.closeCode');
  expect(await instance.report(undefined, { closeCode })).toContain('INC1 is resolved');
});

it('an incident is not reported as resolved if ServiceNow did not change its state', async () => {
  using instance = await startInstance({ readOnly: 'state' });
  await instance.report('boom');
  expect(await instance.report()).toContain('left INC1 open');
});

it.each([`lastro:${'x'.repeat(120)}`, 'lastro:a^b'])(
  'a ServiceNow incident can be looked up and resolved even if its id is very long or contains the query separator ^: %s',
  async (id) => {
    using instance = await startInstance({});
    await instance.report('boom', { id });
    expect(await instance.report(undefined, { id: `${id}2` })).toBe('');
    expect(await instance.report(undefined, { id })).toContain('INC1 is resolved');
  },
);

it("incident reporting leaves another Lastro installation's incident alone, and treats one that names no installation as its own", async () => {
  using instance = await startInstance({});
  const at = (PUBLIC_URL: string) => ({
    installation:
      configuredServiceNow({ SERVICENOW_URL: instance.serviceNow.url, SERVICENOW_TOKEN: 't', PUBLIC_URL })
        ?.installation ?? '',
  });
  const [production, staging] = [at('https://desk.example'), at('https://staging.desk.example/')];
  expect(await instance.report('boom', production)).toContain('INC1 is open');
  expect(await instance.report(undefined, staging)).toBe('');
  expect(await instance.report()).toBe('');
  expect(await instance.report('boom', staging)).toContain('INC2 is open');
  expect(await instance.report(undefined, production)).toContain('INC1 is resolved');
  expect(await instance.report('boom')).toContain('INC3 is open');
  expect(await instance.report(undefined, production)).toContain('INC3 is resolved');
});

it('an incident whose state field ServiceNow hides counts as neither open nor resolved', async () => {
  using instance = await startInstance({ hidden: 'state' });
  await instance.report('boom');
  expect(await instance.report()).toContain('hides the state of INC1');
  expect(await instance.report('boom')).toContain('INC2 is open');
});

it("incident reporting warns if ServiceNow did not store an incident's correlation id", async () => {
  using instance = await startInstance({ readOnly: 'correlation_id' });
  expect(await instance.report('boom')).toContain('did not keep the correlation_id of INC1');
});

it('an incident is not resolved if ServiceNow hides the field that names its Lastro installation', async () => {
  using instance = await startInstance({ hidden: 'correlation_display' });
  await instance.report('boom', { installation: 'desk.example' });
  const notice = await instance.report(undefined, { installation: 'staging.desk.example' });
  expect(notice).toContain('hides the correlation_display of INC1');
  expect(instance.rows[1]?.state).toBe('1');
});

it('incident reporting warns if ServiceNow did not store which Lastro installation an incident belongs to', async () => {
  using instance = await startInstance({ readOnly: 'correlation_display' });
  const notice = await instance.report('boom', { installation: 'desk.example' });
  expect(notice).toContain('did not keep the correlation_display of INC1');
});

it('resolving an incident also resolves its duplicates', async () => {
  using instance = await startInstance({});
  await instance.report('boom');
  instance.rows.push({ ...instance.rows[1], sys_id: 's2', number: 'INC2' });
  await instance.report();
  expect(instance.rows.map(({ state }) => state)).toEqual(['2', '6', '6']);
});

it.each([
  [403, 'Denied: Bearer MARKER', 'ServiceNow returned 403 for GET'],
  [200, '{"result": MARKER', 'ServiceNow returned 200 for GET, but not an incident'],
  [
    400,
    '{"error":{"message":"Invalid table","detail":null}}',
    'ServiceNow returned 400 for GET: Invalid table',
  ],
])(
  "an error from a failed ServiceNow request quotes the response body only if it is in ServiceNow's error format: %i %s",
  async (status, body, message) => {
    await using server = createServer((_, response) =>
      response.writeHead(status, { connection: 'close' }).end(body),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await expect(probeServiceNow({ url, token: 'MARKER' })).rejects.toHaveProperty('message', message);
  },
);
