// Under `--replace-by`, a broken delivery is *held back*: its day keeps its rows, and the other days load.

import { shellWord } from '../../shared/shell-word.ts';
import type { SourceFile } from '../inputs/input.ts';
import type { FileValues } from '../journal.ts';
import type { LoadRequest } from '../request.ts';
import { valuesText } from './file-values.ts';

export type HeldBack = {
  readonly values: FileValues;
  readonly files: readonly string[];
  readonly reason: string;
  /** The command that loads these files anyway. Absent if one of them cannot be read. */
  readonly command?: string;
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

export const heldBackText = ({ values, reason, command }: HeldBack): string => {
  const remedy = command
    ? `Get its files again or, if they are right, run: ${command}`
    : 'Get the file again, or remove it';
  return `${valuesText(values)} is held back, and stays as it was: ${reason}. ${remedy}`;
};

const sourceOf = (file: SourceFile): string => {
  // The path of a zip member is a valid source only on disk.
  const isRemote = file.name.startsWith('s3://');
  return (isRemote && 'archive' in file && file.archive) || file.name;
};

/** Returns the load's command for only these files, with `--force`. */
export const forcingCommand = ({ retryArguments }: LoadRequest, files: readonly SourceFile[]): string => {
  if (!retryArguments) return 'the same command with --force';

  const options = retryArguments.filter((word) => /^--(?!dry-run$|max-shrink=)/.test(word));
  return ['lastro', 'load', ...new Set(files.map(sourceOf)), ...options, '--force'].map(shellWord).join(' ');
};
