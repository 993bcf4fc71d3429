import type { Pool } from 'pg';
import { findTable, keyOf } from '../../lake/lake.ts';
import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type OpenedArchive, withArchive } from '../dependencies.ts';
import { copyPurger } from '../erasure/copies.ts';
import { type Erased, erase } from '../erasure/erase.ts';
import type { Subject } from '../erasure/find-subject.ts';
import { ambiguousText, otherCopiesText } from '../erasure/outcome.ts';
import { type Identifier, parseIdentifier } from '../erasure/pii-scan.ts';
import { purgeEarlierErasures } from '../erasure/purge.ts';
import { checkReplicas } from '../erasure/unlisted-replicas.ts';
import { archiveStatus } from '../run/status.ts';
import { type Bucket, lifecycleRules, openBucket } from '../table/bucket-lifecycle.ts';
import { archivedOrdersTable } from '../table/schema.ts';
import type { OrderStore } from '../writing/dependencies.ts';
import { operator } from './admin.ts';
import { liveOrders } from './live-orders.ts';
import { lifecycleRuleLeftOutNotice, smallFilesNotice } from './notices.ts';

type EraseOptions = {
  client?: string;
  order?: string[];
  mention?: string[];
  anonymise?: boolean;
  reference?: string;
  dryRun?: boolean;
  isPartial?: boolean;
  json?: boolean;
};

const subjectOf = ({ client, order }: EraseOptions): Subject => {
  if ((client === undefined) === (order === undefined))
    throw new ExpectedError('expected --client or --order, but not both');
  return client === undefined ? { orderIds: order ?? [] } : { clientId: client };
};

const identifierOf = (text: string): Identifier => {
  const found = parseIdentifier(text);
  // The value is personal data, so the error does not echo it.
  if (!found)
    throw new ExpectedError(
      '--mention: expected a CPF, an e-mail address or a phone number with its area code',
    );
  return found;
};

/** Implements `lastro archive erase`. With `--dry-run` it only reports the matching orders. */
export const eraseCommand = async (
  context: CliContext,
  options: EraseOptions,
  issuedReports: ArchivePorts['issuedReports'],
): Promise<void> => {
  const erased = await eraseArchived(context, options, issuedReports);
  if (!erased) throw new ExpectedError('nothing was archived yet', 1);

  const replicas = await checkReplicas(context.config());
  const lines = [erasedText(erased), ...(replicas ? [`to do: ${replicas}`] : [])];
  await writeOutput(context, options.json, { ...erased, replicas }, lines.join('\n'));

  const isUnchecked = replicas !== undefined || erased.copies.some(({ error }) => error !== undefined);
  const isUndecided = erased.retainedMentions.some(({ possibleHolds }) => possibleHolds);
  if (isUnchecked || isUndecided || erased.retained.length + erased.ambiguous.length + erased.refs.length > 0)
    context.setExitCode(1);
};

/** Calls `erase` with the command line's dependencies. Returns null if nothing has been archived yet. */
export const eraseArchived = (
  context: CliContext,
  options: EraseOptions,
  issuedReports: ArchivePorts['issuedReports'],
): Promise<Erased | null> =>
  withArchive(context, async (archive) => {
    const subject = subjectOf(options);
    const { reference, dryRun } = options;
    if (reference === undefined)
      throw new ExpectedError('expected --reference: the number in your register of data subject requests');
    if (!(await findTable(archive.lake, archivedOrdersTable))) return null;
    const erased = await erase(
      {
        ...archive,
        table: archive.request.table,
        liveOrders: (orders) => liveOrders(archive, orders),
        purgeCopies: copyPurger(archive.config, archive.lake.store),
        issuedReports: (orders) => issuedReports(archive.pool, orders),
      },
      {
        subject,
        known: (options.mention ?? []).map(identifierOf),
        mode: options.anonymise ? 'anonymise' : 'erase',
        reference,
        by: operator(),
        dryRun,
        isPartial: options.isPartial,
      },
    );

    if (options.isPartial && !dryRun && erased.erasureId === null) {
      await purgeReplicas(archive);
    }
    return erased;
  });

/** Lets a command that had nothing left to erase still reach a newly listed replica. */
export const purgeReplicas = async ({ config, lake, pool }: OpenedArchive): Promise<void> => {
  if (config.OBJECT_STORE_REPLICAS?.length) {
    await purgeEarlierErasures(lake, pool, copyPurger(config, lake.store));
  }
};

const openOwnBucket = ({ lake, config }: OpenedArchive): Bucket =>
  openBucket(lake.store.url, { region: config.AWS_REGION, endpoint: config.AWS_ENDPOINT_URL });

