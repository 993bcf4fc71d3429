/** The file reader's entry point: Lastro's other modules import only this file. */

export {
  checkColumnOptions,
  checkedTexts,
  conventionText,
  formatText,
  isRoutineColumn,
  notesText,
  skippedTexts,
  totalText,
  type WordedAssumptions,
  worded,
} from './assumptions-text.ts';
export { csv } from './formats/csv.ts';
export { dynamodbJson } from './formats/dynamodb.ts';
export { extensionGroups } from './formats/extensions.ts';
export {
  type Assumptions,
  openTable,
  readTable,
  type Table,
  type TableOptions,
  type WholeTable,
} from './reading/table.ts';
export { columnsOf, type TypedOptions } from './reading/typed-table.ts';
export { type Inspected, type InspectOptions, inspect } from './staging/inspect.ts';
export {
  type DataFile,
  gunzipChunks,
  type LocalFile,
  maxUnpacked,
  type Scratch,
  spool,
  unpack,
} from './staging/local-files.ts';
export { requireOneTable, splitMemberPath } from './staging/members.ts';
export { isPartitionFolder, partitionsOf } from './staging/partitions.ts';
export { noteJsonRecords, stageAsUtf8, stageForQuery } from './staging/query-files.ts';
export { linesPerFile, type StageRowsOptions, stageRows, stageTogether } from './staging/staged-rows.ts';
export { commonType, isNarrowerType } from './staging/unify.ts';
export { cutToMicrosecondsNotice } from './tables/column-notices.ts';
export {
  type Column,
  type ColumnOptions,
  type ColumnType,
  type KnownColumn,
  optionFor,
  type PerColumn,
} from './tables/columns.ts';
export { fieldsOf, fixedLayoutSchema, typeOfField } from './tables/fixed-layout.ts';
export { groupTotalsText } from './tables/group-totals.ts';
export { skipReasons } from './tables/layout.ts';
export { addValue, documentOfTitle, emptyProfile, type Profile } from './tables/profile.ts';
export { type Cell, cellText, isEmpty, type Row, tableLimits } from './tables/rows.ts';
export { valueReader } from './tables/values.ts';
export { typeForScale } from './tables/widening.ts';
