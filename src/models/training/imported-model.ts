import { readFile } from 'node:fs/promises';
import { allRows } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { messageOf } from '../../shared/errors.ts';
import { inputsOf, type ModelDeclaration } from '../definition/declaration.ts';
import { quantilesSql } from '../scorecard/number-bands.ts';
import { type OnnxModel, onnxInputNames } from '../scorecard/onnx.ts';
import { type Sample, stacked } from '../scorecard/sample.ts';
import { valueSql } from '../scorecard/score-sql.ts';
import type { Person } from '../scorecard/scorecard.ts';
import type { Artefact } from './artefact.ts';

/** An externally trained model: its file in Base64, and its input variables in order. */
export type ImportedModel = { readonly file: string; readonly variables: readonly string[] };

/**
 * The size limit of an ONNX file. Each version stores the whole file, and every deciding process keeps it in
 * memory.
 */
const largestBytes = 20 * 1_024 ** 2;

/**
 * The variables in the order of the model's inputs. Inputs that are named after variables are bound by name. A single
 * tensor, or inputs with other names (`x0`, `x1`), take the variables in the order of the definition.
 * @throws ExpectedError only some of the names match
 */
export const bindInputs = (inputs: readonly string[], variables: readonly string[]): readonly string[] => {
  const names = inputs.map((name) => name.toLowerCase());
  if (names.length === 1 || !names.some((name) => variables.includes(name))) return variables;
  if (names.length === variables.length && variables.every((name) => names.includes(name))) return names;
  throw new ExpectedError(
    `onnx.file: the model's inputs (${inputs.join(', ')}) and the variables (${variables.join(', ')}) match only in part. Give each variable the name of its input.`,
  );
};

/**
 * Reads the definition's ONNX file, if it has one.
 * @throws ExpectedError if the file is missing or too large, or its inputs do not match the variables
 */
export const readImportedModel = async ({
  onnx,
  variables,
}: Pick<ModelDeclaration, 'onnx' | 'variables'>): Promise<ImportedModel | undefined> => {
  if (!onnx) return undefined;
  const file = await readFile(onnx.file).catch((error: unknown) => {
    throw new ExpectedError(`onnx.file: ${messageOf(error)}`);
  });
  if (file.length > largestBytes)
    throw new ExpectedError(`onnx.file: expected at most ${largestBytes} bytes, found ${file.length}`);
  const encoded = file.toString('base64');
  const declared = inputsOf({ variables }).map(({ name }) => name);
  return { file: encoded, variables: bindInputs(await onnxInputNames(encoded), declared) };
};

/** Returns a version's imported model, or undefined if the version is a scorecard. */
export const importedModelOf = ({ onnx }: Artefact): ImportedModel | undefined =>
  onnx && { file: onnx.file, variables: onnx.inputs.map(({ variable }) => variable) };

/**
 * Returns the query for a variable's typical value: the median of a number, or the most frequent category.
 */
const usualSql = (variable: string, kind: 'number' | 'category', sample: Sample): string => {
  const value = valueSql(variable, kind);
  return kind === 'number'
    ? `SELECT quantis[1] AS usual FROM (${quantilesSql(stacked(sample, [value]), [0.5])})`
    : `SELECT ${value} AS usual FROM ${sample.relation} WHERE ${value} IS NOT NULL GROUP BY 1 ORDER BY sum(_amostra) DESC, 1 LIMIT 1`;
};

export const describeOnnx = async (
  sample: Sample,
  { onnx, variables }: Pick<ModelDeclaration, 'onnx' | 'variables'>,
  imported: ImportedModel,
): Promise<OnnxModel> => {
  const inputs = imported.variables.map((variable) => ({
    variable,
    kind: variables[variable]?.kind ?? ('number' as const),
  }));
  const usual: Record<string, Person[string]> = {};
  for (const { variable, kind } of inputs) {
    const [row] = await allRows(sample.connection, usualSql(variable, kind, sample));
    usual[variable] = (row?.['usual'] ?? null) as Person[string];
  }
  return { file: imported.file, inputs, usual, learnedUntil: onnx?.learnedUntil ?? '' };
};
