import type { Pool } from 'pg';
import { configuredPolicies, exposedByRollback, listHeldCopies, openConfiguredLake } from '../lake/lake.ts';
import { withholdingPipelines } from '../pipelines/pipelines.ts';
import { ExpectedError } from '../platform/cli/errors.ts';
import { localUser } from '../platform/cli/local-user.ts';
import type { Config } from '../platform/config.ts';
import { transaction } from '../platform/postgres/pool.ts';
import {
  allowRollback,
  type RollbackTarget,
  releasesFrom,
} from '../platform/postgres/upgrade/rollback-guard.ts';
import { lengthenedOrdersSql } from '../platform/privacy/retention.ts';
import { recordAudit } from '../platform/security/audit.ts';

const openOrders = 'SELECT envelope_id AS name FROM order_states e WHERE is_open';

/** A kind of stored restriction. Its query returns the names of the records that still have it. */
type Restriction = { what: string; advice: string; sql: string };

const addedAfterThirdRelease: Restriction[] = [
  {
    what: 'Mandates with revokedAt, hasAmount or the term of an instrument',
    advice: 'Give the entries that it ends their own from and until, or remove them; then remove the field',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_new_restriction(conteudo)`,
  },
  {
    what: 'Pending changes with such fields',
    advice: 'Approve or reject them',
    sql: `SELECT alteracao_id AS name FROM alteracoes_mandato
      WHERE situacao = 'pending' AND has_new_restriction(registros)`,
  },
  {
    what: 'Open orders that are on hold or have a signature that does not count',
    advice: 'Complete or withdraw them',
    sql: `${openOrders} AND (recorded_hold IS NOT NULL
      OR EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id AND motivo_recusa IS NOT NULL))`,
  },
  {
    what: 'Open orders that a mandate change may not have reached',
    advice: 'Let a worker of this version run',
    sql: `${openOrders} AND (EXISTS (SELECT FROM mudancas_a_propagar)
      OR EXISTS (SELECT FROM reconferencias r WHERE r.envelope_id = e.envelope_id AND mudou))`,
  },
  {
    what: 'Unconfirmed mandates',
    advice: 'See `lastro mandates unconfirmed`',
    sql: "SELECT CASE tipo WHEN 'people' THEN 'a person' ELSE chave END AS name FROM unconfirmed_mandates",
  },
  {
    what: 'Orders that a restore lost, and that count against a limit per period',
    advice: 'See `lastro database release-limits`',
    sql: "SELECT DISTINCT envelope_id AS name FROM lost_limit_uses WHERE em > now() - interval '1 year'",
  },
];

const addedAfterFourthRelease: Restriction[] = [
  {
    what: 'Mandates with a prevailing rule, a title, or a bound on attorneys (powers, upTo, holdersOnly, binds)',
    advice: 'State the same with separate roles and rules; then remove the field',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_restriction_after_0_4(conteudo)`,
  },
  {
    what: 'Pending changes with a prevailing rule, a title, or a bound on attorneys',
    advice: 'Approve or reject them',
    sql: `SELECT alteracao_id AS name FROM alteracoes_mandato
      WHERE situacao = 'pending' AND has_restriction_after_0_4(registros)`,
  },
  {
    what: 'Open orders with a signature dated by its day, or with a rewritten or accepted document',
    advice: 'Complete or withdraw them',
    sql: `${openOrders} AND (
      EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id AND assinada_no_dia IS NOT NULL)
      OR EXISTS (SELECT FROM documentos_assinados d
        WHERE d.envelope_id = e.envelope_id AND (reescrito OR aceites <> '[]')))`,
  },
  {
    what: 'Open orders with guarantorDetails',
    advice: 'Complete, cancel or withdraw them',
    sql: `SELECT envelope_id AS name FROM order_states WHERE (is_open OR is_undecided) AND pedido ? 'guarantorDetails'`,
  },
  {
    what: 'Orders that the upgrade put on hold',
    advice: 'Review or withdraw them',
    sql: 'SELECT envelope_id AS name FROM orders_held_by_upgrade',
  },
  {
    what: 'Archived desk orders',
    advice: 'Run `lastro archive restore --desk`',
    sql: 'SELECT envelope_id AS name FROM archived_orders',
  },
];