const unsearchedText =
  "may remain in the archive: the name in orders without the person's id, CPF, e-mail or phone; other forms of the name; binary attributes";

const erasedText = (result: Erased): string => {
  const { erasureId, found, retained, reports, refs } = result;
  const lines = [`${plainCount(found.length, 'order')} found`];
  for (const { orderId, areaId, ground, until, possibleHolds } of retained.slice(0, 20)) {
    const undated = possibleHolds ? 'for now' : 'during the hold';
    lines.push(`  ${orderId} (${areaId}) is kept ${until === null ? undated : `until ${until}`}: ${ground}`);
  }
  if (retained.length > 0)
    lines.push(`refused: ${plainCount(retained.length, 'order')} must be kept; nothing was erased`);
  if (result.ambiguous.length > 0) lines.push(`to do: ${ambiguousText(result.ambiguous)}`);
  if (erasureId)
    lines.push(
      `${erasureId}: ${plainCount(result.erased, 'order')} erased, ${result.anonymised} anonymised, ${plainCount(result.files, 'file')} rewritten, ${plainCount(result.snapshots, 'snapshot')} and ${result.versions} object versions removed`,
    );
  lines.push(...otherCopiesText(result));
  const undecided = result.retainedMentions.find(({ possibleHolds }) => possibleHolds);
  if (undecided) lines.push(`to do, for the kept mentions: ${undecided.ground}`);
  if (found.length + result.mentions.length > 0) lines.push(unsearchedText);
  if (refs.length > 0)
    lines.push(`branches or tags keep older snapshots; drop them and erase again: ${refs.join(', ')}`);
  lines.push(`issued reports that may contain them: ${reports.join(', ') || 'none'}`);
  lines.push('database backups keep their data until they expire; see docs/desk/erasure.md');
  return lines.join('\n');
};

type LifecycleOptions = {
  coldDays: number;
  coldClass: string;
  noncurrentDays: number;
  reportDays: number;
  dryRun?: boolean;
  json?: boolean;
};

/** Implements `lastro archive lifecycle`. */
export const lifecycleCommand = (context: CliContext, options: LifecycleOptions): Promise<void> =>
  withArchive(context, async (archive) => {
    const { coldClass, coldDays, noncurrentDays, reportDays } = options;
    if (coldClass !== 'GLACIER_IR' && coldClass !== 'STANDARD_IA') {
      throw new ExpectedError(
        `--cold-class: expected GLACIER_IR or STANDARD_IA, found ${coldClass}: queries cannot read objects in colder storage classes`,
      );
    }
    const ordersTable = await findTable(archive.lake, archivedOrdersTable);
    if (!ordersTable)
      throw new ExpectedError('nothing was archived yet: the rules need the location of the table', 1);
    const bucket = openOwnBucket(archive);
    try {
      const rules = lifecycleRules({
        tablePrefix: `${keyOf(archive.lake.store, ordersTable.metadata.location)}/`,
        coldDays,
        coldClass,
        noncurrentDays,
        reportDays,
      });
      const planned = await bucket.plannedRules(rules);
      for (const { rule, overlaps } of planned.skipped)
        context.stderr.write(`warning: ${lifecycleRuleLeftOutNotice({ rule, overlaps }).message}\n`);
      const { table } = await archiveStatus({ db: archive.pool, lake: archive.lake }, archive.request.table);
      if (table && table.smallFiles > 0) {
        context.stderr.write(
          `warning: ${smallFilesNotice({ smallFiles: table.smallFiles, files: table.files }).message}\n`,
        );
      }
      if (!options.dryRun && planned.changed) await bucket.applyRules(rules);
      const what = options.dryRun ? 'would be set' : planned.changed ? 'set' : 'already set';
      await writeOutput(
        context,
        options.json,
        { ...planned, applied: !options.dryRun && planned.changed },
        `${planned.rules.map((rule) => `${rule.ID}: ${JSON.stringify(rule)}`).join('\n')}\n${plainCount(planned.rules.length, 'rule')} ${what}`,
      );
    } finally {
      bucket.close();
    }
  });

/** The functions that the archive needs from other Lastro modules. */
export type ArchivePorts = {
  readonly orderStore: OrderStore;
  /** Ids of issued reports that may hold any of these orders. */
  readonly issuedReports: (
    db: Pool,
    orders: readonly { readonly orderId: string; readonly areaId: string; readonly createdAt: Date }[],
  ) => Promise<readonly string[]>;
};
