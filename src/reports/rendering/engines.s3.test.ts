// @module-tag slow
import { mkdtemp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import { makeArchivedOrders } from '../../../sandbox/archived-orders.ts';
import { parseExecute } from '../../../test/services/servers/emulated-engine.ts';
import { columnsOf, difference } from '../../../test/services/suites/report-cases.ts';
import {
  emulatedEngines,
  onEngine,
  openReportEngineFixture,
  type ReportEngineFixture,
  scratch,
} from '../../../test/services/suites/report-engines.ts';
import { readReport } from '../../../test/services/suites/report-files.ts';
import { expectedRows, type SourceRow } from '../../../test/services/suites/report-oracle.ts';
import { everyType, reportSuite } from '../../../test/services/suites/report-suite.ts';
import type { CurrentOrderRow } from '../../archive/archive.ts';
import type { LakeEngine } from '../../lake/query/engine.ts';
import type { ProduceDeps, ReportRequest, ReportViewer } from '../contract.ts';
import { produceReport } from '../reports.ts';

let fixture: ReportEngineFixture;
let rows: SourceRow[];
beforeAll(async () => {
  fixture = await openReportEngineFixture();
  rows = await fixture.rows();
});
afterAll(() => fixture.close());
beforeEach(() => {
  fixture.trino.requests.splice(0);
  fixture.trino.cancelled.splice(0);
  fixture.athena.calls.splice(0);
  fixture.athena.stopped.splice(0);
});

const left = async (): Promise<string[]> =>
  (await Array.fromAsync(fixture.store.list('reports/'))).map(({ key }) => key);

// Only NDJSON is tested here, because a query engine only selects the orders: masking and formatting happen
// afterwards, and JSON travels as plain text. render.crash.test.ts covers every combination.
for (const [at, [name, open]] of emulatedEngines.entries())
  reportSuite(name, () => onEngine(fixture, open), [
    { formats: ['ndjson'], ...everyType, ...(at === 0 ? {} : { kinds: ['area-orders'] }) },
  ]);

const everyone: ReportViewer = { areas: 'all', clients: 'all', unmasked: true, scopes: [] };
const area: Pick<ReportRequest, 'kind' | 'parameters'> = {
  kind: 'area-orders',
  parameters: { areaId: 'ARE01' },
};

type Making = {
  deps?: Partial<ProduceDeps>;
  viewer?: ReportViewer;
  signal?: AbortSignal;
};

const produce = async (
  engine: LakeEngine,
  request: Pick<ReportRequest, 'kind' | 'parameters'> & Partial<ReportRequest>,
  { deps, viewer = everyone, signal = new AbortController().signal }: Making = {},
) => {
  const folder = await mkdtemp(join(fixture.folder, 'file-'));
  const made = produceReport(
    { ...fixture.deps, engine, ...deps },
    { request: { format: 'ndjson', options: {}, ...request }, viewer, asOf: new Date() },
    { folder, scratch, signal },
  );
  const produced = await made.catch(async (error: unknown) => {
    expect(await readdir(folder)).toEqual([]);
    throw error;
  });
  return readReport(produced.path, 'ndjson', columnsOf(request.kind));
};

const started = () =>
  fixture.athena.calls.flatMap(({ action, input }) =>
    action === 'StartQueryExecution'
      ? [{ sql: String(input.QueryString), parameters: (input.ExecutionParameters ?? []) as string[] }]
      : [],
  );

// Athena's two modes, paged results and UNLOAD, behave the same until the row count is known. UNLOAD has its
// own tests below.
describe.each(emulatedEngines.slice(0, 2))(
  'generating a report through the remote query engine %s',
  (name, open) => {
    let engine: LakeEngine;
    beforeAll(() => {
      engine = open(fixture);
    });
    afterAll(() => engine.close());
    const isTrino = name.startsWith('Trino');

    /** Returns the statements sent to the engine, with their parameters. */
    const statements = (): { sql: string; parameters: string[] }[] =>
      isTrino
        ? fixture.trino.requests
            .filter(({ method }) => method === 'POST')
            .map(({ body }) => parseExecute(body))
            .map(({ sql, literals }) => ({ sql, parameters: literals }))
        : started();

    it("sends the viewer's rights and the request's filters as bound parameters", async () => {
      const client = "O'Brien'); DROP TABLE x; --";
      await produce(
        engine,
        {
          kind: 'participant-orders',
          parameters: { participantId: client },
          from: '2026-09-05T00:00:00.000Z',
          to: '2026-10-05T00:00:00.000Z',
        },
        { viewer: { ...everyone, areas: ['ARE01', "A'2"] } },
      );
      expect(statements()).toHaveLength(1);
      for (const { sql, parameters } of statements()) {
        expect(sql).toMatch(/FOR VERSION AS OF \d+ WHERE \("area_id" IN \(\?, \?\)\) AND /);
        expect(sql).not.toContain('Brien');
        expect(parameters).toEqual([
          "'ARE01'",
          "'A''2'",
          "'2026-09-05T00:00:00.000Z'",
          "'2026-10-05T00:00:00.000Z'",
          "'O''Brien''); DROP TABLE x; --'",
        ]);
      }
    });

    it('a report waits for a query engine that does not know the newest table snapshot yet', async () => {
      fixture.played.forget(1);
      expect((await produce(engine, area)).length).toBeGreaterThan(0);
    });

    it('a report fails, instead of being empty, if the query engine fails', async () => {
      if (isTrino) fixture.trino.spoil(500);
      else fixture.athena.spoil({ status: 500, type: 'InternalServerException' }, ...internal);
      await expect(produce(engine, area)).rejects.toThrow(isTrino ? /returned 500/ : /InternalServer/);
      expect(await left()).toEqual([]);
    });

    it("stops the engine's query when the report is cancelled", async () => {
      const stop = new AbortController();
      const cancelled = produce(
        {
          ...engine,
          query: (sql, options) => engine.query(sql.replace('count(*) AS n', 'count(*) AS endless'), options),
        },
        area,
        { signal: stop.signal },
      );
      await expect.poll(() => statements().length).toBe(1);
      stop.abort(new Error('cancelled'));
      await expect(cancelled).rejects.toThrow('cancelled');
      const ended = isTrino ? fixture.trino.cancelled : fixture.athena.stopped;
      await expect.poll(() => ended.length).toBe(1);
      expect(await left()).toEqual([]);
    });
  },
);

describe('a report on any engine', () => {
  let engine: LakeEngine;
  beforeAll(() => {
    engine = fixture.openTrino();
  });
  afterAll(() => engine.close());

  it('a report includes only the orders that the viewer may see', async () => {
    const client = rows.find((row) => row.area_id === 'ARE01')?.cliente_requisitante_id ?? '';
    const wanted = (row: SourceRow): boolean =>
      row.cliente_requisitante_id === client || (row.cliente_participante_id?.includes(client) ?? false);
    const request = { kind: 'client-orders', parameters: { clientId: client } };
    const own = await produce(engine, request, {
      viewer: { ...everyone, areas: ['ARE01'], clients: [client, 'x'] },
    });
    const filter = (row: SourceRow): boolean => wanted(row) && row.area_id === 'ARE01';
    expect(difference(own, expectedRows('client-orders', rows, { filter, unmasked: true }))).toEqual({
      missing: [],
      foreign: [],
    });
    expect(await produce(engine, request, { viewer: { ...everyone, areas: [] } })).toEqual([]);
  });

  it('a report includes an order exactly once if the order is archived while the report runs', async () => {
    const [first] = rows.filter((row) => row.area_id === 'ARE01');
    if (!first) throw new Error('expected an order');
    const { arquivado_em: _, ...current } = first;
    const currentOrders = async function* (): AsyncGenerator<CurrentOrderRow> {
      const created = new Date(first.data_criacao).toISOString();
      yield { ...current, data_criacao: created, hash_versao: 'h', status_ordem: 'pendente', versao: '99' };
      // Archive another month of orders after the report has read the unarchived ones. The query engine must
      // use the resulting archive snapshot.
      await archiveMore();
    };
    const found = await produce(engine, area, { deps: { currentOrders } });
    rows = await fixture.rows();
    const expected = rows.filter((row) => row.area_id === 'ARE01');
    expect(found).toHaveLength(expected.length);
    expect(found.filter((row) => row.ordem_id === first.ordem_id)).toMatchObject([
      { status_ordem: 'pendente' },
    ]);
  });
});

let year = 2027;
/** Archives ten more orders. Each call uses a different month and random seed. */
const archiveMore = async (): Promise<void> => {
  const options = { count: 10, months: 1, areas: 2, lastMonth: `${year}-01`, seed: year };
  year += 1;
  await makeArchivedOrders({ ...fixture, pool: fixture.database.pool, files: fixture.deps.files }, options);
};

/** Athena internal errors, enough to exhaust the AWS SDK's retries. */
const internal = Array.from({ length: 5 }, () => ({ status: 500, type: 'InternalServerException' }));

describe('Athena', () => {
  it('retries when Athena throttles, and leaves no temporary objects in the object store', async () => {
    const engine = fixture.openAthena(0);
    const busy = { status: 400, type: 'TooManyRequestsException' };
    fixture.athena.spoil(busy, busy);
    expect((await produce(engine, area)).length).toBeGreaterThan(0);
    const tokens = fixture.athena.calls
      .filter(({ action }) => action === 'StartQueryExecution')
      .map(({ input }) => input.ClientRequestToken);
    // The three attempts of the throttled call share one idempotency token, so Athena starts only one query
    // for them.
    expect([tokens.length, new Set(tokens).size]).toEqual([4, 2]);
    expect(started().at(-1)?.sql).toMatch(/^UNLOAD \(SELECT .* TO 's3:\/\/desk\/lake\/reports\//s);
    expect(await left()).toEqual([]);
    await engine.close();
  });

  it("fails the report if Athena's UNLOAD output lacks a file or a row", async () => {
    const engine = fixture.openAthena(0);
    fixture.spoilUnload('file');
    await expect(produce(engine, area)).rejects.toThrow(/3 files listed in Athena's manifest, found 2/);
    fixture.spoilUnload('row');
    await expect(produce(engine, area)).rejects.toThrow(/counted \d+ archived orders but returned 1/);
    expect(await left()).toEqual([]);
    await engine.close();
  });
});
