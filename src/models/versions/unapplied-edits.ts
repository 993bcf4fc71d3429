// A version keeps the definition that it was trained from, so an edit of the file takes effect only through a new version.

import { readFile } from 'node:fs/promises';
import type { Db } from '../../platform/postgres/pool.ts';
import { defineNotice, type Notice } from '../../shared/notice.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { differencesOf, isWording } from '../definition/differences.ts';
import { findVersion, listVersions, loadArtefact, readProvenance, type Version } from './versions.ts';

const hasOtherOnnxFile = async (db: Db, { onnx }: ModelDeclaration, version: Version): Promise<boolean> => {
  // Only training needs the file, and it reports a missing one.
  const file = onnx && (await readFile(onnx.file, 'base64').catch(() => undefined));
  if (file === undefined) {
    return false;
  }

  return file !== (await loadArtefact(db, version.model, version.number)).onnx?.file;
};

const editedFields = async (db: Db, current: ModelDeclaration, version: Version): Promise<string[]> => {
  const { declaration } = await readProvenance(db, version);
  const fields = differencesOf(declaration, current).map(({ field }) => field);

  return (await hasOtherOnnxFile(db, current, version)) ? [...fields, 'onnx.file'] : fields;
};

const remedyFor = async (db: Db, current: ModelDeclaration, fields: readonly string[]): Promise<string> => {
  const { name } = current;
  const [newest] = await listVersions(db, name);
  if (newest && (await editedFields(db, current, newest)).length === 0) {
    return `promote version ${newest.number}, which has them`;
  }

  return `run \`lastro model ${fields.every(isWording) ? 'reword' : 'train'} ${name}\` and promote the new version`;
};

const editsUnappliedNotice = defineNotice({
  code: 'models.edits_unapplied',
  harmlessBecause: 'A version decides as it was trained and approved, and only a new version takes an edit.',
  message: ({
    number,
    name,
    fields,
    remedy,
    note,
  }: {
    number: number;
    name: string;
    fields: readonly string[];
    remedy: string;
    note: string;
  }) =>
    `version ${number} of ${name} was trained without the edits of ${fields.join(', ')}; to apply them, ${remedy}${note}`,
});

/** Says which edits of the definition a version lacks, and how to apply them. Undefined if it lacks none. */
export const unappliedEdits = async (
  db: Db,
  current: ModelDeclaration,
  number: number,
): Promise<Notice | undefined> => {
  const fields = await editedFields(db, current, await findVersion(db, current.name, String(number)));
  if (fields.length === 0) {
    return undefined;
  }

  const remedy = await remedyFor(db, current, fields);
  const isRuleNew = fields.includes('promote') && current.promote === 'two_people';
  const note = isRuleNew ? '. Until then, two people are needed only where this file can be read' : '';
  return editsUnappliedNotice({ number, name: current.name, fields, remedy, note });
};
