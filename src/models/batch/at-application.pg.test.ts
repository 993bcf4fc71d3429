// @module-tag slow
import fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { csvOf } from '../../../test/models/applicants.ts';
import {
  customers,
  dayMs,
  dayOf,
  expected,
  iso,
  model,
  punctuated,
} from '../../../test/models/customer-histories.ts';
import {
  closeFixture,
  deps,
  desk,
  loadEvents,
  loadReports,
  openFixture,
  post,
  trainingRows,
} from '../../../test/models/feature-fixture.ts';
import { runCommand } from '../../../test/services/builders/command-line.ts';
import { register } from '../cli.ts';

beforeAll(openFixture);
afterAll(closeFixture);

const score = (from, ...options) =>
  runCommand(
    register,
    ['model', 'score', 'pf', '--from', from, '--key', 'id', '--table', 'c.notas', ...options],
    {
      pool: desk.db,
      env: { LASTRO_HOME: desk.home },
    },
  );

const scoredAtApplication = async (from) => {
  await score(from, '--replace');
  const sql = `SELECT pontuacao, valor_nota, valor_atrasos, epoch_ms(pontuado_em)::DOUBLE FROM c.notas ORDER BY proposta_id::INT`;
  const rows = (await Array.fromAsync(deps.engine.query(sql))).flatMap((batch) => batch.rows);
  return rows.map(([score, nota, atrasos, at]) => ({ score, nota, atrasos, at }));
};

const dated = 'SELECT id, cpf, quando AS data_proposta FROM c.propostas';

test("a batch uses each row's date if it has one, and today's features only on request", async () => {
  expect((await score(dated)).stdout).toContain("features as of each row's data_proposta");
  expect((await score(dated, '--at', 'now')).stdout).toContain('features as of now');
  expect((await score('SELECT id, cpf FROM c.propostas')).stdout).toContain('features as of now');
});

test('once a feature table has stopped receiving rows, a batch and a request are referred', async () => {
  const { stdout } = await score(dated, '--at', 'now');
  expect(stdout).toMatch(/0 approved, 2400 referred.*c\.eventos has no rows after 2025-02-1/s);
  expect((await score(dated)).stdout).not.toContain('has no rows');

  expect((await post({ customer: customers[0].cpf })).body).toMatchObject({
    outcome: 'pending',
    review: { request: expect.stringContaining('A tabela c.eventos não recebe dados desde') },
  });
});

test.each([
  ['quando', /data_proposta, found no such column/],
  ['quando::VARCHAR AS data_proposta', /data_proposta, found VARCHAR/],
  ['if(id = 7, NULL, quando) AS data_proposta', /null or in the future in 1 row/],
  ['current_date + 2 AS data_proposta', /null or in the future in 2400 rows/],
])('--at application refuses a source with %s', async (column, message) => {
  await expect(score(`SELECT id, cpf, ${column} FROM c.propostas`, '--at', 'application')).rejects.toThrow(
    message,
  );
});

test("with --at application, each row's features equal training's, and later events never change its score", async () => {
  const application = fc.record({
    customer: fc.nat(19),
    hours: fc.integer({ min: -15 * 24, max: 15 * 24 }),
    laterMs: fc.oneof(fc.constant(1), fc.integer({ min: 1, max: 40 * dayMs })),
  });
  let round = 0;

  const property = async (drawn, isDate) => {
    // Each round has its own customers, who apply several times.
    const own = customers.slice(20 * round, 20 * ++round);
    const table = `c.rodada${round}`;
    const rows = drawn.map(({ customer, hours }, id) => {
      const instant = own[customer].at + hours * 3_600_000;
      const at = isDate ? Date.parse(`${dayOf(instant)}T00:00:00-03:00`) : instant;
      return { id, customer: own[customer], at };
    });
    const lines = rows.map(({ id, customer, at }) => ({
      id,
      cpf: customer.cpf,
      quando: isDate ? dayOf(at) : iso(at),
      mau: customer.mau,
    }));
    await desk.load(table, csvOf(lines), '--personal', 'cpf');

    const source = dated.replace('c.propostas', table);
    const scored = await scoredAtApplication(source);
    const trained = await trainingRows({
      ...model,
      applications: model.applications.replace('c.propostas', table),
    });
    expect(scored).toEqual(
      trained.map(({ score, nota, atrasos }, id) => ({ score, nota, atrasos, at: rows[id].at })),
    );
    expect(trained).toMatchObject(rows.map(({ customer, at }) => expected(customer, at)));

    const later = rows.map(({ id, customer }) => {
      const last = Math.max(...rows.filter((row) => row.customer === customer).map(({ at }) => at));
      return { cpf: customer.cpf, at: last + drawn[id].laterMs };
    });
    await loadEvents(
      later.map(({ cpf, at }) => ({ doc: Number(cpf), quando: at, tipo: 'atraso', valor: 1.25 })),
    );
    await loadReports(
      later.map(({ cpf, at }) => ({
        cpf: punctuated(cpf),
        nome: 'Ana',
        referencia: dayOf(at - 2 * dayMs),
        chegada: dayOf(at),
        nota: 1,
      })),
    );
    expect(await scoredAtApplication(source)).toEqual(scored);
  };

  await fc.assert(
    fc.asyncProperty(fc.array(application, { minLength: 60, maxLength: 120 }), fc.boolean(), property),
    {
      numRuns: 4,
      endOnFailure: true,
    },
  );
});
