/**
 * Which file gives a key its row when a folder is loaded with `--key`. An unchanged file changes no key that the new or
 * changed files lack, so a correction survives the next load. For the other keys, the precedence decides:
 *
 *   name      the later name wins, even if its file is unchanged
 *   arrival   the new or changed file wins, and among those the later name
 *
 * Until the table has one, `name` applies if the names tell which file is newer. Otherwise the load stops.
 *
 * An edited file may have lost a line whose key an earlier file has, and another key, option or type can give an unchanged file other
 * rows. With `name`, all files then apply again, if the table has had no correction that this would undo. If it has had one, the load
 * stops where a file has shrunk, or where an option can only be meant for the unchanged files.
 */
import { setProperties } from '../../lake/lake.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { sizeOf } from '../../platform/io/source.ts';
import { type LoadedFile, sheetIn } from '../journal.ts';
import type { Recipe } from '../recipe/recipe.ts';
import { isListedBy, recordedName } from '../sources/files.ts';
import type { Work } from '../work.ts';
import { isCorrected } from './corrections.ts';
import type { SourceFile } from './input.ts';
import { countLoadedLines } from './loaded-lines.ts';
import { filesNotReappliedNotice, precedenceStoredNotice, removedLineStaysNotice } from './notices.ts';
import { compareReading, statesOtherOption } from './read-as.ts';
import { type Repeated, splitRepeated } from './repeated.ts';

export const precedenceProperty = 'lastro.precedence';
export const precedences = ['name', 'arrival'] as const;

/** The unchanged files that a load reads. Unless `appliesAll`, it reads them only for the keys that the others have. */
export type UnchangedFiles = Reapplying & { readonly names: ReadonlySet<string> };

/** `shrunk`: an edited file that may have lost lines. All files are then read, to compare them with the stored rows. */
type Reapplying = { readonly appliesAll: boolean; readonly shrunk?: string | undefined };

export type KeyedSelection<File> = {
  readonly fresh: File[];
  readonly repeated: Repeated[];
  readonly unchanged?: UnchangedFiles;
};

/** Returns a lookup of the load that read a file of a listed folder or pattern, if the file has not changed since. */
const unchangedSince = ({ request: { from } }: Work, loaded: readonly LoadedFile[]) => {
  const latest = new Map(loaded.map((file) => [file.name + sheetIn(file), file]));
  const sources = 'url' in from ? [] : from;
  const named = new Set(sources.map(recordedName));

  return (file: SourceFile): string | undefined => {
    const path = recordedName(file.name);
    const isListed = !named.has(path) && sources.some((source) => isListedBy(source, path));
    const earlier = latest.get(path + sheetIn(file));
    return isListed && earlier?.fingerprint === file.fingerprint ? earlier.runId : undefined;
  };
};

/**
 * Returns the last edited file that has become smaller, since the files before it include those before the others. If
 * there is none, it leaves a notice for the first that may have lost a line unseen.
 */
const findShrunk = async (work: Work, edited: readonly SourceFile[]): Promise<string | undefined> => {
  const latest = new Map(work.target.loaded.map((file) => [file.name, file]));

  for (const { name, path } of edited.toReversed()) {
    if ((await sizeOf(path)) < (latest.get(recordedName(name))?.bytes ?? 0)) {
      return name;
    }
  }

  for (const file of edited) {
    const earlier = latest.get(recordedName(file.name));
    if (earlier && (await countLoadedLines(work, file, earlier)) === undefined) {
      work.notices.push(removedLineStaysNotice({ name: file.name }));
      break;
    }
  }
  return undefined;
};

/**
 * Decides whether an edit, or another way of reading, makes all files apply again.
 * @throws ExpectedError if an option can only be meant for the unchanged files, but applying them would undo a correction
 */
const planReapplying = async (
  work: Work,
  recipe: Recipe,
  files: readonly SourceFile[],
  loadedBy: (file: SourceFile) => string | undefined,
): Promise<Reapplying> => {
  const { request, target, notices } = work;
  const firstUnchanged = files.findIndex(loadedBy);
  if (firstUnchanged < 0) {
    return { appliesAll: false };
  }

  const known = new Set(target.loaded.map(({ name }) => name));
  const edited = files
    .slice(firstUnchanged)
    .filter((file) => !loadedBy(file) && known.has(recordedName(file.name)));
  const runIds = files.flatMap((file) => loadedBy(file) ?? []);
  const reading = await compareReading(work, recipe, runIds);
  if (edited.length === 0 && reading === 'same') {
    return { appliesAll: false };
  }

  const hasNewFile = runIds.length < files.length;
  const lastRun = target.loaded.findLast(({ runId }) => runIds.includes(runId))?.runId ?? '';
  const isForUnchanged = !hasNewFile && (await statesOtherOption(work, recipe, lastRun));

  if ((hasNewFile || isForUnchanged) && !(await isCorrected(work, files))) {
    return { appliesAll: true };
  }
  if (isForUnchanged) {
    throw new ExpectedError(
      `no file is new, and reading the loaded ones with these options could undo other changes to ${request.table}, so nothing was loaded. To apply them all anyway, add --force. To apply only some, name them one by one`,
      1,
    );
  }

  if (reading === 'different') {
    notices.push(filesNotReappliedNotice());
  }
  return { appliesAll: false, shrunk: await findShrunk(work, edited) };
};

