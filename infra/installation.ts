import manifest from '../package.json' with { type: 'json' };

export type Size = {
  /**
   * The number of NAT gateways. With fewer than one per availability zone, the loss of one zone can cut the
   * others off from the internet.
   */
  readonly natGateways: number;
  readonly api: TaskSize;
  readonly worker: TaskSize;
  /** Aurora capacity units (2 GiB of memory each) of each of the two instances. */
  readonly database: { readonly least: number; readonly most: number };
};

export type TaskSize = {
  readonly tasks: number;
  readonly maxTasks: number;
  /** ECS CPU units: 1024 is one vCPU. */
  readonly cpu: number;
  readonly memoryMiB: number;
};

/** Preset sizes. `node costs.ts` prints the cost of each. */
export const sizes = {
  small: {
    natGateways: 1,
    api: { tasks: 2, maxTasks: 4, cpu: 512, memoryMiB: 2048 },
    worker: { tasks: 1, maxTasks: 2, cpu: 1024, memoryMiB: 4096 },
    database: { least: 0.5, most: 4 },
  },
  medium: {
    natGateways: 3,
    api: { tasks: 3, maxTasks: 12, cpu: 1024, memoryMiB: 2048 },
    worker: { tasks: 2, maxTasks: 8, cpu: 2048, memoryMiB: 8192 },
    database: { least: 2, most: 16 },
  },
  large: {
    natGateways: 3,
    api: { tasks: 6, maxTasks: 40, cpu: 2048, memoryMiB: 4096 },
    worker: { tasks: 6, maxTasks: 30, cpu: 4096, memoryMiB: 16384 },
    database: { least: 16, most: 128 },
  },
} as const satisfies Record<string, Size>;

/** What differs between the regions of an installation. */
export type Place = {
  readonly region: string;
  /**
   * Availability zones. They are explicit because CDK would look them up at AWS, and use `dummy1a` without an
   * account.
   */
  readonly zones: readonly string[];
  /** The VPC's CIDR block. It must not overlap the bank's networks or the other region's. */
  readonly network: string;
  /** A certificate in AWS Certificate Manager for the host of `publicUrl`. */
  readonly certificateArn: string;
  readonly size: Size;
};

export type Installation = Place & {
  readonly account: string;
  /** The image tag in the repository `lastro`. */
  readonly version: string;
  readonly publicUrl: string;
  /** The networks that may call the API: those of the bank departments' applications and of portal users. */
  readonly callers: readonly string[];
  readonly issuer: string;
  /** YAML that maps roles to scopes and areas (docs/operations/identity.md). Without it or `issuerFiltersScopes`, a portal sign-in grants nothing. */
  readonly identity?: string;
  /** Set to true if the identity provider itself gives each person only the scopes that they may have. */
  readonly issuerFiltersScopes?: boolean;
  readonly partnersUrl: string;
  /**
   * The configuration folder (docs/reference/configuration-folder.md) by region, in a bucket of that region, with the
   * bucket's KMS key if it has one. Give each version of the folder its own prefix: changing the prefix
   * restarts the ECS tasks.
   */
  readonly configFolders?: Readonly<
    Record<string, { readonly bucket: string; readonly prefix: string; readonly keyArn?: string }>
  >;
  /**
   * The names of the settings stored in the Secrets Manager secret `lastro/settings`, besides those that
   * `lastro secrets new` generates.
   */
  readonly secretSettings: readonly string[];
  /** Other settings (docs/reference/configuration.md). Those in `description/settings.ts` override them. */
  readonly settings: Readonly<Record<string, string>>;
  /** The e-mail address for security findings, budget alerts and outages that Lastro cannot report itself. */
  readonly alertsTo: string;
  /** The budget, in US dollars per month. */
  readonly budget: number;
  /**
   * For each bank department (area), the event bus that gets its order results and the IAM role that reads
   * its rows of the lake.
   */
  readonly areas: Readonly<Record<string, { readonly bus: string; readonly reader: string }>>;
  /** Options of the `LastroSharing` stack. */
  readonly lake?: {
    /**
     * Principals that become data lake administrators. One of them runs the Lake Formation opt-in commands
     * that the stack outputs.
     */
    readonly admins?: readonly string[];
    /** Tables to share besides those that exist after the first order, such as `ordens.ordens_arquivadas`. They must be in Glue. */
    readonly laterTables?: readonly string[];
  };
  /** A second region, which takes over if this one fails. */
  readonly standby?: Place & {
    /** A third region, for the lease that names the active region. */
    readonly leaseRegion: string;
    /** The Route 53 zone to which the bank's DNS delegates the host of `publicUrl`. */
    readonly hostedZoneId: string;
  };
  /** A SQL Server whose tables AWS DMS copies to the bucket, for `lastro migrate adopt`. */
  readonly sqlServer?: {
    /** The name of the secret with `host`, `port`, `username` and `password`. */
    readonly secret: string;
    readonly database: string;
    readonly schema: string;
    /**
     * The size in kB of the largest large object (LOB) that DMS must copy whole. `lastro migrate assess
     * --json` reports it as `maxLobKb`. Default: 32.
     */
    readonly maxLobKb?: number;
  };
};