const addedAfterFifthRelease: Restriction[] = [
  {
    what: 'Mandates and acts with withoutReserve, formerHolders, maxAttorneyMonths or alsoIs',
    advice: 'State the same with dates, numbers and rules; then remove the field',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_restriction_after_0_5(conteudo)`,
  },
  {
    what: 'Pending changes with withoutReserve, formerHolders, maxAttorneyMonths or alsoIs',
    advice: 'Approve or reject them',
    sql: `SELECT alteracao_id AS name FROM alteracoes_mandato
      WHERE situacao = 'pending' AND has_restriction_after_0_5(registros)`,
  },
  {
    what: 'Open orders that were decided with version 3 of the quorum contract',
    advice: 'Complete, cancel or withdraw them',
    sql: `SELECT envelope_id AS name FROM order_states e WHERE (is_open OR is_undecided)
      AND EXISTS (SELECT FROM partes p WHERE p.envelope_id = e.envelope_id AND is_quorum_version_3(p.entrada))`,
  },
  {
    what: 'Mandates with an instrument that replaces another or some rules',
    advice: 'Give what it replaces an until; then remove replaces and replacesRules',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_replacement_or_correction(conteudo)`,
  },
  {
    what: 'Pending corrections, and pending changes with such an instrument',
    advice: 'Approve or reject them',
    sql: `SELECT alteracao_id AS name FROM alteracoes_mandato
      WHERE situacao = 'pending' AND has_replacement_or_correction(registros)`,
  },
  {
    what: 'Open orders with a signature for only some parties, or with one that is older than a correction',
    advice: 'Complete or withdraw them',
    sql: `${openOrders} AND EXISTS (SELECT FROM assinaturas a WHERE a.envelope_id = e.envelope_id
      AND (a.partes IS NOT NULL OR EXISTS (SELECT FROM evidencias p, versoes_mandato v
        WHERE p.envelope_id = e.envelope_id AND v.correcao AND v.vigente_desde > a.assinada_em
          AND strpos(p.corpo, v.chave) > 0)))`,
  },
  {
    what: 'Orders that the upgrade from 0.5.0 put on hold',
    advice: 'Review or withdraw them',
    sql: `${openOrders} AND recorded_hold ? 'heldBy'`,
  },
  {
    what: 'Stored results of queries, which its erasure would miss',
    advice: 'Remove their schedules, and wait until they expire (REPORT_KEEP_HOURS)',
    sql: "SELECT relatorio_id AS name FROM relatorios WHERE leituras IS NOT NULL AND status_relatorio = 'concluido'",
  },
  {
    what: 'Publications, whose copies its erasure would miss',
    advice: 'Remove them with `lastro publish remove`',
    sql: 'SELECT name FROM publications WHERE removed_at IS NULL',
  },
  {
    what: 'Pending changes that others than their author wrote or owned',
    advice: 'Approve or reject them',
    sql: "SELECT alteracao_id AS name FROM alteracoes_mandato WHERE situacao = 'pending' AND contributors <> '{}'",
  },
  {
    what: 'Legal holds on an order, a company or a person',
    advice: 'Hold their areas instead; then lift them with `lastro hold ID --release`',
    sql: 'SELECT hold_id AS name FROM legal_holds WHERE released_at IS NULL',
  },
  {
    what: 'Areas whose desk orders are retained beyond their stored date',
    advice: 'Set the earlier period again; see `lastro retention`',
    sql: `${lengthenedOrdersSql} GROUP BY 1`,
  },
  {
    what: 'Orders that were archived with a mapping of version 3',
    advice: 'Restore them with `lastro archive restore --area AREA --month MONTH`',
    sql: `SELECT DISTINCT source || ' ' || area_id || to_char(month, ' YYYY-MM') AS name
      FROM archive_batches JOIN archive_receipts r USING (batch_id)
      WHERE table_key ? 'version' AND outcome IN ('removing', 'removed', 'gone')
        AND NOT EXISTS (SELECT FROM archive_restores s WHERE s.ordem_id = r.ordem_id AND s.put_at > r.outcome_at)`,
  },
  {
    what: 'Pipelines with rows that `backfill --remove-missing` removed',
    advice: 'Undo those runs with `lastro pipeline rollback`',
    sql: `SELECT DISTINCT pipeline AS name FROM pipeline_sets WHERE state <> 'left' AND progress ? 'removes'`,
  },
  {
    what: 'Champions and challengers whose definition has weight or outOfRange',
    advice: 'Train and promote a version without that field',
    sql: `SELECT model || ' ' || number AS name FROM model_roles JOIN model_versions USING (model, number)
      WHERE upper_inf(during) AND has_model_field_after_0_5(declaration)`,
  },
];

