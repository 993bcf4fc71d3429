import { readdir, readFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import {
  type BrokenFile,
  formatBrokenFile,
  loadDeclared,
  loadOtherFiles,
} from '../../platform/cli/declared-files.ts';
import { registeredFiles } from '../../platform/cli/registered-files.ts';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import type { Model } from './declaration.ts';
import { invalidModelText, modelKit, schemaErrors } from './define.ts';
import { type Features, featuresSchema } from './features.ts';

export type Listed = {
  readonly model: Model;
  readonly file: string;
  /** True if the file was found without LASTRO_MODELS. */
  readonly isRegistered?: boolean;
  /** The models that the file exports by name. They are not loaded. */
  readonly otherExports?: readonly { readonly name: string; readonly declared: Model }[];
};
export type Catalogue = { readonly listed: readonly Listed[]; readonly broken: readonly BrokenFile[] };

/** The files of a folder that call `defineModel`. The others are not run: `./models` may hold an application's own code. */
const definitionsIn = async (folder: string): Promise<string[]> => {
  const names = await readdir(folder).catch(() => []);
  const files: string[] = [];
  for (const name of names.filter((each) => /(?<!\.test|\.d)\.m?[jt]s$/.test(each)).sort()) {
    const file = join(folder, name);
    if (/\bdefineModel\(/.test(await readFile(file, 'utf8').catch(() => ''))) files.push(file);
  }
  return files;
};

/** The files that `model new` registered and, if no folder is set, the definitions beside them and in `./models`. */
const filesWithoutSetting = async (home: string, hasFolder: boolean): Promise<string[]> => {
  const registered = await registeredFiles(home, 'models');
  if (hasFolder) return registered;

  const folders = new Set([resolve('models'), ...registered.map(dirname)]);
  const beside = (await Promise.all([...folders].map(definitionsIn))).flat();
  const files = [...registered, ...beside];
  return files.filter((file, at) => files.findIndex((other) => basename(other) === basename(file)) === at);
};

/**
 * Loads every model declared in the LASTRO_MODELS folder (default: `./models`), or registered in `home`. An invalid
 * file is reported as broken and does not affect the others.
 */
export const loadModels = async (folder: string | undefined, home?: string): Promise<Catalogue> => {
  const about = {
    setting: 'LASTRO_MODELS',
    kit: modelKit,
    isDeclared: (value: unknown): value is Model | Features | Features[] =>
      isModel(value) || isFeatures(value),
    expected: 'the result of defineModel() or defineFeatures()',
    docs: 'docs/data/models.md',
    fresh: true,
  };
  const configured = folder === undefined ? [] : await loadDeclared(resolve(folder), about);
  const files = home === undefined ? [] : await filesWithoutSetting(home, folder !== undefined);
  const registered = await loadOtherFiles(files, configured, about);

  const listed: Listed[] = [];
  const broken: BrokenFile[] = [];
  for (const each of [...configured, ...registered]) {
    if ('error' in each) {
      broken.push(each);
      continue;
    }
    const { declared: model, file } = each;
    if (!isModel(model)) continue;

    // A file may have changed the result of `defineModel`, as in `{ ...base, name: 'variante' }`.
    const { checked: _, ...declaration } = model;
    const faults = schemaErrors(declaration);
    const other = listed.find((one) => one.model.name === model.name);
    if (faults.length > 0) {
      broken.push({ file, error: invalidModelText(model.name, faults) });
    } else if (other) {
      broken.push({ file, error: `model ${model.name} is declared twice: first in ${other.file}` });
    } else {
      listed.push({
        model: withFileBeside(model, file),
        file,
        isRegistered: registered.includes(each),
        otherExports: each.otherExports.flatMap(({ name, declared }) =>
          isModel(declared) ? { name, declared } : [],
        ),
      });
    }
  }
  return { listed, broken };
};

const withFileBeside = (model: Model, file: string): Model =>
  model.onnx ? { ...model, onnx: { ...model.onnx, file: resolve(dirname(file), model.onnx.file) } } : model;

/** Whether a file's export is a set of features for models to import, rather than a model. */
const isFeatures = (value: unknown): boolean =>
  featuresSchema.array().min(1).safeParse([value].flat()).success;

const isModel = (value: unknown): value is Model =>
  typeof value === 'object' && value !== null && 'checked' in value && value.checked === true;

/** Reads a model's current definition. Undefined if no file that loads declares it. */
export const readDefinition = async (
  { LASTRO_MODELS, LASTRO_HOME }: Pick<Config, 'LASTRO_MODELS' | 'LASTRO_HOME'>,
  name: string,
): Promise<Model | undefined> =>
  (await loadModels(LASTRO_MODELS, LASTRO_HOME)).listed.find(({ model }) => model.name === name)?.model;

/** Whether no file declares a model. A file that does not load may declare any. */
export const isUndeclared = ({ listed, broken }: Catalogue, name: string): boolean =>
  broken.length === 0 && !listed.some(({ model }) => model.name === name);

/**
 * Finds a model by name.
 * @throws ExpectedError if no file declares it; the message also lists the broken files
 */
export const modelNamed = ({ listed, broken }: Catalogue, name: string): Model => {
  const found = listed.find(({ model }) => model.name === name);
  if (found) return found.model;
  const names = listed.map(({ model }) => model.name).join(', ') || 'none';
  const skipped = broken.map(
    (each) => `\n${each.file.includes(name) ? `${each.file}: ${each.error}` : formatBrokenFile(each)}`,
  );
  throw new ExpectedError(
    `unknown model ${JSON.stringify(name)} (declared models: ${names}); if its file is not in ./models, set LASTRO_MODELS to its folder${skipped.join('')}`,
  );
};
