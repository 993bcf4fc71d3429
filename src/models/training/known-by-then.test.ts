import { afterAll, beforeAll, expect, test } from 'vitest';
import applications from '../../../examples/models/pipelines/propostas-credito.ts';
import { fillSilver } from '../../../test/models/credit-lake.ts';
import { pipelineKit } from '../../pipelines/define.ts';
import { allRows, type DuckSession, openDuckDb } from '../../platform/duckdb/session.ts';

let session: DuckSession;
beforeAll(async () => {
  session = await openDuckDb();
});
afterAll(() => session.close());

test('ignores data that became known after the application, even if it refers to an earlier date', async () => {
  const { connection } = session;
  // Create the example's empty tables, then add one application with two bureau reports.
  await fillSilver(session, { from: '2024-01-01', to: '2024-01-01' });
  await connection.run(`INSERT INTO silver.propostas_credito BY NAME
    SELECT 'p' AS proposta_id, 'e' AS empresa_id, DATE '2025-01-10' AS data_proposta, 1000 AS valor`);
  await connection.run(`INSERT INTO silver.bureau_credito BY NAME
    SELECT 'e' AS empresa_id, * FROM (VALUES (DATE '2024-12-01', DATE '2024-12-02', 700),
      (DATE '2025-01-05', DATE '2025-03-01', 310)) b(data_referencia, data_conhecimento, pontuacao_bureau)`);
  const [gold] = applications(pipelineKit).gold ?? [];
  // Selecting by reference date alone would give the bureau score 310, which became known only after the
  // application.
  expect(await allRows(connection, gold?.sql ?? '')).toMatchObject([
    { proposta_id: 'p', pontuacao_bureau: 700 },
  ]);
});
