import { defineNotice } from '../../shared/notice.ts';

export const domainWaitsNotice = defineNotice({
  code: 'consolidate.domain_waits',
  harmlessBecause: 'The domain keeps its rows, and is built once its sources exist.',
  message: ({ table, waitingFor }: { table: string; waitingFor: readonly string[] }) =>
    `${table} waits for ${waitingFor.join(', ') || 'its sources'}, and keeps its rows`,
});

export const domainAlertNotice = defineNotice({
  code: 'consolidate.domain_alert',
  harmlessBecause: 'It repeats an alert that the build has stored, and that is routed like any other.',
  message: ({ alert }: { alert: string }) => alert,
});

export const domainsStaleNotice = defineNotice({
  code: 'consolidate.domains_stale',
  harmlessBecause:
    'The run is reported as incomplete, and the domains keep their rows until they are refreshed.',
  message: ({ domains }: { domains: readonly string[] }) =>
    `These domains are stale: ${domains.join(', ')}. Run again with --domains FOLDER to refresh them, or remove one with lastro table drop NAME --yes --force`,
});
