/** Where the hashes of a data file's keys lie: at the data file's own path, below `key-hashes/FIELD_IDS/` in the table's folder. */

export const hashFileKey = (folder: string, fieldIds: readonly number[], dataKey: string): string =>
  `${folder}key-hashes/${fieldIds.join('-')}/${dataKey.slice(folder.length)}`;

/** Returns the data file that a hash file describes, and any other file's own key. */
export const describedFileKey = (folder: string, key: string): string =>
  folder + key.slice(folder.length).replace(/^key-hashes\/[\d-]+\//, '');
