import { openOrders, type Restriction } from './restriction.ts';

/** Kinds of stored data, added in the release after 0.8.0, that 0.8.0 would ignore or misread after a downgrade. */
export const addedAfterEighthRelease: Restriction[] = [
  {
    what: 'Tables consolidated with --format cloudwatch-logs',
    advice: 'Remove their schedules, and drop them',
    sql: `SELECT DISTINCT subject AS name FROM runs r WHERE kind = 'consolidate' AND input->>'format' IS NOT NULL
      AND (state = 'done' OR EXISTS (SELECT FROM consolidate_objects o WHERE o.run_id = r.run_id))
      AND EXISTS (SELECT FROM consolidate_objects WHERE table_name = subject)`,
  },
  {
    what: 'Areas with tracksSignatures, people with diedOn, and pending changes with either',
    advice: 'Remove the fields, and approve or reject the changes',
    sql: `SELECT chave AS name FROM mandatos JOIN versoes_mandato USING (tipo, chave, versao)
      WHERE tipo IN ('areas', 'people') AND has_fields_after_0_8(conteudo)
      UNION ALL SELECT alteracao_id FROM alteracoes_mandato WHERE situacao = 'pending' AND has_fields_after_0_8(registros)`,
  },
  {
    what: 'Orders whose signatures are not tracked',
    advice: 'Withdraw or cancel them',
    sql: `SELECT envelope_id AS name FROM order_states
      WHERE signing_state = 'not_tracked' OR (is_undecided AND parametros ? 'tracksSignatures')`,
  },
  {
    what: 'Orders that the upgrade from 0.8.0 put on hold',
    advice: 'Review or withdraw them',
    sql: `${openOrders} AND recorded_hold->>'heldBy' NOT IN ('0.6.0', '0.7.0', '0.8.0')`,
  },
  {
    what: 'Lake tables whose retention period keeps linked rows',
    advice: 'Load each with `--retain COLUMN:DAYS`, or remove `linked` from its definition and run it',
    sql: `SELECT table_name AS name FROM linked_tables
      WHERE has_linked_period AND table_name IN (SELECT table_namespace || '.' || table_name FROM iceberg_tables)`,
  },
];
