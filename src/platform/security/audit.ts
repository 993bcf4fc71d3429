import { createHash, hash } from 'node:crypto';
import type { Pool } from 'pg';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { mapSettled } from '../concurrency.ts';
import { type Db, transaction } from '../postgres/pool.ts';
import { ObjectExistsError, ObjectNotFoundError, readText, type Store } from '../store/store.ts';
import { splitDetail } from './audit-texts.ts';
import { type PublicJwks, type SigningKeys, signJws, verifyJws } from './signing-keys.ts';

const sealType = 'vnd.lastro.audit-seal+jws';

/**
 * The signed contents of an audit seal: which audit rows it covers, their hash, and the hash of the previous
 * seal.
 */
export type Seal = {
  batch: number;
  /** The transaction id and sequence number of the last row that the seal covers. */
  through: [string, string];
  records: number;
  hash: string;
  previousHash: string;
  sealedAt: string;
};

export type SealDeps = { db: Pool; keys: SigningKeys; store: Store; clock: () => Date };

const largestBatch = 20_000;
const sealerLock = 5_278_000_010;
const noHash = '0'.repeat(64);

type AuditRow = {
  transacao: string;
  sequencia: string;
  quando: string;
  quem: string;
  acao: string;
  recurso: string;
  area_id: string | null;
  requisicao: string | null;
  detalhe: string;
};

// ORDER BY uses qualified names, since bare ones would refer to the output columns, which are cast to text.
const inOrder = 'ORDER BY trilha_auditoria.transacao, trilha_auditoria.sequencia';

const rowsAfterSql = `
  SELECT transacao::text, sequencia::text, to_char(quando AT TIME ZONE 'UTC', 'YYYY-MM-DD"T"HH24:MI:SS.US"Z"') AS quando,
    quem, acao, recurso, area_id, requisicao, detalhe
  FROM trilha_auditoria
  WHERE (transacao, sequencia) > ($1::bigint, $2::bigint)`;

const hashOf = (rows: readonly AuditRow[], previousHash: string): string => {
  const digest = createHash('sha256').update(previousHash);
  for (const row of rows) digest.update('\n').update(canonicalJson(row));
  return digest.digest('hex');
};

/**
 * Appends to the audit trail, in the transaction of the audited action. Free text in `detail` is stored
 * separately from the sealed row.
 */
export const recordAudit = async (
  db: Db,
  entry: {
    at: Date;
    by: string;
    action: string;
    resource: string;
    areaId?: string;
    requestId?: string;
    detail?: Record<string, unknown>;
  },
): Promise<void> => {
  const { sealed, text } = splitDetail(entry.detail ?? {});
  await db.query(
    `${text ? 'WITH texto AS (INSERT INTO textos_auditoria (hash_sha256, recurso, texto) VALUES ($8, $4, $9))' : ''}
     INSERT INTO trilha_auditoria (quando, quem, acao, recurso, area_id, requisicao, detalhe)
     VALUES ($1, $2, $3, $4, $5, $6, $7)`,
    [
      entry.at,
      entry.by,
      entry.action,
      entry.resource,
      entry.areaId ?? null,
      entry.requestId ?? null,
      JSON.stringify(sealed),
      ...(text ? [text.sha256, text.json] : []),
    ],
  );
};

/**
 * Seals the rows appended since the last seal, and returns their number. Writers are not blocked: a seal
 * covers only transactions older than every open one, so no row can commit behind it. A seal is stored in
 * PostgreSQL, then published to the object store (by the next run, after a crash). Hiding a truncation of the
 * table thus requires deleting the published seals too.
 */
export const sealAudit = async (deps: SealDeps): Promise<number> => {
  let sealed = 0;
  for (;;) {
    const count = await sealBatch(deps);
    sealed += count;
    if (count < largestBatch) break;
  }
  await publishSeals(deps);
  return sealed;
};

