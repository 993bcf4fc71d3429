// @module-tag slow
import { afterAll, beforeAll, expect, it } from 'vitest';
import { type Random, random } from '../../sandbox/random.ts';
import { order } from '../../test/archive/test-archive.ts';
import { type ErasureDesk, openErasureDesk } from '../../test/erasure/erasure-desk.ts';
import { cnpjNumber, cpfNumber } from '../../test/services/builders/document-numbers.ts';
import { combinationsOf } from '../../test/services/builders/mandates.ts';
import { times } from '../../test/services/runner/times.ts';
import type { ChangeView } from '../mandates/changes/schema.ts';
import type { PersonErased } from './erase.ts';

let desk: ErasureDesk;
beforeAll(async () => {
  desk = await openErasureDesk();
});
afterAll(() => desk.close());

type Person = { cpf: string; name: string; role: string };

/** Enters a company as the portal does: one person proposes it, and another approves. */
const enter = async (cnpj: string, people: Person[]): Promise<void> => {
  const company = {
    cnpj,
    name: `Empresa ${cnpj}`,
    people,
    rules: [{ power: '*', signers: [{ diretor: 1 }] }],
  };
  const { body: change } = await desk.call<ChangeView>('POST', '/v1/mandates/changes', {
    as: await desk.own('mandates:read mandates:write'),
    body: { records: { companies: [company] }, reason: 'Ata de eleição.' },
  });
  const approval = await desk.call('POST', `/v1/mandates/changes/${change.id}/approve`, {
    as: await desk.token('*', 'mandates:read mandates:approve'),
    body: { digest: change.digest },
  });
  expect(approval.status).toBe(200);
};

/** Places an order that stays open, is withdrawn, or was withdrawn before its retention period. */
const placeOrder = async ({ pick }: Random, cnpj: string, contractId: string) => {
  const { orderKey } = await desk.orderFor(cnpj, { contractId });
  const fate = pick(['open', 'withdrawn', 'old', 'old']);
  if (fate !== 'open') {
    const body = { reason: 'Desistência do cliente' };
    await desk.call('POST', `/v1/orders/${orderKey}/withdraw`, { as: await desk.own(), body });
  }
  if (fate === 'old') {
    await desk.db.query(
      `UPDATE envelopes SET decidido_em = decidido_em - interval '30 years', excluir_em = excluir_em - interval '30 years'
       WHERE envelope_id = $1`,
      [orderKey],
    );
  }
  return { orderKey, isOpen: fate === 'open' };
};

/** Gives a person two companies, orders in the desk and the archive, lake rows, and perhaps a legal hold. */
const populate = async (seed: number): Promise<string> => {
  const chance = random(seed);
  const her = { cpf: cpfNumber(3000 + seed), name: `Zuleica Amarante ${seed}`, role: 'diretor' };
  const him = { cpf: cpfNumber(4000 + seed), name: 'Gaspar Noronha', role: 'diretor' };
  const contract = `CCB-${seed}`;
  const holdable = [contract, contract, her.cpf];

  for (const cnpj of [cnpjNumber(3000 + seed), cnpjNumber(4000 + seed)]) {
    await enter(cnpj, [her, him]);
    const { orderKey, isOpen } = await placeOrder(chance, cnpj, chance.pick([contract, `OUTRO-${seed}`]));
    holdable.push(cnpj, orderKey);

    const hasLeft = chance.pick([true, false]);
    if (hasLeft) {
      await enter(cnpj, [him]);
    }
    // A worker decides the open order again, which must not be taken for an effect of the erasure.
    if (hasLeft && isOpen) {
      await desk.until(orderKey, (view) => combinationsOf(view).join() === him.name, {
        as: await desk.own(),
      });
    }
  }

  const archived = [contract, `ANTIGO-${seed}`].map((id) =>
    order(`dyn-${id}`, { cliente_requisitante_id: { S: her.cpf }, contrato_id: { S: id } }),
  );
  await desk.dynamo.load(archived);
  await desk.lastro('archive', 'run');

  const day = chance.pick(['2001-01-01', new Date().toISOString().slice(0, 10)]);
  await desk.loadCsv(
    'crm.notas',
    `cpf,ordem\n${her.cpf},dyn-${contract}\n${her.cpf},\n${him.cpf},\n`,
    '--personal',
    'cpf:delete',
  );
  await desk.loadCsv(
    'crm.pagos',
    `cpf,dia\n${her.cpf},${day}\n`,
    '--personal',
    'cpf:delete',
    '--retain',
    'dia:1825',
  );

  if (chance.pick([true, true, false])) {
    await desk.lastro('hold', chance.pick(holdable), '--reason', `Processo ${seed}`);
  }
  return her.cpf;
};

