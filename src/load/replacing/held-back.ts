// A broken delivery is *held back*: its file, or its day under `--replace-by`, changes nothing, and the others load.

import { shellWord } from '../../shared/shell-word.ts';
import type { SourceFile } from '../inputs/input.ts';
import type { FileValues } from '../journal.ts';
import { modeFlags } from '../memory.ts';
import type { LoadRequest } from '../request.ts';
import { valuesText } from './file-values.ts';

export type HeldBack = {
  /** The day or partition. Empty if only a file is held back. */
  readonly values: FileValues;
  readonly files: readonly string[];
  readonly reason: string;
  /** The command that loads these files anyway. Absent if one of them cannot be read. */
  readonly command?: string;
  /** The command that adds the files' rows to those of their day. Absent unless they may be additional files. */
  readonly appendCommand?: string;
};

/** Makes a load start again without these files, so that they affect neither its columns nor its recipe. */
export class BrokenDeliveryError extends Error {
  readonly heldBack: readonly HeldBack[];

  constructor(heldBack: readonly HeldBack[]) {
    super(heldBack.map(heldBackText).join('; '));
    this.name = 'BrokenDeliveryError';
    this.heldBack = heldBack;
  }
}

export const heldBackText = ({ values, files, reason, command, appendCommand }: HeldBack): string => {
  const day = valuesText(values);
  const subject = day ? `${day} is held back, and stays as it was` : `${files[0]} is held back`;
  if (appendCommand) {
    return `${subject}: ${reason}. If the new files add rows, run: ${appendCommand}. If they replace the old ones, run: ${command}`;
  }

  const remedy = command
    ? `Get the input again or, if it is right, run: ${command}`
    : 'Get the file again, or remove it';
  return `${subject}: ${reason}. ${remedy}`;
};

const sourceOf = (file: SourceFile): string => {
  // The path of a zip member is a valid source only on disk.
  const isRemote = file.name.startsWith('s3://');
  return (isRemote && 'archive' in file && file.archive) || file.name;
};

const droppedOptions = /^--(dry-run|force|append|replace|replace-by|key|max-shrink)(=|$)/;

const commandFor = (
  { retryArguments }: LoadRequest,
  files: readonly SourceFile[],
  flags: string[],
): string => {
  if (!retryArguments) return `the same command with ${flags.join(' ')}`;

  const options = retryArguments.filter((word) => word.startsWith('--') && !droppedOptions.test(word));
  return ['lastro', 'load', ...new Set(files.map(sourceOf)), ...options, ...flags].map(shellWord).join(' ');
};

/** Returns the load's command for only these files, with `--force`. */
export const forcingCommand = (request: LoadRequest, files: readonly SourceFile[]): string =>
  commandFor(request, files, [...modeFlags(request), '--force']);

export const appendingCommand = (request: LoadRequest, files: readonly SourceFile[]): string =>
  commandFor(request, files, ['--append']);
