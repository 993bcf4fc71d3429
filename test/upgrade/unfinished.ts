// Upgrades an installation that has unfinished work and uses an external PostgreSQL, S3 and partner services.
// The old release's sandbox provides the partner services before and after the upgrade.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { startEmbeddedPostgres } from '../../src/platform/postgres/embedded.ts';
import { startPlainS3 } from '../services/servers/s3.ts';
import { type Check, openChecks } from './checks.ts';
import { type Lastro, newSite, openLastro, put, type Site, until } from './driver.ts';
import { checkout, installRelease, type Version } from './releases.ts';
import { serveSources, writeBranchesPipeline, writeEvents } from './sources.ts';
import { archiveOrders } from './stores/archive.ts';
import { waitForSeal } from './stores/audit.ts';
import { endedReport, makeReport, reportRequest, reportScopes } from './stores/reports.ts';

const silverSql = 'SELECT count(*) AS n, sum(valor) AS total FROM silver.bcb_sgs';

const place = async (lastro: Lastro, body: object): Promise<string> => {
  const response = await lastro.http('POST', '/v1/orders', { body });
  assert.equal(response.status, 201, JSON.stringify(response.body));
  return response.body.orderKey;
};

/** Sends requests to an API during `work`, because one that is idle for ten seconds holds no database connection. */
const whileConnected = async <T>(lastro: Lastro, work: () => Promise<T>): Promise<T> => {
  await lastro.http('GET', '/v1/orders');

  const result = work();
  const ended = result.then(() => true);
  while (!(await Promise.race([ended, sleep(1_000, false)]))) await lastro.http('GET', '/v1/orders');

  return result;
};

const waitingFor = (lastro: Lastro, key: string, reason: string) =>
  until(`${key} to wait with ${reason}`, async () => {
    const { body } = await lastro.http('GET', `/v1/orders/${key}`);
    return body.waiting?.reason === reason && body;
  });

/**
 * Returns the latest runs of the pipeline `bcb_sgs`, without the gold table runs that release 0.1.0 also
 * lists.
 */
const silverRuns = async (lastro: Lastro) => {
  const [{ lastRuns }] = JSON.parse((await lastro.run('pipeline', 'status', 'bcb_sgs', '--json')).stdout);
  return lastRuns.filter(({ kind }) => kind !== 'gold' && kind !== 'transform');
};

const runTwoBackfills = async (old: Lastro) => {
  await using _ = await serveSources(old.site);
  await old.text('pipeline', 'backfill', 'bcb_sgs', '--from', '2024-01-01', '--to', '2024-02-01');
  const silver = await old.json('sql', silverSql);
  const [{ runId }] = await silverRuns(old);
  await old.text('pipeline', 'backfill', 'bcb_sgs', '--from', '2024-02-01', '--to', '2024-03-01');
  return { silver, runId, runs: (await silverRuns(old)).length };
};

/** Leaves orders that wait, jobs in the queue and a schedule that is due. The API is still running afterwards. */
const leaveWork = async (old: Lastro, partners: Lastro, version: Version) => {
  writeEvents(old.site);
  writeBranchesPipeline(old.site);
  await archiveOrders(old);
  const [stopApi, stopWorker] = [await old.serve(['api']), await old.serve(['worker'])];
  const cases = await partners.json('sandbox', 'cases');
  const decided = await place(old, cases[0].request);
  await old.decided(decided);
  const reviews = [];
  for (const { request, reason } of await partners.json('sandbox', 'cases', '--undetermined'))
    if (reason === 'needs_review') {
      const { orderKey, parties } = await waitingFor(old, await place(old, request), reason);
      reviews.push({
        orderKey,
        doubts: parties.flatMap(({ doubts }, party) => doubts.map((doubt) => ({ ...doubt, party }))),
      });
    }
  const report = await makeReport(old);
  await waitForSeal(old);
  await partners.text('sandbox', 'faults', 'add', 'powers', 'outage');
  const waiting = await place(old, cases[1].request);
  await waitingFor(old, waiting, 'waiting_partner');
  await stopWorker();
  const pipeline = await runTwoBackfills(old);

  const draft = await place(old, cases[0].request);
  const body = { ...reportRequest, format: 'ndjson' };
  const queued = (await old.http('POST', '/v1/reports', { scope: reportScopes, body })).body.reportId;
  await old.text(
    'consolidate',
    'schedule',
    'add',
    'inputs/events',
    '--table',
    'kept.events',
    '--cron',
    '* * * * *',
  );
  if (version === '0.1.0')
    await old.text('report', 'rights', 'withdraw', 'area-CRD02', '--reason', 'Chave vazada');
  return { pipeline, cases, decided, reviews, report, waiting, draft, queued, stopApi };
};