/** Every record that an erasure may keep, as text, by the name under which its result lists it. */
const readRecords = async (cpf: string): Promise<Map<string, string>> => {
  const { rows } = await desk.db.query<{ name: string; content: string }>(
    `SELECT name, string_agg(content, ' ' ORDER BY content) AS content FROM (
       SELECT 'order ' || envelope_id AS name, pedido::text AS content FROM envelopes
       UNION ALL SELECT 'order ' || envelope_id, concat_ws(' ', documento, nome) FROM participantes
       UNION ALL SELECT 'mandate ' || chave, v::text FROM versoes_mandato v
       UNION ALL SELECT 'mandate ' || split_part(chave, ' ', 2), a::text FROM alteracoes_mandato a, unnest(chaves) chave
     ) records GROUP BY 1`,
  );
  const inLake = await desk.lastro(
    'sql',
    `SELECT 'archived ' || ordem_id AS name, hash_versao AS content FROM ordens.ordens_arquivadas
     UNION ALL SELECT 'lake crm.notas', count(*)::VARCHAR FROM crm.notas WHERE cpf = '${cpf}'
     UNION ALL SELECT 'lake crm.pagos', count(*)::VARCHAR FROM crm.pagos WHERE cpf = '${cpf}'`,
    '--format',
    'json',
  );
  return new Map(
    [...rows, ...(JSON.parse(inLake) as typeof rows)].map(({ name, content }) => [name, content]),
  );
};

const countNaming = async (cpf: string): Promise<number> => {
  const { rowCount } = await desk.db.query(
    `SELECT FROM versoes_mandato WHERE strpos(conteudo, $1) > 0
     UNION ALL SELECT FROM alteracoes_mandato WHERE strpos(registros, $1) > 0`,
    [cpf],
  );
  return rowCount ?? 0;
};

const isBanksTable = ({ table }: { table: string }): boolean => table.startsWith('crm.');

/** What a run says that it erases and keeps. */
const claimsOf = ({ desk, mandates, archive, lake, mail, reports, texts, holds }: PersonErased) => ({
  desk,
  mandates,
  mail,
  reports,
  texts,
  archived: archive?.found.map(({ orderId }) => orderId).sort(),
  retained: archive?.retained,
  erasedRows: lake.erased.filter(isBanksTable).map(({ table, rows }) => ({ table, rows })),
  keptRows: lake.remaining.filter(isBanksTable),
  holds: holds.map(({ id }) => id),
});

const erase = async (...args: string[]): Promise<PersonErased> =>
  JSON.parse(await desk.lastro('erase', ...args, '--json'));

const seeds = Array.from({ length: times(4, 60) }, (_, at) => at + 1);

it.each(seeds)(
  'a dry run lists what the erasure changes, and whatever it calls kept is unchanged (seed %i)',
  async (seed) => {
    const cpf = await populate(seed);
    const [before, namingBefore] = [await readRecords(cpf), await countNaming(cpf)];

    const forecast = claimsOf(await erase(cpf, '--dry-run'));
    expect(await readRecords(cpf)).toEqual(before);
    expect(claimsOf(await erase(cpf, '--reference', `LGPD-${seed}`))).toEqual(forecast);

    const after = await readRecords(cpf);
    const retained = forecast.retained?.map(({ orderId }) => orderId) ?? [];
    const kept = [
      ...forecast.desk.kept.map(({ orderId }) => `order ${orderId}`),
      ...forecast.mandates.kept.map(({ record }) => `mandate ${record}`),
      ...retained.map((id) => `archived ${id}`),
    ];
    for (const name of kept) {
      expect(after.get(name), name).toBe(before.get(name) ?? 'a stored record');
    }

    const gone = [
      ...forecast.desk.erased.map((id) => `order ${id}`),
      ...(forecast.archived ?? []).filter((id) => !retained.includes(id)).map((id) => `archived ${id}`),
    ];
    const isOrder = (name: string): boolean => /^(order|archived) /.test(name);
    const changed = [...before.keys()].filter(
      (name) => isOrder(name) && after.get(name) !== before.get(name),
    );
    expect(changed.sort()).toEqual(gone.sort());
    expect(namingBefore - (await countNaming(cpf))).toBe(forecast.mandates.versions);

    for (const table of ['crm.notas', 'crm.pagos']) {
      const erased = forecast.erasedRows.find((each) => each.table === table)?.rows ?? 0;
      expect(Number(before.get(`lake ${table}`)) - Number(after.get(`lake ${table}`)), table).toBe(erased);
    }
  },
);
