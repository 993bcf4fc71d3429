import type pg from 'pg';
import { upsertCompanies } from '../../src/orders/store/companies.ts';
import { transaction } from '../../src/platform/postgres/pool.ts';
import { newId } from '../../src/shared/ids.ts';

const first = ['Aurora', 'Serra Azul', 'Três Rios', 'Planalto', 'Nova Era', 'Recôncavo', 'Ipê', 'Araucária'];
const trade = ['Alimentos', 'Transportes', 'Metalúrgica', 'Editora', 'Móveis', 'Agropecuária', 'Química'];
const form = ['S.A.', 'Ltda.', 'ME'];
const pick = (list: readonly string[], seed: number): string => list[seed % list.length] ?? '';
const companyOf = (index: number) => ({
  document: `${String(index).padStart(8, '0')}000191`,
  name: `${pick(first, index)} ${pick(trade, index >> 3)} ${index} ${pick(form, index >> 5)}`,
});

const batch = 20_000;

/**
 * Fills a database up to `orders` orders, skewed towards a few companies. One in ten has no quorum, and a few
 * await review. Triggers are disabled, so that consumers such as the lake export do not run during a
 * measurement.
 */
export const fillOrders = async (
  db: pg.Pool,
  { orders, companies }: { orders: number; companies: number },
): Promise<void> => {
  const { rows } = await db.query<{ there: number }>('SELECT count(*)::int AS there FROM envelopes');
  const there = rows[0]?.there ?? 0;
  if (there >= orders) return;
  const all = Array.from({ length: companies }, (_, index) => companyOf(index));
  for (let at = 0; at < companies; at += batch) await upsertCompanies(db, all.slice(at, at + batch));
  const end = Date.now();
  const spacing = (3 * 365 * 86_400_000) / orders;
  for (let at = there; at < orders; at += batch) {
    const filled = Array.from({ length: Math.min(batch, orders - at) }, (_, index) => {
      const created = new Date(end - (orders - at - index) * spacing);
      return {
        key: newId('ord', created),
        created,
        company: companyOf(Math.floor(companies * Math.random() ** 3)),
      };
    });
    await transaction(db, async (tx) => {
      await tx.query('SET LOCAL session_replication_role = replica');
      await tx.query(
        `WITH novas AS (
         SELECT *, row_number() OVER () + $5::int AS n
         FROM unnest($1::text[], $2::timestamptz[], $3::text[], $4::text[]) AS v (chave, criada, cnpj, nome)
       ), envelope AS (
         INSERT INTO envelopes (envelope_id, area_id, contrato_id, status_envelope, plataforma_id, meio_assinatura_id, poder,
           valor_centavos, requisitante_id, tipo_requisitante, numero_participantes, coro_completo, motivo_falha,
           motivo_espera, parceiro_esperado, pedido, parametros, prazo_decisao, decidido_em, data_criacao, criado_por,
           data_atualizacao, atualizado_por)
         SELECT chave, 'A' || n % 20, 'CT-' || n, CASE WHEN n % 5000 = 0 THEN 'em_processamento' WHEN n % 10 = 1 THEN 'falha'
             ELSE 'concluido' END, 'bankline', 'digital', 'sign_credit_contract', n % 1000 * 10000, cnpj, 'pessoa_juridica', 1,
           CASE WHEN n % 5000 = 0 THEN NULL ELSE n % 10 <> 1 END, CASE WHEN n % 5000 <> 0 AND n % 10 = 1 THEN 'no_grouping' END,
           CASE WHEN n % 5000 = 0 THEN 'needs_review' END, NULL,
           jsonb_build_object('platform', 'bankline', 'signatureMethod', 'digital', 'power', 'sign_credit_contract',
             'amountCents', n % 1000 * 10000, 'contractId', 'CT-' || n, 'guarantors', '[]'::jsonb, 'metadata', '{}'::jsonb,
             'requester', jsonb_build_object('type', 'company', 'document', cnpj)),
           '{"evidenceRetentionDays":3650}', criada + interval '9 years', CASE WHEN n % 5000 <> 0 THEN criada END, criada,
           'pessoa-' || n % 500, criada, 'lastro'
         FROM novas
       )
       INSERT INTO partes (envelope_id, parte, papel, tipo_pessoa, documento, nome, combinacoes, veredito, entrada, saida)
       SELECT chave, 0, 'requisitante', 'pessoa_juridica', cnpj, nome, CASE WHEN n % 10 <> 1 THEN 3 END,
         CASE WHEN n % 10 = 1 THEN 'no_quorum' ELSE 'quorum' END, '{}', '{}'
       FROM novas WHERE n % 5000 <> 0`,
        [
          filled.map(({ key }) => key),
          filled.map(({ created }) => created),
          filled.map(({ company }) => company.document),
          filled.map(({ company }) => company.name),
          at,
        ],
      );
    });
    if (at % 200_000 === 0) process.stderr.write(`${at.toLocaleString('en')} orders\n`);
  }
  await db.query('VACUUM ANALYZE');
};
