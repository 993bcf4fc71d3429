import { createReadStream } from 'node:fs';
import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { InvalidArgumentError } from 'commander';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { asUtf8, decodeText } from '../../platform/io/text-file.ts';
import { linesOf } from '../../shared/lines.ts';
import type { QuorumInput, Violation } from '../contract.ts';
import { parseCase } from '../new-case.ts';
import { parseInstant } from '../scalars/instant.ts';

/** A file, or standard input when the name is absent or "-". */
export const openSource = ({ stdin }: Pick<CliContext, 'stdin'>, file: string | undefined): Readable =>
  file === undefined || file === '-' ? stdin : createReadStream(file);

export const nameOf = (file: string | undefined): string =>
  file === undefined || file === '-' ? 'standard input' : file;

/**
 * Rethrows an error from reading a file.
 * @throws ExpectedError for a file system error; any other error unchanged.
 */
export const refuseUnreadable = (error: unknown, file: string | undefined): never => {
  if (error instanceof ExpectedError || !(error instanceof Error && 'code' in error)) throw error;
  throw new ExpectedError(
    `${nameOf(file)}: cannot read the file (${error.code}); check its path and permissions`,
  );
};

/**
 * The whole text of a file or of standard input.
 * @throws ExpectedError when it cannot be read or decoded.
 */
export const readSource = async (
  context: Pick<CliContext, 'stdin'>,
  file: string | undefined,
): Promise<string> =>
  decodeText(
    await buffer(openSource(context, file)).catch((error) => refuseUnreadable(error, file)),
    nameOf(file),
  );

/**
 * The lines of a file or of standard input, without blank ones, each with its number from 1. One line is held
 * at a time.
 * @throws ExpectedError when it cannot be read or decoded.
 */
export async function* readLines(
  context: Pick<CliContext, 'stdin'>,
  file: string | undefined,
): AsyncGenerator<{ line: number; text: string }> {
  let line = 0;
  try {
    for await (const bytes of linesOf(asUtf8(openSource(context, file), nameOf(file)))) {
      line += 1;
      const text = Buffer.from(bytes).toString();
      if (text.trim() !== '') yield { line, text };
    }
  } catch (error) {
    refuseUnreadable(error, file);
  }
}

/**
 * Returns a buffered line writer that flushes every 64 KiB, since one write per line would cost more than
 * producing the line.
 */
export const openLines = ({ stdout }: Pick<CliContext, 'stdout'>) => {
  let text = '';
  const flush = async (): Promise<void> => {
    const full = text;
    text = '';
    if (full !== '') await write(stdout, full);
  };
  return {
    /** Adds a line. Awaiting the write provides backpressure: a slow consumer pauses the reading of input. */
    add: async (line: string): Promise<void> => {
      text += `${line}\n`;
      if (text.length > 65_536) await flush();
    },
    flush,
  };
};

/** Validates a command-line option as an RFC 3339 timestamp. */
export const readInstant = (text: string): string => {
  if (parseInstant(text)) return text;
  throw new InvalidArgumentError('expected an RFC 3339 timestamp such as 2026-11-22T12:00:00-03:00.');
};

/** @throws ExpectedError with every violation on a line of its own. */
export const refuseInput = (violations: readonly Violation[], file: string | undefined): never => {
  const lines = violations.map(
    ({ pointer, message }) => `  ${pointer === '' ? '(root)' : pointer}: ${message}`,
  );
  throw new ExpectedError(`${nameOf(file)}: invalid input:\n${lines.join('\n')}`);
};

/** The quorum input in a file or on standard input. */
export const readInput = async (
  context: Pick<CliContext, 'stdin'>,
  file: string | undefined,
): Promise<QuorumInput> => {
  const parsed = parseCase(await readSource(context, file));
  return parsed.ok ? parsed.input : refuseInput(parsed.violations, file);
};
