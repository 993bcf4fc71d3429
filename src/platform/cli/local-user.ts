import { userInfo } from 'node:os';

/**
 * Returns the OS user of this process, for records. Falls back to the uid, since a container's user may have
 * no name.
 */
export const localUser = (): string => {
  try {
    return userInfo().username;
  } catch {
    return `uid ${process.getuid?.()}`;
  }
};
