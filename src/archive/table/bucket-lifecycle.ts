import {
  DeleteObjectsCommand,
  GetBucketLifecycleConfigurationCommand,
  type LifecycleRule,
  ListObjectVersionsCommand,
  type ListObjectVersionsCommandOutput,
  PutBucketLifecycleConfigurationCommand,
  S3Client,
  S3ServiceException,
} from '@aws-sdk/client-s3';
import { ExpectedError } from '../../platform/errors.ts';
import { awsRequests } from '../../platform/proxy.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';

type BucketOptions = { readonly region: string; readonly endpoint?: string };

type LifecycleRequest = {
  /** Key prefix of the archive table, such as `warehouse/ordens/ordens_arquivadas-1a2b3c4d/`. */
  readonly tablePrefix: string;
  /** Age in days at which data files move to the cheaper S3 storage class, `coldClass`. */
  readonly coldDays: number;
  /**
   * The S3 storage class for old data files. It must have instant access, since Iceberg engines cannot wait
   * for S3 to retrieve an archived object.
   */
  readonly coldClass: 'GLACIER_IR' | 'STANDARD_IA';
  readonly noncurrentDays: number;
  readonly reportDays: number;
};

const ours = 'lastro-archive-';

/**
 * Builds the lifecycle rules. Data files move to a cold class but never expire, since only Iceberg may remove
 * rows. Noncurrent versions, incomplete uploads and issued reports expire.
 */
export const lifecycleRules = (request: LifecycleRequest): LifecycleRule[] => [
  {
    ID: `${ours}cold`,
    Status: 'Enabled',
    // 128 KB is also S3's default minimum object size for a change of storage class. It is explicit in case
    // the default changes.
    Filter: { And: { Prefix: `${request.tablePrefix}data/`, ObjectSizeGreaterThan: 128 * 1024 } },
    Transitions: [{ Days: request.coldDays, StorageClass: request.coldClass }],
  },
  {
    ID: `${ours}noncurrent`,
    Status: 'Enabled',
    Filter: { Prefix: request.tablePrefix },
    NoncurrentVersionExpiration: { NoncurrentDays: request.noncurrentDays },
  },
  {
    ID: `${ours}uploads`,
    Status: 'Enabled',
    Filter: { Prefix: '' },
    AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
  },
  {
    ID: `${ours}reports`,
    Status: 'Enabled',
    Filter: { Prefix: 'reports/' },
    Expiration: { Days: request.reportDays },
  },
];

/** Serialises rules for comparison, ignoring key order and the undefined members that the SDK adds. */
const textOf = (rules: readonly LifecycleRule[]): string => canonicalJson(JSON.parse(JSON.stringify(rules)));

const prefixOf = ({ Filter, Prefix }: LifecycleRule): string =>
  Filter?.And?.Prefix ?? Filter?.Prefix ?? Prefix ?? '';

/**
 * Whether adding `rule` would shorten the retention set by `other`. S3 applies the shorter of two overlapping
 * expirations.
 */
const shortens = (rule: LifecycleRule, other: LifecycleRule): boolean => {
  const [own, theirs] = [prefixOf(rule), prefixOf(other)];
  if (other.Status !== 'Enabled' || !(own.startsWith(theirs) || theirs.startsWith(own))) return false;
  const isShorter = (days: number | undefined, than = 0): boolean => days !== undefined && days < than;
  return (
    isShorter(
      rule.NoncurrentVersionExpiration?.NoncurrentDays,
      other.NoncurrentVersionExpiration?.NoncurrentDays,
    ) || isShorter(rule.Expiration?.Days, other.Expiration?.Days)
  );
};

export type Bucket = ReturnType<typeof openBucket>;

