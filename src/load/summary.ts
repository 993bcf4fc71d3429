import {
  type Assumptions,
  conventionText,
  isRoutineColumn,
  notesText,
  type WordedAssumptions,
  worded,
} from '../files/files.ts';
import type { NoticeText } from '../shared/notice.ts';
import type { FileValues } from './journal.ts';
import type { NamedColumn } from './recipe/recipe.ts';
import type { HeldBack } from './replacing/held-back.ts';
import type { LoadRequest } from './request.ts';
import type { Reject, Rejects } from './writing/quarantine.ts';
import type { Part } from './writing/relations.ts';

/**
 * `Assumptions` in the documented `--json` shape: a workbook reports its sheets, a text file its encoding,
 * and a CSV file also its separator.
 */
export type ReportedAssumptions = Omit<WordedAssumptions, 'encoding' | 'separator' | 'sheet' | 'sheets'> &
  (
    | Required<Pick<Assumptions, 'sheet' | 'sheets'>>
    | Required<Pick<Assumptions, 'encoding' | 'separator'>>
    | Required<Pick<Assumptions, 'encoding'>>
  );

const reported = ({
  encoding = 'utf-8',
  separator,
  sheet,
  sheets = [],
  ...others
}: WordedAssumptions): ReportedAssumptions =>
  sheet === undefined
    ? { ...others, encoding, ...(separator !== undefined && { separator }) }
    : { ...others, sheet, sheets };

export type FileSummary = {
  readonly name: string;
  readonly rows: number;
  readonly quarantined: number;
  /** Rows that were left out because they were erased before. Absent if there are none. */
  readonly leftOut?: number;
  /** For a loaded file that has changed: whether only its new rows were added, or it replaced its earlier rows. */
  readonly change?: 'grew' | 'corrected';
  /** The file's first five quarantined rows. */
  readonly rejects: readonly Reject[];
  /** How the file was read, unless it declares its types. */
  readonly assumptions: ReportedAssumptions | null;
  /** For each table column, its title in the file and the assumptions made about its values. */
  readonly columns: readonly { readonly name: string; readonly title: string; readonly note: string }[];
  /** The columns whose values needed more than a convention. Only the printed summary uses it. */
  readonly unusualColumns: readonly string[];
};

export type ReplacedValue = {
  readonly values: FileValues;
  readonly files: number;
  readonly rowsBefore: number;
  readonly rows: number;
};

/** The result of a load, or of a dry run. This is the shape of `--json`. */
export type LoadSummary = {
  /** The load's run id; null in a dry run. */
  readonly runId: string | null;
  readonly table: string;
  readonly mode: 'append' | 'replace' | 'upsert' | 'replace-by';
  /** The file and row counts for each value of the `--replace-by` columns that was loaded, such as each day. */
  readonly replaced?: readonly ReplacedValue[];
  /** The files, or their days, that were not loaded because they look broken. Absent if there are none. */
  readonly heldBack?: readonly HeldBack[];
  /** Rows written, including the `updated` ones. */
  readonly rows: number;
  /** Rows that replaced one with the same key. Null in a dry run. */
  readonly updated: number | null;
  readonly quarantined: number;
  readonly snapshotId: string | null;
  readonly columns: readonly NamedColumn[];
  readonly addedColumns: readonly string[];
  /** The columns that are new or have another type. */
  readonly changedColumns: readonly string[];
  readonly files: readonly FileSummary[];
  /** Files that were not read because their content was loaded before, by `runId` or by this load. */
  readonly alreadyLoaded: readonly { readonly name: string; readonly runId?: string }[];
  readonly notices: readonly NoticeText[];
  /** In a dry run of `--replace`: how many rows the table has now. */
  readonly rowsBefore?: number;
  /** In a dry run: the first rows, as text. */
  readonly preview?: readonly Readonly<Record<string, string | null>>[];
};

export const modeOf = ({ replace, replaceBy, key }: LoadRequest): LoadSummary['mode'] => {
  if (replaceBy) return 'replace-by';
  if (replace) return 'replace';
  return key ? 'upsert' : 'append';
};

export const fileSummary = (
  { input, names, assumptions, leftOut, version }: Part,
  rows: number,
  rejects: Rejects,
): FileSummary => {
  const notes = 'text' in input ? input.text.columns.map(conventionText) : input.typed.columns.map(notesText);
  const areRoutine = 'text' in input ? input.text.columns.map(isRoutineColumn) : notes.map((note) => !note);

  return {
    name: input.file.name,
    rows,
    quarantined: rejects.count,
    ...(leftOut ? { leftOut } : {}),
    ...(version && { change: version.replaces ? 'corrected' : 'grew' }),
    rejects: rejects.first,
    assumptions: assumptions ? reported(worded(assumptions)) : null,
    columns: names.map((name, at) => ({
      name,
      title: input.columns[at]?.title ?? name,
      note: notes[at] ?? '',
    })),
    unusualColumns: names.filter((_, at) => areRoutine[at] === false),
  };
};