const sealBatch = ({ db, keys, clock }: SealDeps): Promise<number> =>
  transaction(db, async (tx) => {
    const { rows: lock } = await tx.query<{ mine: boolean }>('SELECT pg_try_advisory_xact_lock($1) AS mine', [
      sealerLock,
    ]);
    if (!lock[0]?.mine) return 0;
    const { rows: last } = await tx.query<{
      lote: string;
      transacao_fim: string;
      sequencia_fim: string;
      hash_lote: string;
    }>(
      'SELECT lote, transacao_fim::text, sequencia_fim::text, hash_lote FROM selos_auditoria ORDER BY lote DESC LIMIT 1',
    );
    const previous = last[0];
    const { rows } = await tx.query<AuditRow>(
      `${rowsAfterSql} AND transacao < transacoes_encerradas() ${inOrder} LIMIT $3`,
      [previous?.transacao_fim ?? '0', previous?.sequencia_fim ?? '0', largestBatch],
    );
    const end = rows.at(-1);
    if (!end) return 0;
    const previousHash = previous?.hash_lote ?? noHash;
    const seal: Seal = {
      batch: Number(previous?.lote ?? 0) + 1,
      through: [end.transacao, end.sequencia],
      records: rows.length,
      hash: hashOf(rows, previousHash),
      previousHash,
      sealedAt: clock().toISOString(),
    };
    await tx.query(
      `INSERT INTO selos_auditoria (lote, transacao_fim, sequencia_fim, registros, hash_lote, hash_anterior, selo, selado_em)
       VALUES ($1, $2, $3, $4, $5, $6, $7, $8)`,
      [
        seal.batch,
        end.transacao,
        end.sequencia,
        seal.records,
        seal.hash,
        previousHash,
        await signJws({ keys, type: sealType }, canonicalJson(seal)),
        seal.sealedAt,
      ],
    );
    return rows.length;
  });

const sealFolder = 'audit/seals/';

/**
 * Returns a seal's object key, from its number and content hash. A database restored to an earlier time
 * reuses published numbers, and the hash keeps those seals distinct.
 */
const sealKey = (batch: string, selo: string): string =>
  `${sealFolder}${batch.padStart(12, '0')}-${hash('sha256', selo).slice(0, 16)}.jws`;

/**
 * Release 0.1.0 named seals by batch number alone. Those seals keep their names, since an object store may
 * forbid changing them.
 */
const firstReleaseKey = (batch: string): string => `${sealFolder}${batch.padStart(12, '0')}.jws`;

const publishSeals = async ({ db, store, clock }: SealDeps): Promise<void> => {
  const { rows } = await db.query<{ lote: string; selo: string }>(
    'SELECT lote, selo FROM selos_auditoria WHERE publicado_em IS NULL ORDER BY lote',
  );
  for (const { lote, selo } of rows) {
    await store.put(sealKey(lote, selo), selo, { ifNoneMatch: true }).catch((error: unknown) => {
      // An earlier run published the seal and was killed before recording it. `verifyAudit` compares the
      // content.
      if (!(error instanceof ObjectExistsError)) throw error;
    });
    await db.query('UPDATE selos_auditoria SET publicado_em = $2 WHERE lote = $1', [lote, clock()]);
  }
};

export type AuditVerdict = {
  intact: boolean;
  batches: number;
  records: number;
  /** Number of audit rows that no seal covers yet. */
  unsealed: number;
  /**
   * Number of seals in the object store whose rows were lost when the database was restored to an earlier
   * time.
   */
  lostByRestore: number;
  faults: { batch: number; fault: string }[];
};

/**
 * Checks the audit trail against its seals: each batch's rows, the hash chain, the signatures, and the seals'
 * copies in the object store. Those copies also reveal whether the newest rows were deleted.
 */
export const verifyAudit = async ({
  db,
  store,
  jwks,
}: {
  db: Pool;
  store: Store;
  jwks: PublicJwks;
}): Promise<AuditVerdict> => {
  const faults: AuditVerdict['faults'] = [];
  const own = new Set<string>();
  let from: [string, string] = ['0', '0'];
  let previousHash = noHash;
  let records = 0;
  let previousBatch = 0;
  let batches = 0;
  for await (const { lote, selo, publishedKey, publishedError } of sealsOf(db, store)) {
    const batch = Number(lote);
    batches++;
    own.add(publishedKey ?? sealKey(lote, selo));
    const fault = (text: string): void => void faults.push({ batch, fault: text });
    if (batch !== previousBatch + 1) fault(`seal ${previousBatch + 1} is missing`);
    previousBatch = batch;
    const seal = await readSeal(jwks, selo);
    if (typeof seal === 'string') {
      fault(seal);
      continue;
    }
    const { rows } = await db.query<AuditRow>(
      `${rowsAfterSql} AND (transacao, sequencia) <= ($3::bigint, $4::bigint) ${inOrder}`,
      [...from, ...seal.through],
    );
    if (seal.previousHash !== previousHash)
      fault('the chain is broken: the seal does not refer to the previous seal');
    if (rows.length !== seal.records)
      fault(`expected ${plainCount(seal.records, 'row')}, found ${rows.length}`);
    else if (hashOf(rows, seal.previousHash) !== seal.hash) fault('a row was changed after it was sealed');
    if (publishedError !== undefined) fault(publishedError);
    from = seal.through;
    previousHash = seal.hash;
    records += rows.length;
  }
  const { rows: epochs } = await db.query<{ start: string }>(
    'SELECT (max(epoca)::bigint << 48)::text AS start FROM epocas',
  );
  let lostByRestore = 0;
  for await (const { key } of store.list(sealFolder)) {
    if (own.has(key)) continue;
    const batch = Number.parseInt(key.slice(sealFolder.length), 10);
    const { rows } = await db.query<{ selo: string }>('SELECT selo FROM selos_auditoria WHERE lote = $1', [
      batch,
    ]);
    // Not a fault: this seal was created after the verification read the seals from the database.
    if (rows[0] && sealKey(String(batch), rows[0].selo) === key) continue;
    const published = (await (await store.get(key)).bytes()).toString('utf8');
    // The same seal was published under two object keys: by release 0.1.0, and again after the upgrade.
    if (published === rows[0]?.selo) continue;
    const seal = await readSeal(jwks, published);
    // A seal from before the current transaction-id epoch was lost in a database restore. That is not
    // tampering, since the audit trail records who started the new epoch and why.
    if (typeof seal !== 'string' && BigInt(seal.through[0]) < BigInt(epochs[0]?.start ?? 0)) lostByRestore++;
    else
      faults.push({
        batch,
        fault: 'the seal is in the object store but not in the table: rows were truncated or recreated',
      });
  }
  const { rows: rest } = await db.query(`SELECT count(*)::int AS n FROM (${rowsAfterSql}) rest`, from);
  return {
    intact: faults.length === 0,
    batches,
    records,
    unsealed: Number(rest[0]?.n ?? 0),
    lostByRestore,
    faults,
  };
};

