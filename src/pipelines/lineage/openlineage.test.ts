import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { other, series } from '../../../test/services/builders/lineage-pipelines.ts';
import { type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';
import { runEvent, runUuid } from './openlineage.ts';
import { type Dataset, pipelineLineage } from './pipeline-lineage.ts';
import { lineageReceiver, runEvents } from './send-lineage.ts';

let session: DuckSession;
let datasets: Dataset[];
beforeAll(async () => {
  session = await openDuckDb();
  datasets = await pipelineLineage(session.connection, [series, other]);
});
afterAll(() => session.close());

/**
 * The schemas below follow the OpenLineage specification: version 2-0-2 for events, and the facet versions
 * that it names.
 */
const facet = (properties: Record<string, unknown>, required: string[]) => ({
  type: 'object',
  required: ['_producer', '_schemaURL', ...required],
  properties: {
    _producer: { type: 'string', minLength: 1 },
    _schemaURL: {
      type: 'string',
      pattern: '^https://openlineage\\.io/spec/facets/\\d+-\\d+-\\d+/\\w+\\.json#/\\$defs/\\w+$',
    },
    ...properties,
  },
});
const inputField = {
  type: 'object',
  required: ['namespace', 'name', 'field'],
  properties: {
    namespace: { type: 'string' },
    name: { type: 'string' },
    field: { type: 'string' },
    transformations: {
      type: 'array',
      items: {
        type: 'object',
        required: ['type'],
        properties: {
          type: { type: 'string' },
          subtype: { type: 'string' },
          description: { type: 'string' },
          masking: { type: 'boolean' },
        },
      },
    },
  },
};
const dataset = {
  type: 'object',
  required: ['namespace', 'name'],
  properties: {
    namespace: { type: 'string', minLength: 1 },
    name: { type: 'string', minLength: 1 },
    facets: {
      type: 'object',
      additionalProperties: facet({}, []),
      properties: {
        schema: facet(
          {
            fields: {
              type: 'array',
              items: {
                type: 'object',
                required: ['name'],
                properties: { name: { type: 'string' }, type: { type: 'string' } },
              },
            },
          },
          [],
        ),
        dataSource: facet(
          { name: { type: 'string' }, uri: { type: 'string', pattern: '^[a-z][a-z0-9+.-]*:' } },
          [],
        ),
        columnLineage: facet(
          {
            fields: {
              type: 'object',
              additionalProperties: {
                type: 'object',
                required: ['inputFields'],
                properties: { inputFields: { type: 'array', items: inputField } },
              },
            },
            dataset: { type: 'array', items: inputField },
          },
          ['fields'],
        ),
      },
    },
    outputFacets: { type: 'object', additionalProperties: facet({}, []) },
  },
};
const runEventSchema = {
  type: 'object',
  required: ['eventTime', 'producer', 'schemaURL', 'run', 'job'],
  additionalProperties: false,
  properties: {
    eventType: { enum: ['START', 'RUNNING', 'COMPLETE', 'ABORT', 'FAIL', 'OTHER'] },
    eventTime: { type: 'string', pattern: '^\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d+)?Z$' },
    producer: { type: 'string', pattern: '^[a-z][a-z0-9+.-]*:' },
    schemaURL: { const: 'https://openlineage.io/spec/2-0-2/OpenLineage.json#/$defs/RunEvent' },
    run: {
      type: 'object',
      required: ['runId'],
      properties: {
        runId: {
          type: 'string',
          pattern: '^[0-9a-f]{8}-[0-9a-f]{4}-[1-8][0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$',
        },
        facets: { type: 'object', additionalProperties: facet({}, []) },
      },
    },
    job: {
      type: 'object',
      required: ['namespace', 'name'],
      properties: {
        namespace: { type: 'string' },
        name: { type: 'string' },
        facets: {
          type: 'object',
          additionalProperties: facet({}, []),
          properties: { sql: facet({ query: { type: 'string' } }, ['query']) },
        },
      },
    },
    inputs: { type: 'array', items: dataset },
    outputs: { type: 'array', items: dataset },
  },
};

const places = {
  lake: 'file:///var/lastro/lake',
  addressOf: (pipeline: string) =>
    pipeline === 'series' ? 'http://127.0.0.1:8081/apis/sgs/dados/{slice.serie}?de={from}' : undefined,
};
const event = (name: string, more: Partial<Parameters<typeof runEvent>[0]> = {}) => {
  const output = datasets.find((each) => each.name === name);
  if (!output) throw new Error(`no dataset ${name}`);
  const step = {
    eventType: 'COMPLETE',
    at: new Date('2024-01-02T02:00:00Z'),
    runId: 'run_1',
    output,
    rows: 3,
  } as const;
  return runEvent({ ...step, ...more }, datasets, places);
};

describe('OpenLineage events', () => {
  it('produces events that conform to the specification for every step of a pipeline', () => {
    const validate = new Ajv2020({ strict: false, allErrors: true }).compile(runEventSchema);
    for (const { name, layer } of datasets) {
      if (layer === 'source') continue;
      for (const one of [
        event(name),
        event(name, { eventType: 'START' }),
        event(name, { eventType: 'FAIL', error: 'it broke' }),
      ]) {
        expect(validate(JSON.parse(JSON.stringify(one))), JSON.stringify(validate.errors)).toBe(true);
      }
    }
  });

  it('includes the lake location, the source host and the transformation of each column in an event', () => {
    const { inputs, outputs, job, run } = event('gold.mensal');
    expect(job).toMatchObject({ namespace: 'lastro', name: 'series.gold.mensal' });
    expect(run.runId).toBe(runUuid('run_1 gold.mensal'));
    expect(inputs.map(({ namespace, name }) => [namespace, name])).toEqual([[places.lake, 'silver.series']]);
    expect(outputs[0]?.facets.columnLineage).toMatchObject({
      fields: {
        soma: {
          inputFields: [
            {
              namespace: places.lake,
              name: 'silver.series',
              field: 'taxa',
              transformations: [{ type: 'DIRECT', subtype: 'AGGREGATION' }],
            },
          ],
        },
      },
      dataset: [{ field: 'data', transformations: [{ type: 'INDIRECT', subtype: 'GROUP_BY' }] }],
    });
    expect(event('bronze.series').inputs[0]).toMatchObject({
      namespace: 'http://127.0.0.1:8081',
      name: '/apis/sgs/dados/{slice.serie}',
    });
  });
});

describe('runEvents', () => {
  const at = new Date('2024-01-02T02:00:10Z');
  const window = { runId: 'run_1', cadence: 'daily', from: null, to: null } as const;
  const told = (run: Partial<Parameters<typeof runEvents>[0]>): string[] =>
    runEvents({ pipeline: 'series', windows: [], gold: [], ...run }, datasets, places, at).map(
      ({ eventType, eventTime, job }) => `${eventType} ${job.name} ${eventTime.slice(17, 19)}`,
    );

  it('emits a start and an end event for every pipeline step that processed data', () => {
    const done = { ...window, state: 'done' as const, report: { added: 3, seconds: 4 } };
    const gold = [
      { gold: 'mensal', state: 'done' as const, rows: 1 },
      { gold: 'anual', state: 'current' as const, rows: 0 },
    ];
    expect(told({ windows: [done], gold })).toEqual([
      'START series.bronze.series 06',
      'COMPLETE series.bronze.series 10',
      'START series.silver.series 06',
      'COMPLETE series.silver.series 10',
      'START series.gold.mensal 10',
      'COMPLETE series.gold.mensal 10',
    ]);
    expect(told({})).toEqual([]);
  });

  it('emits failure events with personal data masked, and no bronze events for a rebuild', () => {
    const failed = { ...window, state: 'failed' as const, report: {}, error: 'status 500' };
    expect(told({ windows: [failed] }).filter((text) => text.startsWith('FAIL'))).toHaveLength(2);
    const personal = event('silver.series', { error: 'GET /contas/529.982.247-25: status 500' });
    expect(JSON.stringify(personal)).not.toContain('529');
    const rebuilt = { ...window, cadence: 'silver' as const, state: 'done' as const, report: {} };
    expect(told({ windows: [rebuilt] })).toEqual([
      'START series.silver.series 10',
      'COMPLETE series.silver.series 10',
    ]);
  });
});

describe('lineageReceiver', () => {
  let server: Server;
  let folder: string;
  const got: { path: string | undefined; key: string | undefined; body: string }[] = [];
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'lastro-lineage-'));
    server = createServer(async (request, response) => {
      const parts: Buffer[] = [];
      for await (const part of request as AsyncIterable<Buffer>) parts.push(part);
      got.push({
        path: request.url,
        key: request.headers.authorization,
        body: Buffer.concat(parts).toString(),
      });
      response.writeHead(request.url?.includes('broken') ? 503 : 201).end('{}');
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  });
  afterAll(async () => {
    server.close();
    server.closeAllConnections();
    await rm(folder, { recursive: true });
  });
  const url = (): string => `http://127.0.0.1:${(server.address() as AddressInfo).port}`;

  it('posts events to a server with the API key', async () => {
    const events = [event('silver.series'), event('gold.mensal')];
    expect(await lineageReceiver({ url: url(), apiKey: 'chave' })(events)).toEqual([]);
    expect(got.map(({ path, key }) => [path, key])).toEqual([
      ['/api/v1/lineage', 'Bearer chave'],
      ['/api/v1/lineage', 'Bearer chave'],
    ]);
    expect(JSON.parse(got[1]?.body ?? '')).toEqual(JSON.parse(JSON.stringify(events[1])));
  });

  it('appends events to a file', async () => {
    const file = join(folder, 'events.ndjson');
    const send = lineageReceiver({ url: pathToFileURL(file).href });
    await send([event('silver.series')]);
    expect(await send([event('gold.mensal'), event('gold.anual')])).toEqual([]);
    expect((await readFile(file, 'utf8')).trimEnd().split('\n')).toHaveLength(3);
    const nowhere = lineageReceiver({ url: pathToFileURL(join(folder, 'none', 'x')).href });
    expect(await nowhere([event('gold.anual')])).toEqual([expect.stringContaining('ENOENT')]);
  });

  it('reports undelivered events without throwing if the server is down, slow or rejects them', async () => {
    const events = [event('silver.series'), event('gold.mensal')];
    const dead = await lineageReceiver({ url: 'http://127.0.0.1:9' })(events);
    expect(dead).toHaveLength(2);
    expect(dead[0]).toContain('could not deliver the lineage event COMPLETE of series.silver.series');
    const before = got.length;
    expect(await lineageReceiver({ url: `${url()}/broken` })(events)).toEqual([
      expect.stringContaining('found 503'),
      expect.stringContaining('found 503'),
    ]);
    expect(got.length).toBe(before + 1);
    const silent = createServer(() => {});
    await new Promise<void>((resolve) => silent.listen(0, '127.0.0.1', resolve));
    const slow = `http://127.0.0.1:${(silent.address() as AddressInfo).port}`;
    expect(await lineageReceiver({ url: slow, timeoutMs: 50 })(events)).toHaveLength(2);
    silent.close();
    silent.closeAllConnections();
  });
});
