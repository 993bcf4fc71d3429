// The tables and columns of the database that an upgrade rewrites or drops on purpose. Every other value must survive.
import { isSince, type Version } from './releases.ts';
import type { Tables } from './rows.ts';

/** By the last release whose database is affected. */
const rewritten: Partial<Record<Version, string[]>> = {
  '0.1.0': [
    // The later migrations replace those of this release.
    'public.lastro_migrations',
    // `runs` has these rows, and `notificacoes` this time.
    'public.consolidate_runs',
    'public.archive_runs',
    'public.pipeline_runs',
    'public.participantes.notificado_em',
    // Leases hold a running report, and the old file is not reused for a new request.
    'public.relatorios.executor',
    'public.relatorios.prazo_execucao',
    'public.relatorios.linhas_feitas',
    'public.relatorios.linhas_previstas',
    'public.relatorios.impressao_digital',
    'public.vez_relatorios',
    // Gains default parameters, and counts people instead of parties.
    'public.envelopes.parametros',
    'public.envelopes.numero_participantes',
    // Jobs and schedules get another shape. The scenario `unfinished` runs them.
    'pgboss.job',
    'pgboss.job_common',
    'pgboss.schedule',
  ],
  // Marks every model of these releases for one rebuild.
  '0.9.0': ['public.sql_models.correction'],
  '0.11.0': [
    // The runs of gold tables become those of transforms, and the failures of the former kinds of job are retired.
    'public.runs.kind',
    'public.runs.subject',
    'public.runs.input',
    'public.runs.details',
    // The next run gives the windows their new fingerprint.
    'public.pipeline_sets.fetched_as',
    'public.pipeline_silver.compared_request',
    // Only guarded a rollback.
    'public.lastro_migrations.compatible',
    'public.lastro_migrations.name',
    'public.linked_tables',
    // Only served old processes during an upgrade. `sql_models` has their content.
    'public.pipeline_gold',
    'public.pipeline_gold_changes',
    'public.consolidate_domains',
    'public.consolidate_domain_changes',
    // A model that awaited a review is marked as stale instead.
    'public.sql_models.needs_review',
    'public.sql_models.reviewed_build',
    // A monthly schedule of 30 days covers the calendar month instead.
    'public.relatorios_programados.dias',
  ],
};

/** The job queue's own version and settings, which every release sets. Its jobs and schedules are compared. */
const queueSettings = ['pgboss.version', 'pgboss.queue'];

export const rewrittenSince = (version: Version): string[] => [
  ...queueSettings,
  ...Object.entries(rewritten).flatMap(([last, names]) => (isSince(last as Version, version) ? names : [])),
];

/** The queues whose jobs an upgrade deletes. The scheduler of transforms builds every gold table that is out of date. */
const retiredQueues: unknown[] = ['pipeline_gold', 'pipeline_gold_dead'];

export const withoutRetiredJobs = (database: Tables): Tables =>
  Object.fromEntries(
    Object.entries(database).map(([table, rows]) => [
      table,
      table.startsWith('pgboss.job') ? rows.filter(({ name }) => !retiredQueues.includes(name)) : rows,
    ]),
  );
