import type { Role } from '../../platform/jobs/roles.ts';

/**
 * The role of each built-in rule. It is not a label, because labels identify an alert, and it also holds for a bank's
 * copy of the rule file.
 */
export const ruleRoles: Readonly<Record<Role, readonly string[]>> = {
  desk: [
    'ApiGone',
    'AuditTouched',
    'CreditRequestsRefused',
    'DocumentCertificateExpired',
    'DocumentCertificateExpires',
    'FiguresLate',
    'MailWaits',
    'MandatesUnconfirmed',
    'OrdersNotCopied',
    'OrdersWaitLong',
    'PartnerAway',
    'PartnerRejects',
    'QuorumRateFell',
    'RequestsFail',
    'RequestsSlow',
    'ReviewsDue',
    'TokensTried',
    'WorkerGone',
  ],
  data: [
    'CheckFailed',
    'CreditModelAwaits',
    'CreditModelOff',
    'CreditModelWarning',
    'DataWorkerGone',
    'PipelineFileBroken',
    'RunFailed',
    'SourceHasHole',
    'StreamBehind',
    'StreamLostEvents',
    'StreamQuarantine',
    'TableLate',
    'TransformAlert',
  ],
  any: [
    'BackupLost',
    'RecoveryGap',
    'RecoveryOverdue',
    'CommitsBlocked',
    'ConnectionsShort',
    'DatabaseAway',
    'DatabaseBehindStore',
    'DiskNearlyFull',
    'ErasedPersonStored',
    'JobsDead',
    'MemoryHigh',
    'NoActiveRegion',
    'StoreFails',
    'TransactionOld',
  ],
};

/** Whether a metric describes the lake's stored state. It is then the same in every worker that can read it. */
export const isLakeMetric = (name: string): boolean =>
  /^lastro_(run_|reports_failed$|erased_|ledger_|pipeline_|transform_|stream_|model_(alerts|finding|awaiting)$)/.test(
    name,
  );
