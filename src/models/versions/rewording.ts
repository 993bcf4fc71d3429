import { isDeepStrictEqual } from 'node:util';
import type { Db } from '../../platform/postgres/pool.ts';
import type { ModelDeclaration } from '../definition/declaration.ts';
import type { Artefact } from '../training/artefact.ts';
import { findVersion, loadArtefact, readProvenance, type Version } from './versions.ts';

// A rewording is a version that scores every applicant as another does, and differs only in the texts that
// customers read.

/** The fields of a definition by their path, without the wording and the place of an imported model's file. */
const substanceOf = ({
  about: _about,
  checked: _checked,
  variables,
  onnx,
  ...rest
}: ModelDeclaration & { checked?: true }): Record<string, unknown> => {
  const fields = Object.entries(variables).map(([name, { reason: _, reasons: __, source: ___, ...own }]) => [
    `variables.${name}`,
    own,
  ]);
  return JSON.parse(JSON.stringify({ ...rest, onnx: onnx?.learnedUntil, ...Object.fromEntries(fields) }));
};

/** The fields in which two definitions differ, other than `about` and a variable's `reason`, `reasons` and `source`. */
export const changesBeyondWording = (one: ModelDeclaration, other: ModelDeclaration): string[] => {
  const [before, after] = [substanceOf(one), substanceOf(other)];
  return Object.keys({ ...before, ...after }).filter(
    (field) => !isDeepStrictEqual(before[field], after[field]),
  );
};

const scoringOf = ({ definition: _, variables: __, ...scoring }: Artefact): unknown =>
  JSON.parse(JSON.stringify(scoring));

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
