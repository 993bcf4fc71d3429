export {
  type EntryFilter,
  openQuarantines,
  type Quarantine,
  type QuarantineCount,
  type QuarantineEntry,
  type Quarantines,
} from './quarantines.ts';
