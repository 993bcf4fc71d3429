import type { Pool } from 'pg';
import type { Jobs } from '../platform/jobs/jobs.ts';
import { awaitsReconciliation } from '../platform/journal/state.ts';
import type { Log } from '../platform/log.ts';
import { batch, removeBatches } from '../platform/postgres/batches.ts';
import { transaction } from '../platform/postgres/pool.ts';
import { readHolds } from '../platform/privacy/holds.ts';
import type { Store } from '../platform/store/store.ts';
import { removeOldDrafts } from './changes/saved-drafts.ts';
import { hasDoubtByHistory } from './doubts/stored-doubts.ts';
import { isPartyHeldSql, isVersionHeldSql } from './erasure/held-versions.ts';
import { openBudget } from './model/acts.ts';
import { mandateRetentionQueue, workListQueue } from './queues.ts';
import { objectKey } from './store/documents.ts';
import { lockMandates } from './store/records.ts';
import { analyseCompanies } from './worklist/analyse-companies.ts';
import { planWeeklyMail } from './worklist/subscriptions.ts';

/**
 * Time budget for analysing mandates in one run of the work list job. It is short enough that the last
 * analysis started can finish before the next minute's run.
 */
const analysisMs = 35_000;

export type RetentionDeps = { db: Pool; store: Store; clock: () => Date; retentionDays: number };

const expiredVersionsSql = (): string => `
  FROM versoes_mandato n JOIN versoes_mandato v ON (v.tipo, v.chave, v.versao) = (n.tipo, n.chave, n.versao - 1)
  WHERE n.versao > 1 AND n.vigente_desde < $1 AND NOT ${isVersionHeldSql()}`;

const supersededSql = (): string => `
  DELETE FROM versoes_mandato WHERE ctid = ANY (ARRAY(
    SELECT v.ctid ${expiredVersionsSql()} AND v.chave <> ALL ($2) LIMIT ${batch}))`;

/** Returns the companies whose expired versions must stay, because a doubt rests on them. */
const companiesInDoubt = async (db: Pool, before: Date, now: Date): Promise<string[]> => {
  const { rows } = await db.query<{ cnpj: string }>(
    `SELECT DISTINCT v.chave AS cnpj ${expiredVersionsSql()} AND v.tipo = 'companies'`,
    [before],
  );

  const inDoubt: string[] = [];
  for (const { cnpj } of rows) {
    if (await hasDoubtByHistory(db, cnpj, now)) {
      inDoubt.push(cnpj);
    }
  }
  return inDoubt;
};

const decidedSql = (): string => `
  DELETE FROM alteracoes_mandato WHERE alteracao_id = ANY (ARRAY(
    SELECT alteracao_id FROM alteracoes_mandato a WHERE decidida_em < $1
      AND NOT EXISTS (SELECT FROM versoes_mandato v WHERE v.alteracao_id = a.alteracao_id AND ${isVersionHeldSql()})
      AND NOT EXISTS (SELECT FROM unnest(a.chaves) record WHERE ${isPartyHeldSql("split_part(record, ' ', 2)")})
    LIMIT ${batch}))`;

const closedSql = (): string => `
  WITH encerradas AS (
    DELETE FROM mandatos m USING versoes_mandato v
    WHERE (v.tipo, v.chave, v.versao) = (m.tipo, m.chave, m.versao) AND m.tipo = 'companies' AND m.alterado_em < $1
      AND v.conteudo::json->>'active' = 'false' AND NOT ${isVersionHeldSql()} RETURNING m.tipo, m.chave
  ), pessoas AS (DELETE FROM pessoas_mandato WHERE (tipo, chave) IN (SELECT * FROM encerradas))
  DELETE FROM versoes_mandato WHERE (tipo, chave) IN (SELECT * FROM encerradas)`;

const unusedSql = `
  WITH removidos AS (
    DELETE FROM documentos_mandato d WHERE enviado_em < $1 AND NOT ${isPartyHeldSql('d.parte')}
      AND NOT EXISTS (SELECT FROM versoes_mandato v WHERE v.tipo IN ('companies', 'people', 'areas', 'powers', 'platforms', 'signatureMethods')
        AND v.chave = d.parte AND (v.documento = d.hash_sha256 OR strpos(v.conteudo, d.hash_sha256) > 0))
      AND NOT EXISTS (SELECT FROM alteracoes_mandato a WHERE a.situacao = 'pending'
        AND (a.documento = d.hash_sha256 OR strpos(a.registros, d.hash_sha256) > 0))
      AND NOT EXISTS (SELECT FROM revisoes r WHERE r.documento->>'sha256' = d.hash_sha256)
    RETURNING hash_sha256
  )
  INSERT INTO documentos_a_remover SELECT DISTINCT hash_sha256, now() FROM removidos ON CONFLICT DO NOTHING`;

