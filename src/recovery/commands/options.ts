import { integerOption } from '../../platform/cli/numbers.ts';
import { ExpectedError } from '../../platform/errors.ts';

export const jsonOption = ['--json', 'print JSON'] as const;
export const systemOption = ['--system <id>', 'which database, if the store has backups of several'] as const;
export const timelineOption = [
  '--timeline <number>',
  'which timeline, as `lastro backup verify` lists them (default: the newest)',
  integerOption(1, 0xffff_ffff),
] as const;

/** Parses `--at`. @throws ExpectedError for a time without a zone, which would differ from machine to machine */
export const parseTime = (text: string | undefined): Date | undefined => {
  if (text === undefined) return undefined;
  const at = new Date(text);
  if (/^\d{4}-\d\d-\d\dT\d\d:\d\d.*(Z|[+-]\d\d:\d\d)$/.test(text) && !Number.isNaN(at.getTime())) return at;
  throw new ExpectedError(
    `--at: expected a time with its zone such as 2026-12-18T02:10:00-03:00, found ${JSON.stringify(text)}`,
  );
};
