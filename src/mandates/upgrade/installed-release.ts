import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { ExpectedError } from '../../platform/errors.ts';
import { version as ownVersion } from '../../platform/version.ts';
import type { QuorumInput } from '../../quorum/contract.ts';
import type { Versioned } from '../model/holdings.ts';
import type { ImpliedAct } from '../model/reading/implied-acts.ts';
import type { Company } from '../model/schema.ts';

// Only an earlier release knows how it read a mandate, so its own code is asked. A release never changes, so the files
// and functions named here stay what they are. They compute from their arguments, and open nothing.

type Act = QuorumInput['act'];

/** How one release reads a company's records: the engine's input for any act. */
export type ReadMandate = (records: {
  own: Versioned;
  holdings: ReadonlyMap<string, Versioned>;
  implied: readonly ImpliedAct[];
  at: string;
  idOf: (document: string) => string;
}) => { whole: QuorumInput; forAct: (act: Act) => QuorumInput };

export type InstalledRelease = { version: string; read: ReadMandate };

type Mandate = Pick<QuorumInput, 'rules'>;

/**
 * The functions loaded from an installed release. Release 0.3.0 has no `caseFor`, and releases before
 * 0.6.0 ignore the `implied` argument.
 */
type Model = {
  mandateOf: (
    own: Versioned,
    holdings: ReadonlyMap<string, Versioned>,
    implied: readonly ImpliedAct[],
  ) => Mandate;
  powersFor: (company: Company, mandate: Mandate, power: string) => Mandate;
  caseOf: (mandate: Mandate, at: string, idOf: (document: string) => string) => QuorumInput;
  caseFor?: (input: QuorumInput, act: Act) => QuorumInput;
};

const readableReleases = ['0.3.0', '0.4.0', '0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '0.10.0', '0.11.0'];

const versionIn = async (folder: string): Promise<string | undefined> => {
  const text = await readFile(join(folder, 'package.json'), 'utf8').catch(() => '{}');
  const { name, version } = JSON.parse(text) as { name?: string; version?: string };
  return name === 'lastro' ? version : undefined;
};

/** A checkout runs its source, and the package and the image run `dist/`. */
const importModel = async (folder: string): Promise<Model> => {
  const load = (name: string): Promise<object> => {
    const source = join(folder, `src/mandates/model/${name}.ts`);
    const path = existsSync(source) ? source : join(folder, `dist/src/mandates/model/${name}.js`);
    return import(pathToFileURL(path).href);
  };

  try {
    return { ...(await load('powers')), ...(await load('quorum-case')) } as Model;
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message.split('\n')[0] : cause;
    throw new ExpectedError(`cannot load the release in ${folder}, which needs its node_modules: ${reason}`);
  }
};

/**
 * Loads the earlier release in a folder, or else the one that is installed in the current folder.
 * @returns null if no folder is given and none is installed
 * @throws ExpectedError if the given folder has no earlier release that stores mandates
 */
export const loadInstalledRelease = async (given: string | undefined): Promise<InstalledRelease | null> => {
  const folder = resolve(given ?? 'node_modules/lastro');
  const version = await versionIn(folder);
  if (given === undefined && (version ?? ownVersion) === ownVersion) return null;
  if (!version || !readableReleases.includes(version))
    throw new ExpectedError(
      `expected Lastro ${readableReleases.join(', ')} in ${folder}, found ${version ?? 'none'}; --installed names the folder with its package.json`,
    );

  const {
    mandateOf,
    powersFor,
    caseOf,
    caseFor = (input, act) => ({ ...input, act }),
  } = await importModel(folder);
  const read: ReadMandate = ({ own, holdings, implied, at, idOf }) => {
    const mandate = mandateOf(own, holdings, implied);
    return {
      whole: caseOf(mandate, at, idOf),
      // An order gets the rules of its own power, which can include one that sends it to review.
      forAct: (act) =>
        caseFor(
          caseOf({ ...mandate, rules: powersFor(own.content, mandate, act.power).rules }, at, idOf),
          act,
        ),
    };
  };
  return { version, read };
};
