import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { listQuarantine } from '../../../test/consolidate/quarantine.ts';
import {
  type ConsolidateFixture,
  eachTestConsolidates,
  eventsTable,
} from '../../../test/services/builders/consolidate.ts';
import { parseDomain } from '../domains/models.ts';
import { replayQuarantine } from '../replay.ts';
import { loadEventSchemas, openEventCheck } from './event-schemas.ts';

let fixture: ConsolidateFixture;
eachTestConsolidates((made) => {
  ({ fixture } = made);
});

const schema = {
  $schema: 'http://json-schema.org/draft-07/schema#',
  required: ['id'],
  properties: {
    frete: { type: 'number', multipleOf: 0.01 },
    dia: { format: 'date' },
    porCliente: { additionalProperties: { type: 'integer' } },
  },
};

const schemasIn = async (files: Record<string, unknown>) => {
  const folder = join(fixture.folder, 'schemas');
  await mkdir(folder, { recursive: true });
  for (const [name, content] of Object.entries(files)) {
    await writeFile(join(folder, name), JSON.stringify(content));
  }
  return loadEventSchemas(folder);
};

it('quarantines the events that break their topic’s schema, builds the domain, and replays only valid ones', async () => {
  const schemas = await schemasIn({ 'pedidos.schema.json': schema });
  const sql = `-- key: id
    SELECT payload ->> '$.id' AS id, CAST(payload ->> '$.frete' AS DECIMAL(18, 2)) AS frete
    FROM events WHERE topic = 'pedidos'`;
  const domains = [parseDomain('pedidos.sql', sql.trimStart())];
  const events = [
    { id: 1, frete: 1234567.07 },
    { id: 2, frete: 'n/d' },
    { frete: 1 },
    { id: 4, frete: 9.571 },
    { id: 5, dia: '2026-02-30' },
    { id: 6, porCliente: { '90000000094': 'x' } },
  ];
  await fixture.put('pedidos+0+0000000010.json', events.map((each) => JSON.stringify(each)).join('\n'));
  await fixture.put('outros+0+0000000000.json', '{"frete":"n/d"}');

  const { summary, domains: built } = await fixture.run({ schemas, domains });

  expect(summary).toMatchObject({ rows: 2, quarantined: 5, gaps: 0 });
  expect(built).toMatchObject([{ rows: 1 }]);
  const entries = await listQuarantine(fixture.deps, eventsTable);
  expect(entries.map(({ kafkaOffset, reason }) => [kafkaOffset, reason])).toEqual([
    [11, 'schema: frete must be number'],
    [12, "schema: the document must have required property 'id'"],
    [13, 'schema: frete must be multiple of 0.01'],
    [14, 'schema: dia must match format "date"'],
    [15, 'schema: porCliente.* must be integer'],
  ]);

  const all = { table: eventsTable, filter: {} };
  expect((await replayQuarantine(fixture.deps, all)).stillBad).toHaveLength(5);
  expect((await replayQuarantine({ ...fixture.deps, schemas }, all)).stillBad).toHaveLength(5);

  const replacement = Buffer.from('{"id":2,"frete":3}');
  const corrected = { table: eventsTable, filter: { id: entries[0]?.id }, replacement };
  expect(await replayQuarantine({ ...fixture.deps, schemas, domains }, corrected)).toMatchObject({ rows: 1 });
  expect(await fixture.rows('kconnect.pedidos')).toHaveLength(2);
});

it('refuses a folder without schemas, and an invalid schema', async () => {
  await expect(schemasIn({ 'pedidos.json': schema })).rejects.toThrow('has no file named TOPIC.schema.json');
  await expect(schemasIn({ 'pedidos.schema.json': { type: 'decimal' } })).rejects.toThrow(
    'pedidos.schema.json: expected a JSON Schema',
  );
});

const reasonsOf = async (files: Record<string, unknown>, documents: readonly unknown[]) => {
  const check = await openEventCheck(await schemasIn(files));
  return documents.map((document) => {
    const bytes = Buffer.from(JSON.stringify(document));
    return check('pix', { bytes, from: 0, to: bytes.length })?.reason.replace('schema: ', '');
  });
};