/** Opens the bucket of an `s3://` store. @throws ExpectedError for any other store */
export const openBucket = (storeUrl: string, options: BucketOptions) => {
  const match = /^s3:\/\/([^/]+)(?:\/(.*))?$/.exec(storeUrl);
  if (!match)
    throw new ExpectedError(
      `expected an object store in S3, found ${storeUrl}: a directory has no lifecycle rules`,
    );
  const [, Bucket = '', path = ''] = match;
  const under = path === '' ? '' : `${path}/`;
  const client = new S3Client({
    region: options.region,
    requestHandler: awsRequests(),
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    ...(options.endpoint ? { endpoint: options.endpoint, forcePathStyle: true } : {}),
  });
  const current = async (): Promise<LifecycleRule[]> => {
    try {
      return (await client.send(new GetBucketLifecycleConfigurationCommand({ Bucket }))).Rules ?? [];
    } catch (error) {
      if (error instanceof S3ServiceException && error.name === 'NoSuchLifecycleConfiguration') return [];
      throw error;
    }
  };
  const inBucket = (rule: LifecycleRule): LifecycleRule => {
    const { Filter } = rule;
    if (Filter?.And)
      return { ...rule, Filter: { And: { ...Filter.And, Prefix: `${under}${Filter.And.Prefix ?? ''}` } } };
    return { ...rule, Filter: { Prefix: `${under}${Filter?.Prefix ?? ''}` } };
  };
  /**
   * Computes the bucket's new lifecycle rules: the existing rules that are not the archive's, in their order,
   * followed by the archive's.
   */
  const plannedRules = async (rules: readonly LifecycleRule[]) => {
    const before = await current();
    const others = before.filter(({ ID }) => !ID?.startsWith(ours));
    const skipped: { rule: string | undefined; overlaps: string | undefined }[] = [];
    const planned = [...others];
    for (const rule of rules.map(inBucket)) {
      const longer = others.find((other) => shortens(rule, other));
      if (longer) skipped.push({ rule: rule.ID, overlaps: longer.ID });
      else planned.push(rule);
    }
    return { rules: planned, changed: textOf(planned) !== textOf(before), skipped };
  };
  return {
    plannedRules,
    // The S3 API replaces the whole lifecycle configuration, so the bucket's other rules are sent along with
    // the archive's.
    applyRules: async (rules: readonly LifecycleRule[]): Promise<void> => {
      const { rules: planned } = await plannedRules(rules);
      await client.send(
        new PutBucketLifecycleConfigurationCommand({ Bucket, LifecycleConfiguration: { Rules: planned } }),
      );
    },
    /** Deletes all noncurrent versions and delete markers under a prefix, and returns their count. */
    purgeVersions: (prefix: string): Promise<number> => purge(client, Bucket, `${under}${prefix}`),
    close: (): void => client.destroy(),
  };
};

type Version = { Key: string; VersionId: string };

/** Maximum keys in one S3 DeleteObjects request. */
const versionsAtOnce = 1_000;

/**
 * Lists everything before it deletes anything, and deletes a key's versions before its delete markers: removing a marker
 * makes the version below it current again.
 */
const purge = async (client: S3Client, Bucket: string, Prefix: string): Promise<number> => {
  const { versions, markers } = await listOldVersions(client, Bucket, Prefix);
  for (const group of [versions, markers])
    for (let at = 0; at < group.length; at += versionsAtOnce)
      await deleteVersions(client, Bucket, group.slice(at, at + versionsAtOnce));
  return versions.length + markers.length;
};

const listOldVersions = async (client: S3Client, Bucket: string, Prefix: string) => {
  const found = { versions: [] as Version[], markers: [] as Version[] };
  const named = ({ Key, VersionId }: Partial<Version>): Version[] =>
    Key !== undefined && VersionId !== undefined ? [{ Key, VersionId }] : [];
  let page: ListObjectVersionsCommandOutput | undefined;
  do {
    const after = { KeyMarker: page?.NextKeyMarker, VersionIdMarker: page?.NextVersionIdMarker };
    page = await client.send(new ListObjectVersionsCommand({ Bucket, Prefix, ...after }));
    // A bucket without versioning lists each object as the latest version, "null", so none of them is touched.
    found.versions.push(...(page.Versions ?? []).filter(({ IsLatest }) => !IsLatest).flatMap(named));
    found.markers.push(...(page.DeleteMarkers ?? []).flatMap(named));
  } while (page.IsTruncated);
  return found;
};

const deleteVersions = async (client: S3Client, Bucket: string, Objects: Version[]): Promise<void> => {
  const { Errors = [] } = await client.send(
    new DeleteObjectsCommand({ Bucket, Delete: { Objects, Quiet: true } }),
  );
  const [error] = Errors;
  if (error)
    throw new ExpectedError(
      `a version of ${error.Key} in ${Bucket} could not be deleted (${error.Message ?? error.Code}); fix the cause and run the command again`,
      1,
    );
};