/**
 * Removes versions that were superseded, companies that were closed, and unused documents that were uploaded more than
 * the retention period ago. What a legal hold covers, a held order cites, or a doubt rests on, stays.
 */
export const removeExpiredMandates = async ({
  db,
  store,
  clock,
  retentionDays,
}: RetentionDeps): Promise<{ versions: number; objects: number }> => {
  // Remove nothing until a restored database is reconciled, because the restore may have lost a legal hold.
  if (await awaitsReconciliation(db)) return { versions: 0, objects: 0 };
  await removeOldDrafts(db, clock());
  if ((await readHolds(db)).some(({ isBroad }) => isBroad)) return { versions: 0, objects: 0 };

  const before = new Date(clock().getTime() - retentionDays * 86_400_000);
  let versions = await removeBatches(
    db,
    supersededSql(),
    before,
    await companiesInDoubt(db, before, clock()),
  );
  await removeBatches(db, decidedSql(), before);
  await transaction(db, async (tx) => {
    await lockMandates(tx);
    versions += (await tx.query(closedSql(), [before])).rowCount ?? 0;
    await tx.query(unusedSql, [before]);
  });
  return { versions, objects: await removeObjects(db, store, clock()) };
};

/**
 * Deletes unreferenced document objects that were marked for removal over a day ago. An upload marks its
 * object before committing its row; the delay and the row lock prevent a race with it.
 */
const removeObjects = async (db: Pool, store: Store, now: Date): Promise<number> => {
  for (let removed = 0; ; ) {
    const isDone = await transaction(db, async (tx) => {
      const { rows } = await tx.query<{ sha256: string; isUsed: boolean }>(
        `DELETE FROM documentos_a_remover r WHERE hash_sha256 = ANY (ARRAY(
           SELECT hash_sha256 FROM documentos_a_remover WHERE desde < $1::timestamptz - interval '1 day' LIMIT 50 FOR UPDATE SKIP LOCKED))
         RETURNING hash_sha256 AS sha256, EXISTS (SELECT FROM documentos_mandato d WHERE d.hash_sha256 = r.hash_sha256)
           OR EXISTS (SELECT FROM papeis_assinados p WHERE p.hash_sha256 = r.hash_sha256) AS "isUsed"`,
        [now],
      );
      for (const { sha256 } of rows.filter(({ isUsed }) => !isUsed)) {
        await store.remove(objectKey(sha256));
        removed += 1;
      }
      // Delete the rows that record which person a removed file belonged to. Do the same for a contract file
      // that other orders still use: it is a template, with no personal data.
      await tx.query(
        'DELETE FROM released_files WHERE sha256 = ANY ($1) AND (is_contract OR sha256 <> ALL ($2))',
        [rows.map(({ sha256 }) => sha256), rows.filter(({ isUsed }) => isUsed).map(({ sha256 }) => sha256)],
      );
      return rows.length === 0;
    });
    if (isDone) return removed;
  }
};

/**
 * Starts the jobs that delete mandate data past its retention period (hourly) and update the work list of
 * what is about to lapse (every minute).
 */
export const workOnMandates = async (
  deps: RetentionDeps & { jobs: Jobs; log: Log; publicUrl: string },
): Promise<void> => {
  await deps.jobs.work(mandateRetentionQueue, 1, async () => {
    const removed = await removeExpiredMandates(deps);
    if (removed.versions + removed.objects > 0) deps.log.info(removed, 'mandate retention');
  });
  await deps.jobs.schedule({ queue: mandateRetentionQueue, cron: '47 * * * *' });
  const onFailure = (cnpj: string, err: unknown): void =>
    deps.log.error(
      { err, cnpj },
      'could not analyse a mandate; the work list shows its quorum as not checked',
    );
  await deps.jobs.work(workListQueue, 1, async (_, { signal }) => {
    const budget = openBudget(analysisMs);
    await analyseCompanies({ ...deps, onFailure }, () => !signal.aborted && budget.hasTime());
    await planWeeklyMail(deps);
  });
  await deps.jobs.schedule({ queue: workListQueue, cron: '* * * * *' });
};