type Work = Awaited<ReturnType<typeof leaveWork>>;

const checkPipeline = async (lastro: Lastro, check: Check, { pipeline }: Work): Promise<void> => {
  await check('pipeline status lists the old runs', async () => {
    assert.notEqual(pipeline.runs, 0);
    assert.ok((await silverRuns(lastro)).length >= pipeline.runs);
  });
  await check('a pipeline rolls back to an old run', async () => {
    assert.notDeepEqual(await lastro.json('sql', silverSql), pipeline.silver);
    const { windows } = await lastro.json('pipeline', 'rollback', 'bcb_sgs', '--to', pipeline.runId);
    assert.notEqual(windows.length, 0);
    assert.deepEqual(await lastro.json('sql', silverSql), pipeline.silver);
  });
};

const checkOrders = async (lastro: Lastro, check: Check, work: Work, version: Version): Promise<void> => {
  for (const name of ['draft', 'waiting'] as const)
    await check(`the ${name} order is decided`, async () =>
      assert.equal((await lastro.decided(work[name])).status, 'completed'),
    );
  // Skip reviews about an unknown spouse, which need an answer of the kind `relative` since 0.3.0; see
  // the notes in releases/.
  const reviews = work.reviews.filter(
    ({ doubts }) => doubts.length > 0 && !doubts.some(({ text }) => /cônjuge/i.test(text ?? '')),
  );
  for (const { orderKey, doubts } of reviews)
    await check(`one review decides an order that waited for a ${doubts[0].kind}`, async () => {
      const settlements = doubts.map(({ party, kind, person, reservation, rule }) => ({
        party,
        outcome: 'does_not_apply',
        ...(kind === 'rule' ? { kind, rule } : { kind, person, reservation }),
      }));
      const body = { reason: 'Conferido no contrato social', evidence: 'Protocolo 1', settlements };
      const review = await lastro.http('POST', `/v1/orders/${orderKey}/review`, {
        scope: 'orders:read orders:review',
        body,
      });
      assert.ok(review.status < 300, JSON.stringify(review.body));
      assert.notEqual((await lastro.decided(orderKey)).failureReason, 'undetermined');
    });
  await check("the old release's cases get the same decisions from its partners", async () => {
    const cases = work.cases.filter(({ expect }) => expect.verdict);
    const keys = [];
    for (const { request } of cases) keys.push(await place(lastro, request));
    for (const [index, { name, expect, request }] of cases.entries()) {
      // Since 0.4.0 a guarantor company needs the power `sign_guarantee`, which the sandbox partners of
      // earlier releases grant to nobody; see the notes in releases/.
      const lacksPower =
        ['0.1.0', '0.2.0', '0.3.0'].includes(version) &&
        request.guarantors?.some(({ type }) => type === 'company');
      // The `people` service of 0.1.0's sandbox has only representatives, and an individual must be on record.
      const isUnknown =
        version === '0.1.0' && expect.verdict === 'quorum' && request.requester.type === 'person';
      const expected =
        (lacksPower && 'no_rule') || (isUnknown && 'person_unknown') || (expect.failureReason ?? null);
      assert.equal((await lastro.decided(keys[index])).failureReason, expected, name);
    }
  });
  await check('old orders reach gold.envelopes', () =>
    until('the export', async () => {
      const sql = `SELECT * FROM gold.envelopes WHERE envelope_id = '${work.decided}' AND coro_completo AND numero_participantes > 1`;
      const { code, stdout } = await lastro.run('sql', sql, '--json');
      return code === 0 && JSON.parse(stdout).length === 1;
    }),
  );
};

const checkReports = async (
  lastro: Lastro,
  check: Check,
  { report, queued }: Work,
  version: Version,
): Promise<void> => {
  await check('the queued report is made', async () =>
    assert.equal((await endedReport(lastro, queued)).status, 'completed'),
  );
  await check('the stored report downloads from S3', async () => {
    const file = await lastro.http('GET', `/v1/reports/${report.reportId}/download`, { scope: reportScopes });
    assert.equal(hash('sha256', file.body), report.sha256);
  });
  if (version !== '0.1.0') return;
  await check('two options give the lines of the old report, followed by newer columns', async () => {
    const again = await makeReport(lastro, {
      ...reportRequest,
      options: { timeZone: 'UTC', deskOrders: false },
    });
    const lines = async (id: string): Promise<string[]> =>
      (await lastro.http('GET', `/v1/reports/${id}/download`, { scope: reportScopes })).body.split('\r\n');
    const [before, after] = [await lines(report.reportId), await lines(again.reportId)];
    assert.ok(before.length > 2);
    assert.deepEqual(
      after.map((line, index) => line.slice(0, before[index]?.length)),
      before,
    );
    assert.equal(again.rows, report.rows);
  });
  await check('a withdrawn right stays withdrawn for reports only', async () => {
    const status = async (path: string) =>
      (await lastro.http('GET', path, { area: 'CRD02', scope: 'orders:read reports:read' })).status;
    assert.deepEqual([await status('/v1/reports'), await status('/v1/orders')], [403, 200]);
  });
};

