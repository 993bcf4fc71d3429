import { InvalidArgumentError } from 'commander';

const parse = (text: string): 'lake' | 'admin' | { areas: string[] } => {
  if (text === 'lake' || text === 'admin') return text;
  if (/^areas:[\w.-]+(,[\w.-]+)*$/.test(text)) return { areas: text.slice('areas:'.length).split(',') };
  throw new InvalidArgumentError('expected lake, admin or areas:ID,ID.');
};

/** `--readers`, for the commands that create a table. */
export const readersOption = [
  '--readers <who>',
  'who may query the table over the API: admin (default), lake or areas:ID,ID',
  parse,
] as const;