const addedAfterSixthRelease: Restriction[] = [
  {
    what: 'The table of orders, which its export and erasure would miss',
    advice: 'Run `lastro orders-table remove`',
    sql: "SELECT 'gold.ordens' AS name FROM orders_table WHERE opened_at IS NOT NULL",
  },
  {
    what: 'Publications with pseudonyms',
    advice: 'Run `lastro publish set` without those columns',
    sql: 'SELECT name FROM publications WHERE has_pseudonym(personal)',
  },
  {
    what: 'Orders that the upgrade from 0.6.0 put on hold',
    advice: 'Review or withdraw them',
    sql: `${openOrders} AND recorded_hold->>'heldBy' <> '0.6.0'`,
  },
  {
    what: 'Undecided orders with their own deadline, and open orders with awaitPendingChanges',
    advice: 'Wait for them, or withdraw them',
    sql: `SELECT envelope_id AS name FROM order_states WHERE is_undecided AND parametros ? 'signingDeadline'
      OR (is_undecided OR is_open) AND parametros ? 'awaitPendingChanges'`,
  },
  {
    what: 'Areas and pending changes with maxSigningDeadlineDays or awaitPendingChanges',
    advice: 'Remove the fields, and approve or reject the changes',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE tipo = 'areas' AND has_signing_options(conteudo)
      UNION ALL SELECT alteracao_id FROM alteracoes_mandato WHERE situacao = 'pending' AND has_signing_options(registros)`,
  },
  {
    what: 'Mandates and pending changes with confirmedReadings',
    advice: 'Remove the field, and approve or reject the changes',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_confirmed_readings(conteudo)
      UNION ALL SELECT alteracao_id FROM alteracoes_mandato WHERE situacao = 'pending' AND has_confirmed_readings(registros)`,
  },
  {
    what: 'Erasures whose records are kept from coming back',
    advice:
      'Remove those people from the sources; then run `lastro suppression REFERENCE --end --reason TEXT`',
    sql: `SELECT DISTINCT reference AS name FROM suppressions JOIN erased_records USING (suppression_id) WHERE treatment <> 'keep'`,
  },
  {
    what: 'Companies whose current mandate has the seat of an erased person',
    advice: 'Remove the "apagada-…" entries and grantors',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE conteudo ~ '"apagada-[0-9a-f]{8}"'`,
  },
  {
    what: 'Open orders with furtherActs or securesOwnDebt',
    advice: 'Complete, cancel or withdraw them',
    sql: `SELECT envelope_id AS name FROM order_states
      WHERE (is_open OR is_undecided) AND parametros ?| '{furtherActs,securesOwnDebt}'`,
  },
  {
    what: 'Areas and pending changes with securesOwnDebt',
    advice: 'Approve or reject the changes; then remove the field',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao) WHERE has_own_debt_default(conteudo)
      UNION SELECT alteracao_id FROM alteracoes_mandato WHERE situacao = 'pending' AND has_own_debt_default(registros)`,
  },
  {
    what: 'Mandates with allow or require',
    advice: 'State the same with signers and prevails',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE has_allow_or_require(conteudo)`,
  },
  {
    what: 'Pending changes with allow or require',
    advice: 'Approve or reject them',
    sql: `SELECT alteracao_id AS name FROM alteracoes_mandato
      WHERE situacao = 'pending' AND has_allow_or_require(registros)`,
  },
  {
    what: 'Drafts with clauses, which its portal would misread',
    advice: 'Have them sent or discarded, or run `lastro access owned SUBJECT --remove draft:NAME`',
    sql: "SELECT owner || ' draft:' || name AS name FROM mandate_drafts WHERE has_drafted_clause(content)",
  },
  {
    what: 'Open orders of companies that have had allow or require, whose signatures are checked against past versions',
    advice: 'Complete or withdraw them',
    sql: `${openOrders} AND EXISTS (SELECT FROM evidencias p, versoes_mandato v
      WHERE p.envelope_id = e.envelope_id AND has_allow_or_require(v.conteudo) AND strpos(p.corpo, v.chave) > 0)`,
  },
  {
    what: "Tables with rows of a database's view or query that were not evaluated in UTC",
    advice: 'Drop them, or load them again with `--replace --source-zone UTC`',
    sql: `SELECT DISTINCT coalesce(r.subject, f.name) AS name FROM loaded_files f LEFT JOIN runs r USING (run_id)
      WHERE source_zone NOT IN ('none', 'UTC') AND replaced_by IS NULL`,
  },
];

/** Only release 0.6.0 ignores these: earlier ones respect them. */
const broadHolds: Restriction = {
  what: 'Broad legal holds on an area',
  advice: 'Hold the companies and people concerned; then run `lastro hold AREA --narrow`',
  sql: 'SELECT hold_id AS name FROM broad_holds',
};

const heldCopies = {
  what: 'Copies of rows under a legal hold, from which it would erase',
  advice: 'Once those holds are lifted, run `lastro table maintain`',
};

/** The restrictions that each release is the last to ignore. */
const ignoredBy: Record<RollbackTarget, Restriction[]> = {
  '0.3.0': addedAfterThirdRelease,
  '0.4.0': addedAfterFourthRelease,
  '0.5.0': addedAfterFifthRelease,
  '0.6.0': addedAfterSixthRelease,
};

const maxNamed = 20;

const describe = ({ what, advice }: { what: string; advice: string }, names: readonly string[]): string[] => {
  const more = names.length > maxNamed ? ' and more' : '';
  return names.length > 0 ? [`- ${what}: ${names.slice(0, maxNamed).join(', ')}${more}. ${advice}.`] : [];
};

const describeLakeTables = async (config: Config, pool: Pool, to: RollbackTarget): Promise<string[]> => {
  // The schema's owner may run this without the object store's settings.
  const copies = await pool.query("SELECT FROM iceberg_tables WHERE table_namespace = 'guarda_legal'");
  if (to !== '0.3.0' && copies.rowCount === 0 && config.LAKE_CATALOG !== 'glue') return [];

  const { lake, close } = await openConfiguredLake({ config, pool });
  try {
    const held = describe(heldCopies, await listHeldCopies(lake));
    if (to !== '0.3.0') return held;

    const what = 'Tables with declared or inherited masks or row filters';
    const advice = 'In LAKE_POLICIES, list those or set "readers": "admin"';
    const exposed = await exposedByRollback(lake, await configuredPolicies(config, pool));
    return [...held, ...describe({ what, advice }, exposed)];
  } finally {
    await close();
  }
};

const describeWithholding = async (config: Config, pool: Pool): Promise<string[]> => {
  const what = 'Pipelines that leave columns at their source, which it would copy';
  const advice = 'Move their files away on every machine until you upgrade again';
  const files = { folder: config.LASTRO_PIPELINES, home: config.LASTRO_HOME };
  return describe({ what, advice }, await withholdingPipelines(pool, files));
};

/**
 * Prepares the database for a downgrade, so that the release `to` can start on it again.
 * @throws ExpectedError that lists the stored restrictions, such as a mandate's revocation date, that it
 * would ignore
 */
export const prepareRollback = async (config: Config, pool: Pool, to: RollbackTarget): Promise<void> => {
  const found = await describeLakeTables(config, pool, to);
  found.push(...(await describeWithholding(config, pool)));
  const ignored = releasesFrom(to).flatMap((release) => ignoredBy[release]);
  if (to === '0.6.0') ignored.push(broadHolds);

  await transaction(pool, async (tx) => {
    await allowRollback(tx, to);
    for (const restriction of ignored) {
      const { rows } = await tx.query<{ name: string }>(
        `${restriction.sql} ORDER BY 1 LIMIT ${maxNamed + 1}`,
      );
      const names = rows.map(({ name }) => name);
      found.push(...describe(restriction, names));
    }
    if (found.length > 0)
      throw new ExpectedError(
        `release ${to} would ignore these restrictions, so nothing was changed:\n${found.join('\n')}`,
        1,
      );

    const by = `local:${localUser()}`;
    await recordAudit(tx, { at: new Date(), by, action: 'schema.allow-rollback', resource: to });
  });
};