/** Chooses the files that a load with `--key` reads. */
export const selectKeyed = async <File extends SourceFile>(
  work: Work,
  recipe: Recipe,
  files: readonly File[],
): Promise<KeyedSelection<File>> => {
  const { request, target } = work;
  const precedence = request.precedence ?? target.precedence ?? 'name';

  // The files that arrived last may have lost keys by their names, so a change to `arrival` applies them again,
  // unless others have arrived since.
  const isChanging =
    precedence === 'arrival' &&
    target.precedence !== 'arrival' &&
    files.every(unchangedSince(work, target.loaded));
  const lastRun = target.loaded.at(-1)?.runId;
  const loaded = isChanging ? target.loaded.filter(({ runId }) => runId !== lastRun) : target.loaded;
  const loadedBy = unchangedSince(work, loaded);

  const all = splitRepeated(request, isChanging ? [] : loaded, files);
  if (request.replace || request.force || all.fresh.length === 0) {
    return all;
  }

  const isUnchanged = (file: SourceFile): boolean => loadedBy(file) !== undefined;
  const reapplying: Reapplying =
    precedence === 'name' ? await planReapplying(work, recipe, files, loadedBy) : { appliesAll: false };
  const readsAll = reapplying.appliesAll || reapplying.shrunk !== undefined;

  // An unchanged file can win only against a new one with an earlier name.
  const firstNew = files.findIndex((file) => !isUnchanged(file));
  const mayWin = (at: number): boolean => precedence === 'name' && firstNew >= 0 && at > firstNew;
  const fresh = files.filter((file, at) => readsAll || !isUnchanged(file) || mayWin(at));
  const read = new Set(fresh);

  return {
    fresh,
    repeated: files
      .filter((file) => !read.has(file))
      .map((file) => ({ name: file.name, runId: loadedBy(file) })),
    unchanged: { names: new Set(fresh.filter(isUnchanged).map(({ name }) => name)), ...reapplying },
  };
};

/** Rewrites the numbers in a name so that they sort as text: day-first dates as year-first ones, and all of equal width. */
const sortable = (name: string): string =>
  name
    .replace(/(?<!\d)([0-3]\d)?[-_.]?(0\d|1[0-2])[-_.]?(20\d\d)(?!\d)/g, (date, day = '', month, year) =>
      /^20\d\d[01]\d/.test(date) ? date : `${year}${month}${day}`,
    )
    .replace(/\d+/g, (digits) => digits.padStart(20, '0'));

/** Whether a date or another number in two files' names shows that `later` is the newer one. */
const areNumberedInOrder = (earlier: string, later: string): boolean => {
  const [one, other] = [sortable(earlier), sortable(later)];
  const at = one.split('').findIndex((character, index) => character !== other[index]);
  const areNumbers = /^\d\d$/.test(`${one[at]}${other[at]}`);
  // A name that only extends another, as `_v2` does, follows it.
  const isExtended = other.startsWith(one.replace(/\.\w+$/, ''));
  return isExtended || (areNumbers && one < other);
};

/**
 * Checks a new file that loses keys to one with a later name.
 * @throws ExpectedError if neither the user nor the names say which is newer
 */
export const requirePrecedence = (
  { request, target }: Work,
  { loser, winner, isWinnerNew }: { loser: string; winner: string; isWinnerNew: boolean },
): void => {
  const isNamed = 'url' in request.from || request.from.includes(winner) || request.from.includes(loser);
  if (request.precedence || target.precedence || isNamed || areNumberedInOrder(loser, winner)) {
    return;
  }

  const otherwise = isWinnerNew
    ? 'Otherwise name the files one by one, the newest last'
    : 'If the file that arrives last should win, pass --precedence arrival';
  throw new ExpectedError(
    `${loser} and ${winner} have the same keys, and their names do not tell which is newer, so nothing was loaded. If the later name should win, pass --precedence name, which the table remembers. ${otherwise}`,
    1,
  );
};

/** Stores a stated precedence with the table, after a load that succeeded. */
export const rememberPrecedence = async ({ deps, request, target, notices }: Work): Promise<void> => {
  const { table, precedence } = request;
  if (precedence === undefined || precedence === target.precedence) {
    return;
  }

  await setProperties(deps.lake, table, { [precedenceProperty]: precedence });
  notices.push(precedenceStoredNotice({ table, precedence }));
};
