import { afterAll, beforeAll, expect, it } from 'vitest';
import { givenVersion } from '../../../test/models/given-version.ts';
import { type LakeFixture, openLakeFixture } from '../../../test/services/builders/lake-fixture.ts';
import { openFileCache } from '../../lake/file-cache.ts';
import { changeSchema, dropTable } from '../../lake/iceberg/tables.ts';
import { withLease } from '../../platform/ledger/leases.ts';
import { exportDecisions } from './decisions.ts';

let fixture: LakeFixture;
beforeAll(async () => {
  fixture = await openLakeFixture();
});
afterAll(() => fixture.close());

it('exports each credit decision once, and removes deleted ones from the lake', async () => {
  const { lake, session, folder, database } = fixture;
  const { pool } = database;
  const files = await openFileCache({ store: lake.store, folder: `${folder}/files`, maxBytes: 1e9 });
  const run = (): Promise<number> =>
    withLease({ pool, name: 'export/test', holder: 'test', ttlMs: 30_000 }, (held) =>
      exportDecisions({ lake, session, files, pool }, held),
    );
  const rows = () =>
    fixture.rows('gold.decisoes_credito', {}, 'SELECT proposta_id, valor_solicitado FROM t ORDER BY 1');
  const { number } = await givenVersion(pool);
  await pool.query(
    `INSERT INTO decisoes_credito (decisao_id, modelo, versao, area_id, proposta_id, data_decisao, pontuacao, probabilidade,
       decisao, explorada, propensao, valor_solicitado, variaveis, cliente_id, requisicao)
     SELECT 'dec_' || n, 'giro', $1, 'CRD01', 'p-' || n, now(), 500, 0.2, 'recusada', false, 0.1, 1050, '{}', 'c', 'r'
     FROM generate_series(1, 3) n`,
    [number],
  );
  expect(await run()).toBe(3);
  expect(await run()).toBe(0);
  await pool.query(`DELETE FROM decisoes_credito WHERE decisao_id = 'dec_2'`);
  expect(await run()).toBe(1);
  const left = [
    { proposta_id: 'p-1', valor_solicitado: '10.50' },
    { proposta_id: 'p-3', valor_solicitado: '10.50' },
  ];
  expect(await rows()).toEqual(left);
  await dropTable(lake, 'gold.decisoes_credito');
  expect(await run()).toBe(2);
  expect(await rows()).toEqual(left);

  // The export adds the review columns that a table from an earlier release lacks, and then writes the
  // outcome of a credit decision's review.
  await changeSchema(lake, 'gold.decisoes_credito', [{ drop: 'decisao_final' }]);
  await pool.query(`UPDATE decisoes_credito SET encaminhada = true WHERE decisao_id = 'dec_1';
    INSERT INTO revisoes_decisao (decisao_id, pedida_em, pedida_por, pedido, responder_ate) VALUES ('dec_1', now(), 'a', 'b', now())`);
  const outcomes = async () => {
    await run();
    const sql =
      "SELECT concat_ws(' ', encaminhada, revisao, decisao_final) AS line FROM t ORDER BY proposta_id";
    return (await fixture.rows('gold.decisoes_credito', {}, sql)).map(({ line }) => line);
  };
  expect(await outcomes()).toEqual(['true aberta pendente', 'false recusada']);
  await pool.query(`UPDATE revisoes_decisao SET resultado = 'revista', respondida_em = now()`);
  expect(await outcomes()).toEqual(['true revista aprovada', 'false recusada']);
});
