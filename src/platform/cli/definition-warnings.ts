import { type Notice, prefixNotice } from '../../shared/notice.ts';
import { ExpectedError } from '../errors.ts';
/** Something in a definition that has no effect. `notice` says what, and gives the likely correction. */
export type DefinitionWarning = {
  readonly file: string;
  readonly line?: number | undefined;
  readonly notice: Notice;
};

/** Returns the notice with its place, as in `transforms/gold/vendas.sql:3: …`. */
export const locateWarning = ({ file, line, notice }: DefinitionWarning): Notice =>
  prefixNotice(`${line === undefined ? file : `${file}:${line}`}: `, notice);

/** An invalid definition is an error, which its own check or run reports. This returns undefined for it. */
export const unlessInvalid = async <T>(read: () => T | Promise<T>): Promise<T | undefined> => {
  try {
    return await read();
  } catch (error) {
    if (error instanceof ExpectedError) {
      return undefined;
    }
    throw error;
  }
};