const checkAfterUpgrade = async (
  lastro: Lastro,
  check: Check,
  work: Work,
  version: Version,
): Promise<void> => {
  await checkPipeline(lastro, check, work);
  put(lastro.site, 'inputs/events/later.json', '{"id":99}');
  await Promise.all([lastro.serve(['api']), lastro.serve(['worker'])]);
  await checkReports(lastro, check, work, version);
  await checkOrders(lastro, check, work, version);
  await check('the consolidation schedule runs', () =>
    until('a scheduled run', async () =>
      (await lastro.json('consolidate', 'runs')).some(({ state }) => state === 'done'),
    ),
  );
  await check('old and new seals on S3 verify', async () =>
    assert.equal((await lastro.json('audit', 'verify')).intact, true),
  );
  await check('no job died', async () => {
    // Ignore pipeline jobs, because the built-in pipelines have no source in this test.
    const dead = (await lastro.json('jobs', 'dead')).filter(({ queue }) => !queue.startsWith('pipeline'));
    assert.deepEqual(dead, []);
  });
};

/** The changelog's step for partners that offer only the operations of 0.1.0. */
const declareLackingOperations = (site: Site): void => {
  const url = site.env.PARTNERS_URL;
  const partners = {
    people: { url, lacks: ['civilRecords'] },
    registry: { url, lacks: ['companies'] },
    notifications: { url, lacks: ['arrivals'] },
  };

  put(site, 'connections.yml', { partners });
  site.env.LASTRO_CONNECTIONS = 'connections.yml';
};

/** Runs the scenario in `folder`, and prints how many of its checks passed. */
export const upgradeUnfinishedWork = async (version: Version, folder: string): Promise<void> => {
  await using stack = new AsyncDisposableStack();
  const root = installRelease(version);
  const site = await newSite(folder);
  const postgres = stack.adopt(await startEmbeddedPostgres({ home: join(folder, 'server') }), ({ stop }) =>
    stop(),
  );
  const s3 = stack.adopt(await startPlainS3(), ({ close }) => close());
  const sandboxAt = async (release: string, port: number): Promise<Lastro> => {
    const home = join(folder, `sandbox-${port}`);
    const env = { ...site.env, LASTRO_SANDBOX_PORT: String(port), LASTRO_HOME: home };
    const sandbox = stack.use(openLastro(release, { ...site, env }));
    await sandbox.serve(['--port', port, '--home', home], 'sandbox/main.ts');
    return sandbox;
  };
  const [issuer, partners] = [
    await sandboxAt(checkout, site.ports.sandbox),
    await sandboxAt(root, site.ports.partners),
  ];
  const [old, current] = [root, checkout].map((release) => stack.use(openLastro(release, site, issuer)));
  Object.assign(site.env, version === '0.1.0' ? {} : await old.json('secrets', 'new'), {
    DATABASE_URL: postgres.url,
    OBJECT_STORE: 's3://lake/lastro',
    AWS_ENDPOINT_URL: s3.endpoint,
    AWS_ACCESS_KEY_ID: s3.credentials.accessKeyId,
    AWS_SECRET_ACCESS_KEY: s3.credentials.secretAccessKey,
    OIDC_ISSUER: `http://127.0.0.1:${site.ports.sandbox}/oidc`,
    PARTNERS_URL: `http://127.0.0.1:${site.ports.partners}`,
    PARTNERS_TIMEOUT_MS: '30000',
  });
  const work = await leaveWork(old, partners, version);

  const { check, summarise } = openChecks(`unfinished work of ${version}, on DATABASE_URL and S3`);
  if (version === '0.1.0') {
    await check('a start asks for the upgrade', async () =>
      assert.match((await current.run('tables')).stderr, /lastro schema upgrade/),
    );
    await check('the upgrade waits for old processes', async () => {
      const { stderr } = await whileConnected(old, () => current.run('schema', 'upgrade'));
      assert.match(stderr, /still connected/);
    });
  }
  await work.stopApi();
  if (version === '0.1.0') declareLackingOperations(site);
  await current.text('schema', 'upgrade');
  await partners.text('sandbox', 'faults', 'clear');
  await checkAfterUpgrade(current, check, work, version);
  summarise();
};
