import { userInfo } from 'node:os';

/**
 * Returns who runs this command, for records: LASTRO_OPERATOR, or else the OS user. Falls back to the uid, since a
 * container's user may have no name.
 */
export const localUser = (): string => {
  try {
    return process.env['LASTRO_OPERATOR'] || userInfo().username;
  } catch {
    return `uid ${process.getuid?.()}`;
  }
};
