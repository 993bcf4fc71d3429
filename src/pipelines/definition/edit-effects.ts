/** What an edit of each field of a pipeline does; fingerprints.ts applies it. A new field does not compile until it has a row here. */
import type { Effects } from '../../shared/edit-effect.ts';
import type {
  Cadence,
  Check,
  CustomSource,
  FullSnapshot,
  HttpSource,
  PipelineDeclaration,
  Silver,
  SilverColumn,
  StreamSource,
} from './declaration.ts';

/** The fields that hold other definitions have tables of their own. */
export const pipelineEffects = {
  name: 'reload',
  about: 'metadata',
  zone: 'reload',
  slices: 'reload',
  readers: 'metadata',
  personal: 'metadata',
  freshness: 'metadata',
  costPerCall: 'later-runs',
} satisfies Effects<Omit<PipelineDeclaration, 'source' | 'windows' | 'silver' | 'gold' | 'checks'>>;

export const httpSourceEffects = {
  kind: 'reload',
  base: 'reload',
  path: 'reload',
  method: 'reload',
  body: 'reload',
  headers: 'reload',
  pagination: 'reload',
  parent: 'reload',
  records: 'rebuild',
  auth: 'later-runs',
  incremental: 'later-runs',
  rateLimit: 'later-runs',
  retry: 'later-runs',
  emptyOn: 'later-runs',
  timeoutMs: 'later-runs',
  maxBytes: 'later-runs',
} satisfies Effects<Omit<HttpSource, 'jsonBody'>>;

export const customSourceEffects = {
  kind: 'reload',
  name: 'reload',
  read: 'reload',
  requestSettings: 'reload',
  databaseUrlFrom: 'reload',
  changesOnly: 'reload',
  records: 'rebuild',
  pathFrom: 'later-runs',
  readTable: 'later-runs',
  optionalFields: 'later-runs',
  acknowledge: 'later-runs',
  hold: 'later-runs',
  version: 'later-runs',
  inOrder: 'later-runs',
  forSilver: 'later-runs',
  retry: 'later-runs',
  definitionErrors: 'later-runs',
} satisfies Effects<CustomSource>;

export const streamSourceEffects = {
  kind: 'reload',
  name: 'reload',
  records: 'rebuild',
} satisfies Effects<StreamSource>;

/** `requestSpan` needs a reload only if a key column comes from the request, or only one end of the range is named. */
export const windowEffects = {
  full: 'reload',
  from: 'reload',
  requestSpan: 'reload',
  every: 'later-runs',
  cron: 'later-runs',
  lag: 'later-runs',
  lookback: 'later-runs',
  catchUpSpan: 'later-runs',
  asOf: 'later-runs',
  guard: 'later-runs',
} satisfies Effects<Cadence | FullSnapshot>;

export const silverEffects = {
  rules: 'rebuild',
  columns: 'rebuild',
  key: 'rebuild',
  parentKey: 'rebuild',
  newest: 'rebuild',
  ignore: 'rebuild',
  discontinued: 'rebuild',
  schema: 'rebuild',
  contract: 'rebuild',
  sql: 'rebuild',
  deletes: 'rebuild',
  partition: 'metadata',
  budget: 'later-runs',
  expects: 'later-runs',
} satisfies Effects<Silver>;

export const silverColumnEffects = {
  type: 'rebuild',
  from: 'rebuild',
  format: 'rebuild',
  zone: 'rebuild',
  decimal: 'rebuild',
  dateOrder: 'rebuild',
  accept: 'rebuild',
  required: 'rebuild',
  json: 'rebuild',
  doc: 'rebuild',
} satisfies Effects<Omit<SilverColumn, 'fallbackFrom'>>;

/** An edited check runs once on the stored rows. One that quarantines rebuilds silver. */
export const checkEffects = {
  kind: 'metadata',
  name: 'metadata',
  onFail: 'metadata',
  severity: 'later-runs',
  column: 'metadata',
  columns: 'metadata',
  values: 'metadata',
  min: 'metadata',
  max: 'metadata',
  table: 'metadata',
  to: 'metadata',
  hours: 'metadata',
  sql: 'metadata',
  show: 'metadata',
} satisfies Effects<Check>;