const readSeal = async (jwks: PublicJwks, jws: string): Promise<Seal | string> => {
  const verified = await verifyJws({ jwks, type: sealType }, jws);
  return verified.valid ? (JSON.parse(verified.payload) as Seal) : `invalid signature: ${verified.message}`;
};

const sealsAtOnce = 1_000;

/** Returns the epochs of the validly signed seals that the object store has and the database lacks. */
export const epochsOfLostSeals = async (db: Db, store: Store, jwks: PublicJwks): Promise<number[]> => {
  const published = await Array.fromAsync(store.list(sealFolder), ({ key }) => key);
  const lost = new Set(published);

  for (let after: string | undefined = '0'; after !== undefined; ) {
    const { rows }: { rows: { lote: string; selo: string }[] } = await db.query(
      'SELECT lote, selo FROM selos_auditoria WHERE lote > $1 ORDER BY lote LIMIT $2',
      [after, sealsAtOnce],
    );
    for (const { lote, selo } of rows) lost.delete(sealKey(lote, selo));
    after = rows.at(-1)?.lote;
  }

  const epochs = await mapSettled([...lost], 16, async (key) => {
    const seal = await readSeal(jwks, await readText(store, key));
    return typeof seal === 'string' ? [] : [Number(BigInt(seal.through[0]) >> 48n)];
  });
  return [...new Set(epochs.flat())];
};

/**
 * Yields the audit seals in the database in order, each with any fault found in its copy in the object store.
 * Every minute with audit activity adds a seal, for years, so seals are read in pages and their copies
 * fetched concurrently.
 */
async function* sealsOf(db: Pool, store: Store) {
  for (let after = '0'; ; ) {
    // Do not look for a recent unpublished seal in the object store, since publishing can take a few minutes.
    const { rows } = await db.query<{ lote: string; selo: string; isNew: boolean }>(
      `SELECT lote, selo, publicado_em IS NULL AND selado_em > now() - interval '1 hour' AS "isNew"
       FROM selos_auditoria WHERE lote > $1 ORDER BY lote LIMIT $2`,
      [after, sealsAtOnce],
    );
    yield* await mapSettled(rows, 16, async ({ lote, selo, isNew }) => ({
      lote,
      selo,
      ...(isNew ? {} : await findPublished(store, lote, selo)),
    }));
    if (rows.length < sealsAtOnce) return;
    after = rows.at(-1)?.lote ?? after;
  }
}

const findPublished = async (
  store: Store,
  lote: string,
  selo: string,
): Promise<{ publishedKey?: string; publishedError?: string }> => {
  for (const publishedKey of [sealKey(lote, selo), firstReleaseKey(lote)]) {
    try {
      const published = await (await store.get(publishedKey)).bytes();
      if (published.toString('utf8') === selo) return { publishedKey };
      return { publishedError: 'the published seal does not match' };
    } catch (error) {
      if (!(error instanceof ObjectNotFoundError)) throw error;
    }
  }
  return { publishedError: 'the published seal is missing' };
};