it('checks the events inside a string or an array, unless the document itself is valid', async () => {
  const [valid, invalid] = [{ id: 1 }, { id: 'x' }];
  const event = { type: 'object', properties: { id: { type: 'integer' } } };
  const wrapped = [JSON.stringify(valid), [valid, JSON.stringify(valid)], JSON.stringify([valid])];

  expect(await reasonsOf({ 'pix.schema.json': event }, wrapped)).toEqual([undefined, undefined, undefined]);
  expect(
    await reasonsOf({ 'pix.schema.json': event }, [JSON.stringify(invalid), [valid, invalid], 'text', []]),
  ).toEqual([
    'id must be integer',
    'id must be integer',
    'the document must be object',
    'the document must be object',
  ]);
  expect(await reasonsOf({ 'pix.schema.json': { type: 'string' } }, [JSON.stringify(invalid)])).toEqual([
    undefined,
  ]);
});

it("reads a schema as Confluent's registry gives it", async () => {
  const generated = {
    type: 'object',
    properties: {
      valor: { oneOf: [{ type: 'null' }, { type: 'number', multipleOf: 0.01 }] },
      cpf: { type: 'string', pattern: '^\\d{9}\\-\\d{2}$' },
      par: { items: [{ type: 'integer' }, { type: 'string' }] },
      endereco: { $ref: 'endereco.json' },
    },
  };
  const files = {
    'pix-value.schema.json': {
      subject: 'pix-value',
      version: 1,
      id: 7,
      schemaType: 'JSON',
      schema: JSON.stringify(generated),
    },
    'endereco.json': { properties: { cep: { type: 'string' } } },
  };
  const documents = [
    { valor: 10485971821.89, cpf: '529982247-25', par: [1, 'a'], endereco: { cep: '01310100' } },
    { valor: 'n/d' },
    { valor: 10485971821.895 },
    { par: ['a'] },
    { endereco: { cep: 1 } },
  ];

  expect(await reasonsOf(files, documents)).toEqual([
    undefined,
    'valor must be number',
    'valor must be multiple of 0.01',
    'par.* must be integer',
    'endereco.cep must be string',
  ]);
  expect(await reasonsOf({ 'pix.schema.json': {} }, [{ valor: 'n/d' }])).toEqual([undefined]);
});

it('refuses a schema whose name is a near miss of a topic', async () => {
  const schemas = await schemasIn({ 'pedido.schema.json': schema });
  await fixture.put('pedidos+0+0000000000.json', '{"id":1}');

  await expect(fixture.run({ schemas })).rejects.toThrow('did you mean pedidos.schema.json?');
});

it("reads a registry's response without an id, whatever its file is called", async () => {
  const response = { schemaType: 'JSON', schema: '{"required":["id"]}' };

  expect(await reasonsOf({ 'pix.schema.json': response }, [{ id: 1 }, {}])).toEqual([
    undefined,
    "the document must have required property 'id'",
  ]);
});

it('`multipleOf` rejects a large value that is off by a little', async () => {
  const files = {
    'pix.schema.json': { properties: { lote: { multipleOf: 5 }, valor: { multipleOf: 0.01 } } },
  };
  const documents = [{ lote: 3000000000000001 }, { valor: 12345678901234.564 }, { lote: 3000000000000005 }];

  const reasons = await reasonsOf(files, documents);

  expect(reasons.map((reason) => reason === undefined)).toEqual([false, false, true]);
});

it.each([
  [{ schema: '{"type":"record"}' }, 'Avro or Protobuf'],
  [{ id: 7, schemaType: 'PROTOBUF', schema: 'syntax = "proto3";' }, 'Avro or Protobuf'],
  [{ schemaType: 'JSON', schema: '{"$ref":"comum.json"}' }, 'comum.json'],
])("refuses a registry's response that can check no event: %o", async (response, cause) => {
  const loading = schemasIn({ 'pedidos-value.schema.json': { subject: 'pedidos-value', ...response } });

  await expect(loading).rejects.toThrow(cause);
});
