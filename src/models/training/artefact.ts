import { createHash } from 'node:crypto';
import { z } from 'zod';
import { canonicalJson } from '../../shared/canonical-json.ts';
import type { KnockOut, ModelDeclaration } from '../definition/declaration.ts';
import type { Features } from '../definition/features.ts';
import type { Algorithm } from '../scorecard/algorithm.ts';
import type { Calibration } from '../scorecard/calibration.ts';
import type { OnnxModel } from '../scorecard/onnx.ts';
import type { Scorecard } from '../scorecard/scorecard.ts';
import type { Periods } from './periods.ts';

/**
 * The distribution of the applicants just before training, which is the baseline for drift. Before algorithm 8, it is
 * that of all months with outcomes.
 */
export type Population = {
  /** Score deciles. Each covers the scores up to `upTo`; null means no upper limit. */
  readonly scores: readonly { readonly upTo: number | null; readonly people: number }[];
  /** The number of applicants in each bin of each variable, in scorecard order, and then in unseen categories. */
  readonly bins: Readonly<Record<string, readonly number[]>>;
  /** The effective sample size, if the counts are weighted. */
  readonly size?: number;
  /** The first month and the last day of those applications. Absent without dates, and before algorithm 8. */
  readonly period?: { readonly from: string; readonly until: string };
};

/** Exactly the data needed to make a decision. A version's id is the hash of this object's canonical JSON. */
export type Artefact = {
  /**
   * The format number, so that a release can reject an artefact that it would score wrongly. Format 2 adds
   * special codes, 3 adds policies for unknown values, 4 refers only those that could change the decision, and 5
   * adds knock-out rules.
   */
  readonly format: 1 | 2 | 3 | 4 | 5;
  /** The revision of the training algorithm that produced this model version. Absent for revision 1. */
  readonly algorithm?: Algorithm;
  readonly periods?: Periods;
  /**
   * The definition's hash, so that editing the definition to answer a promotion gate objection produces a new
   * version. Absent in versions from revisions 1 and 2 of the training algorithm.
   */
  readonly definition?: string;
  readonly model: string;
  readonly area: string;
  readonly months: number;
  readonly approve: ModelDeclaration['approve'] & { readonly from: number };
  readonly variables: Readonly<
    Record<string, Pick<ModelDeclaration['variables'][string], 'reason' | 'reasons' | 'source'>>
  >;
  readonly card: Scorecard;
  readonly knockOuts?: readonly KnockOut[];
  /** The variables whose definition says why they can be missing. `withExplainedGaps` adds them to the stored text. */
  readonly explainedGaps?: readonly string[];
  /**
   * How the scorecard's features are computed, and the column that has the customer's key in batch scoring.
   */
  readonly features?: readonly Features[];
  readonly customer?: string;
  /**
   * An imported model. If present, it computes the score, and the scorecard has no points, only bins for
   * monitoring.
   */
  readonly onnx?: OnnxModel;
  readonly calibration: Calibration;
  readonly population: Population;
};

export type WrittenArtefact = { readonly text: string; readonly versionId: string };

export const withExplainedGaps = (
  artefact: Artefact,
  { variables }: Pick<ModelDeclaration, 'variables'>,
): Artefact => ({
  ...artefact,
  explainedGaps: artefact.card.characteristics
    .map(({ variable }) => variable)
    .filter((name) => variables[name]?.missing !== undefined),
});

export const writeArtefact = ({ explainedGaps: _, ...artefact }: Artefact): WrittenArtefact => {
  const text = canonicalJson(artefact);
  return { text, versionId: createHash('sha256').update(text).digest('hex') };
};

/**
 * Hashes a definition, omitting the `onnx` field with its file path, because the version stores the file
 * itself.
 */
export const definitionHash = ({
  checked: _,
  onnx,
  ...declaration
}: ModelDeclaration & { checked?: true }): string =>
  createHash('sha256')
    .update(canonicalJson(JSON.parse(JSON.stringify(declaration))))
    .digest('hex');

const formatOnly = z.looseObject({ format: z.literal([1, 2, 3, 4, 5]) });

/**
 * Parses the text written by `writeArtefact`.
 * @throws Error if a later release wrote it in an unknown format
 */
export const readArtefact = (text: string): Artefact =>
  formatOnly.parse(JSON.parse(text)) as unknown as Artefact;
