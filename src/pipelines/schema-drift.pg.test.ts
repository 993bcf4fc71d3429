// @module-tag slow
// @module-tag extended
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  type Handler,
  json,
  row,
  type ScriptedApi,
  scriptedApi,
} from '../../test/services/servers/scripted-api.ts';
import type { Pipeline, Silver } from './definition/declaration.ts';

let api: ScriptedApi;
beforeAll(async () => {
  api = await scriptedApi();
});
afterAll(() => api.close());

describe('schema drift', () => {
  const changed =
    (record: object): Handler =>
    (_, response) =>
      json(response, [row(1), record].slice(0, 2).concat([]));
  const contract = (
    mode: 'evolve' | 'freeze' | 'quarantine_row' | 'quarantine_value',
    silver: Partial<Silver> = {},
  ) =>
    api.makePipeline({
      source: { pagination: { kind: 'none' }, path: '/rows?day={from:date}' },
      silver: { contract: { columns: mode, types: mode }, ...silver },
    });
  const one = async (pipeline: Pipeline) => (await api.run(pipeline)).windows[0];
  const silver = (pipeline: Pipeline) =>
    api.fixture.rows(`silver.${pipeline.name}`, '* EXCLUDE (valido_desde, captura_id, posicao, hash_linha)');
  const quarantine = (pipeline: Pipeline) =>
    api.fixture.rows(`silver.${pipeline.name}_quarentena`, 'alcance, coluna, motivo, registro');

  describe('changed value type', () => {
    const columns = {
      id: { type: 'int' },
      valor: { type: 'decimal(10,2)', required: true },
      idade: { type: 'int' },
    } as const;
    const odd = { id: 2, valor: 2.5, idade: 'dois' };
    const fine = { id: 1, valor: '1.50', idade: null };

    it('reads a decimal sent as a JSON number without losing digits', async () => {
      const pipeline = contract('quarantine_row');
      api.handler = (_, response) =>
        json(response, '[{"id":1,"valor":5.07730},{"id":2,"valor":123456789012345678.1}]');
      await one(pipeline);
      expect(await silver(pipeline)).toEqual([]);
      const exact = contract('quarantine_row', {
        columns: { id: { type: 'int' }, valor: { type: 'decimal(38,10)' } },
      });
      await one(exact);
      expect(await silver(exact)).toEqual([
        { id: 1, valor: '5.0773000000' },
        { id: 2, valor: '123456789012345678.1000000000' },
      ]);
    });

    it("in the schema contract's evolve mode, a value of the wrong type is stored in an extra text column and the typed column is null", async () => {
      const pipeline = contract('evolve', { columns });
      api.handler = (_, response) => json(response, [fine, odd]);
      expect(await one(pipeline)).toMatchObject({ state: 'done' });
      expect(await silver(pipeline)).toEqual([
        { id: 1, valor: '1.50', idade: null, idade__texto: null },
        { id: 2, valor: '2.50', idade: null, idade__texto: 'dois' },
      ]);
    });

    it('in freeze mode, a run fails on a mistyped value and leaves silver unchanged', async () => {
      const pipeline = contract('freeze', { columns });
      api.handler = (_, response) => json(response, [fine, odd]);
      expect(await one(pipeline)).toMatchObject({
        state: 'failed',
        error: expect.stringContaining('"idade": tipo'),
      });
      expect(await silver(pipeline)).toEqual([]);
    });

    it('quarantines a row with a mistyped value in quarantine_row mode', async () => {
      const pipeline = contract('quarantine_row', { columns });
      api.handler = (_, response) => json(response, [fine, odd]);
      expect(await one(pipeline)).toMatchObject({ state: 'done', report: { quarantined: 1 } });
      expect(await silver(pipeline)).toHaveLength(1);
      expect(await quarantine(pipeline)).toEqual([
        {
          alcance: 'linha',
          coluna: 'idade',
          motivo: 'tipo',
          registro: '{"id":2,"valor":2.5,"idade":"dois"}',
        },
      ]);
    });

    it('quarantines a mistyped value and keeps its row in quarantine_value mode', async () => {
      const pipeline = contract('quarantine_value', { columns });
      api.handler = (_, response) => json(response, [fine, odd]);
      await one(pipeline);
      expect(await silver(pipeline)).toMatchObject([{ id: 1 }, { id: 2, valor: '2.50', idade: null }]);
      expect(await quarantine(pipeline)).toMatchObject([
        { alcance: 'valor', coluna: 'idade', motivo: 'tipo' },
      ]);
    });
  });

  describe('missing field', () => {
    it.each(['evolve', 'quarantine_row', 'quarantine_value'] as const)(
      'quarantines a row that lacks a required field in %s mode',
      async (mode) => {
        const pipeline = contract(mode);
        api.handler = (_, response) => json(response, [row(1), { id: 2, nota: 'b' }]);
        expect(await one(pipeline)).toMatchObject({ state: 'done', report: { quarantined: 1 } });
        expect(await quarantine(pipeline)).toMatchObject([{ coluna: 'valor', motivo: 'ausente' }]);
      },
    );

    it('in freeze mode, a run fails on a missing field and names the field', async () => {
      const pipeline = contract('freeze');
      api.handler = (_, response) => json(response, [{ id: 1, valor: '1' }]);
      expect(await one(pipeline)).toMatchObject({
        state: 'failed',
        error: expect.stringContaining('"nota"'),
      });
    });

    it('stores null for a missing optional field, and reports it', async () => {
      const pipeline = contract('evolve');
      api.handler = (_, response) => json(response, [{ id: 1, valor: '1' }]);
      expect(await one(pipeline)).toMatchObject({
        report: { notices: ['no record has the field of column nota'] },
      });
      expect(await silver(pipeline)).toEqual([{ id: 1, valor: '1.00', nota: null }]);
    });
  });

  describe('new field', () => {
    it('adds a text column for an undeclared field when the schema contract allows changes (evolve mode)', async () => {
      const pipeline = contract('evolve');
      api.handler = changed({ ...row(2), novoCampo: 1.5 });
      expect(await one(pipeline)).toMatchObject({
        report: { notices: [expect.stringContaining('novoCampo')] },
      });
      expect(await silver(pipeline)).toMatchObject([{ novo_campo: null }, { novo_campo: '1.5' }]);
    });

    it.each([
      ['quarantine_row', 1, 'linha'],
      ['quarantine_value', 2, 'valor'],
    ] as const)(
      "quarantines an undeclared field, or its whole row, when the schema contract's mode is %s",
      async (mode, rows, alcance) => {
        const pipeline = contract(mode);
        api.handler = changed({ ...row(2), novoCampo: 1.5 });
        await one(pipeline);
        expect(await silver(pipeline)).toHaveLength(rows);
        expect(await quarantine(pipeline)).toMatchObject([
          { alcance, coluna: 'novoCampo', motivo: 'campo_novo' },
        ]);
      },
    );

    it('in freeze mode, a run fails on a new field', async () => {
      const pipeline = contract('freeze');
      api.handler = changed({ ...row(2), novoCampo: 1.5 });
      expect(await one(pipeline)).toMatchObject({
        state: 'failed',
        error: expect.stringContaining('novoCampo'),
      });
    });
  });

  it('in a decimal-comma column, reads the JSON number 1234.56 and the text "1.234,56" alike, and quarantines the text "1,234.56"', async () => {
    const pipeline = contract('quarantine_row', {
      columns: { id: { type: 'int' }, valor: { type: 'decimal(12,4)', decimal: ',' } },
    });
    api.handler = (_, response) =>
      json(
        response,
        '[{"id":1,"valor":1234.56},{"id":2,"valor":"1.234,56"},{"id":3,"valor":"1,234.56"},{"id":4,"valor":1.234}]',
      );
    await one(pipeline);
    expect(await silver(pipeline)).toEqual([
      { id: 1, valor: '1234.5600' },
      { id: 2, valor: '1234.5600' },
      { id: 4, valor: '1.2340' },
    ]);
    expect(await quarantine(pipeline)).toMatchObject([{ registro: '{"id":3,"valor":"1,234.56"}' }]);
  });

  it('converts Unix timestamps in seconds or milliseconds to timestamps, or to dates in a declared time zone', async () => {
    const pipeline = contract('quarantine_row', {
      columns: {
        id: { type: 'int' },
        em: { type: 'timestamptz', format: 'epoch' },
        dia: { type: 'date', format: 'epoch_ms', zone: 'America/Sao_Paulo' },
      },
    });
    api.handler = (_, response) =>
      json(response, '[{"id":1,"em":1704153600.25,"dia":"1704153600000"},{"id":2,"em":"hoje"}]');
    await one(pipeline);
    expect(await silver(pipeline)).toEqual([{ id: 1, em: '2024-01-02 00:00:00.25+00', dia: '2024-01-01' }]);
  });

  it('if only one field of a nested object is declared, adds columns for its other fields and for a plain value sent in place of the object', async () => {
    const pipeline = contract('evolve', {
      columns: { id: { type: 'int' }, cidade: { type: 'string', from: 'end.cidade' } },
    });
    api.handler = (_, response) =>
      json(response, [
        { id: 1, end: { cidade: 'Sé', cep: '01001' } },
        { id: 2, end: 'SP' },
      ]);
    await one(pipeline);
    expect(await silver(pipeline)).toEqual([
      { id: 1, cidade: 'Sé', end: null, end_cep: '01001' },
      { id: 2, cidade: null, end: 'SP', end_cep: null },
    ]);
  });

  it('a run fails without changing silver if too many rows are invalid, and the next run fetches the data again', async () => {
    const pipeline = contract('quarantine_row', { budget: { rows: 1 } });
    api.handler = (_, response) => json(response, [row(1), { id: 2 }, { id: 3 }]);
    expect(await one(pipeline)).toMatchObject({
      state: 'failed',
      error: expect.stringContaining('the budget allows 1'),
    });
    expect(await silver(pipeline)).toEqual([]);
    api.handler = (_, response) => json(response, [row(1), row(2), row(3)]);
    expect(await one(pipeline)).toMatchObject({ state: 'done', report: { added: 3 } });
  });
});
