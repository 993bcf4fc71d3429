import { isDeepStrictEqual } from 'node:util';
import type { Db } from '../../platform/postgres/pool.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import { differencesOf, isWording } from '../definition/differences.ts';
import type { Artefact } from '../training/artefact.ts';
import { findVersion, loadArtefact, readProvenance, type Version } from './versions.ts';

// A rewording is a version that scores every applicant as another does, and differs only in the texts that
// customers read.

/** The fields in which two definitions differ, other than in their wording. A variable counts as one field. */
export const changesBeyondWording = (one: ModelDeclaration, other: ModelDeclaration): string[] => {
  const fields = differencesOf(one, other)
    .map(({ field }) => field)
    .filter((field) => !isWording(field));
  return [
    ...new Set(fields.map((field) => field.split('.', field.startsWith('variables.') ? 2 : 1).join('.'))),
  ];
};

const scoringOf = ({ definition: _, variables: __, knockOuts = [], ...scoring }: Artefact): unknown => {
  const conditions = knockOuts.map(({ reason: _reason, source: _source, ...condition }) => condition);
  return JSON.parse(JSON.stringify({ ...scoring, conditions }));
};

/** Whether two artefacts give every applicant the same score, probability and decision. */
export const scoreAlike = (one: Artefact, other: Artefact): boolean =>
  isDeepStrictEqual(scoringOf(one), scoringOf(other));

/** Whether `version` is a rewording of the version with the number `original`. */
export const isRewording = async (db: Db, version: Version, original: number): Promise<boolean> => {
  const { model, number } = version;
  if (!scoreAlike(await loadArtefact(db, model, original), await loadArtefact(db, model, number)))
    return false;

  const before = await readProvenance(db, await findVersion(db, model, String(original)));
  const after = await readProvenance(db, version);
  return changesBeyondWording(before.declaration, after.declaration).length === 0;
};