/** The installation's settings for one of its regions, with that region's role (primary or standby). */
export type Here = Installation & {
  readonly isStandby: boolean;
  /** The installation's other region: the standby for the primary, and the primary for the standby. */
  readonly peer?: string;
};

/** The name of a region's object store bucket. */
export const storeBucket = (account: string, region: string): string => `lastro-store-${account}-${region}`;

/** The name of the bucket for the lease that names the active region. */
export const leaseBucket = (account: string): string => `lastro-lease-${account}`;

/** The primary region and the standby. */
export const regionsOf = (installation: Installation): { first: Here; standby?: Here } => {
  const { standby, region } = installation;
  if (!standby) return { first: { ...installation, isStandby: false } };
  return {
    first: { ...installation, isStandby: false, peer: standby.region },
    standby: { ...installation, ...standby, isStandby: true, peer: region },
  };
};

/** Your installation. Every value is an example: change them before the first deployment. */
export const installation: Installation = {
  account: '111122223333',
  region: 'sa-east-1',
  zones: ['sa-east-1a', 'sa-east-1b', 'sa-east-1c'],
  network: '10.96.0.0/16',
  certificateArn: 'arn:aws:acm:sa-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000',
  size: sizes.medium,
  version: manifest.version,
  publicUrl: 'https://desk.bank.example',
  callers: ['10.0.0.0/8'],
  issuer: 'https://id.bank.example',
  partnersUrl: 'https://partners.bank.example',
  configFolders: {
    'sa-east-1': { bucket: 'bank-config-sa-east-1', prefix: 'lastro/v1' },
    'us-east-1': { bucket: 'bank-config-us-east-1', prefix: 'lastro/v1' },
  },
  secretSettings: ['PARTNERS_TOKEN', 'SMTP_URL'],
  // The action `block` imposes a one-hour block on an IP address that sends invalid tokens.
  settings: { ALERT_ACTIONS: 'redrive,retry,block' },
  alertsTo: 'desk-on-call@bank.example',
  budget: 6_000,
  areas: {
    CRD01: {
      bus: 'arn:aws:events:sa-east-1:444455556666:event-bus/credit',
      reader: 'arn:aws:iam::111122223333:role/credit-analysts',
    },
  },
  lake: { admins: ['arn:aws:iam::111122223333:role/lake-admins'] },
  standby: {
    region: 'us-east-1',
    zones: ['us-east-1a', 'us-east-1b', 'us-east-1c'],
    network: '10.97.0.0/16',
    certificateArn: 'arn:aws:acm:us-east-1:111122223333:certificate/00000000-0000-0000-0000-000000000000',
    size: sizes.medium,
    leaseRegion: 'us-west-2',
    hostedZoneId: 'Z00000000000000000000',
  },
  sqlServer: { secret: 'lastro/sql-server', database: 'Consorcio', schema: 'dbo' },
};
