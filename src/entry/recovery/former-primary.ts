// Which commands may run on a database that a failover has left behind. Both regions share the object store, so a write
// from there would add files that no erasure finds, or delete files that the active region needs.
// A command that is not listed here is refused.

import type { Command } from 'commander';
import type { CliContext } from '../../platform/cli/context.ts';
import { isDryRun } from '../../platform/cli/effects.ts';
import { ExpectedError } from '../../platform/errors.ts';

/** Commands that only read, or write only local files. */
const reading: readonly RegExp[] = [
  /(^| )(list|show|status|plan|check|verify|explain|export|compare)$/,
  /^(completion|config|consorcio|demo|extension|partner|policies|quorum|token)( |$)/,
  /^(drill|jobs|ledger|runs|table|tables)$/,
  /^(access record|alerts silences|consolidate runs|jobs dead)$/,
  /^(migrate assess|quarantine summary|secrets new|table recipe)$/,
  /^archive (adopt|keys|receipt)$/,
  /^ledger (history|leases)$/,
  /^mandates (check-upgrade|convert|statement|unconfirmed|worklist)$/,
  /^model (new|report|reproduce)$/,
  /^pipeline (diff|lineage|new)$/,
  /^report (download|erasure|kinds|subject)$/,
  /^sandbox (calls|cases|consorcio|faults|orders|sqlserver)( |$)/,
];

/** Commands that obey the lease themselves, go through an API, or are needed to stop and rebuild a region. */
const operating: readonly RegExp[] = [
  /^(alerts test|api|backup|backup base|down|restore|runs cancel|up)$/,
  /^(order|region|schema)( |$)/,
];

/** Commands that are allowed unless one of these options is given. */
export const writingOptions: Readonly<Record<string, readonly string[]>> = {
  'access owned': ['remove'],
  'archive area': ['olderThan', 'retentionMonths'],
  'archive expired': ['remove'],
  'archive hold': ['reason', 'release'],
  'backup discard': ['yes'],
  'backup remove': ['yes'],
  doctor: ['engine'],
  hold: ['reason', 'release', 'narrow'],
  'pipeline quarantine': ['replay'],
  retention: ['period', 'apply'],
  sql: ['into'],
  suppression: ['block', 'unblock', 'end'],
  worker: ['once'],
};

const needsActiveDatabase = (path: string, command: Command): boolean => {
  if (isDryRun(command)) return false;

  const options = writingOptions[path];
  if (options) return options.some((name) => command.getOptionValue(name) !== undefined);

  return ![...reading, ...operating].some((pattern) => pattern.test(path));
};

/**
 * @param path the words that name the command, such as `table maintain`
 * @throws ExpectedError if the command may write, and another region has taken over from this database
 */
export const refuseFormerPrimary = async (
  context: CliContext,
  path: string,
  command: Command,
): Promise<void> => {
  if (!context.env['REGION_LEASE'] || !needsActiveDatabase(path, command)) return;

  // Only AWS_REGION tells which region an embedded database belongs to, and its default may be wrong.
  const config = context.config();
  const isEmbedded = config.DATABASE_URL === undefined;
  if (isEmbedded && !context.env['AWS_REGION']) return;

  const { findEmbeddedStandby, findFormerPrimary } = await import('../../recovery/recovery.ts');
  const former = await (isEmbedded ? findEmbeddedStandby(config) : findFormerPrimary(config));
  if (former) throw new ExpectedError(`nothing was changed: ${former.found}. ${former.advice}`, 1);
};
