// The public interface of the privacy module.
export { registerRecord } from './record.ts';
export type { ErasuresReplayed } from './replay.ts';

/** Loads the replay of erasures after a restore. It is loaded on demand, because it imports every place. */
export const loadErasureReplay = (): Promise<typeof import('./replay.ts')> => import('./replay.ts');

/** Searches every place for a person. It is loaded on demand for the same reason. */
export const findPerson: typeof import('./stages.ts').findPerson = async (...args) =>
  (await import('./stages.ts')).findPerson(...args);
