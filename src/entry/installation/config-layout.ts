import { hash } from 'node:crypto';
import { access, constants, readdir, readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from '../../platform/config.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { decodeText } from '../../platform/io/text-file.ts';
import { editDistance } from '../../shared/edit-distance.ts';
import { codeOf, messageOf } from '../../shared/errors.ts';

const yaml = (name: string): string[] => [`${name}.yml`, `${name}.yaml`];

/**
 * The file names that can supply each setting in the configuration folder. A trailing slash marks a
 * subfolder.
 */
export const layout = {
  LASTRO_CONNECTIONS: yaml('connections'),
  OIDC_IDENTITY_FILE: yaml('identity'),
  LASTRO_PARTNERS: ['partners/'],
  LASTRO_PIPELINES: ['pipelines/'],
  LASTRO_TRANSFORMS: ['transforms/'],
  LASTRO_CONSOLIDATIONS: yaml('consolidations'),
  LASTRO_MODELS: ['models/'],
  ALERT_ROUTES: yaml('alert-routes'),
  ALERT_RULES: yaml('alert-rules'),
  LAKE_POLICIES: ['lake-policies.json'],
  LASTRO_ORDERS_MAPPING: ['orders-mapping.json'],
  LASTRO_STATE_HOLIDAYS: ['state-holidays.csv'],
  BANK_LOGO: ['logo.png', 'logo.jpg', 'logo.jpeg'],
  DOCUMENT_CERTIFICATE: ['document-certificate.pfx', 'document-certificate.p12'],
  SIGNATURE_TRUST: ['signature-trust/'],
  CERTIFICATE_KEYS: ['certificate-keys.json'],
  NODE_EXTRA_CA_CERTS: ['authorities.pem'],
} satisfies Partial<Record<keyof Config | 'NODE_EXTRA_CA_CERTS', string[]>>;

/** The name of an environment variable that a file in the configuration folder can supply. */
export type FolderSetting = keyof typeof layout;

/** The list of the folder's files with their hashes, in the format of `sha256sum`. */
export const manifestName = 'SHA256SUMS';

/**
 * Other file and folder names allowed in the configuration folder; they supply no setting. `files/` holds any
 * files that the configuration refers to, and `tests/` those of `lastro test`.
 */
const otherNames = [
  'files/',
  'tests/',
  manifestName,
  'README.md',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'node_modules/',
];

const knownNames = [...Object.values(layout).flat(), ...otherNames];

/** Whether a path belongs to a tool or the file system, such as `.git` or the `..data` of a Kubernetes volume. */
export const isIgnored = (path: string): boolean =>
  path.split('/').some((part) => part.startsWith('.') || part === 'lost+found');

/** An error that lists everything that is wrong with the folder at `source`. */
export const folderError = (source: string, problems: readonly string[]): ExpectedError => {
  const shown = problems.length > 20 ? [...problems.slice(0, 20), `${problems.length - 20} more`] : problems;
  return new ExpectedError(
    `the configuration folder ${source} (LASTRO_CONFIG) cannot be used:\n  ${shown.join('\n  ')}\nSee docs/reference/configuration-folder.md.`,
  );
};

/** Recursively lists the paths in a folder, following symlinks. Subfolder paths end in a slash. */
const listPaths = async (root: string, prefix: string, problems: string[]): Promise<string[]> => {
  const paths: string[] = [];
  for (const name of (await readdir(join(root, prefix))).sort()) {
    const path = `${prefix}${name}`;
    if (isIgnored(name)) continue;
    try {
      await access(join(root, path), constants.R_OK);
      if (!(await stat(join(root, path))).isDirectory()) paths.push(path);
      // Do not descend into node_modules: it is large, and its packages may link to each other.
      else if (name === 'node_modules') paths.push(`${path}/`);
      else paths.push(`${path}/`, ...(await listPaths(root, `${path}/`, problems)));
    } catch (error) {
      problems.push(`${path} cannot be read (${codeOf(error)})`);
    }
  }
  return paths;
};

const unknownName = (name: string): string => {
  if (name === 'adapters/') {
    return `${name} is not a known name; did you mean partners/?`;
  }

  const stem = (text: string): string => text.toLowerCase().replace(/\/$|\..*/, '');
  const [nearest] = knownNames
    .map((known) => ({ known, distance: editDistance(stem(name), stem(known)) }))
    .filter(({ known, distance }) => distance <= 2 || stem(known).endsWith(`-${stem(name)}`))
    .sort((one, other) => one.distance - other.distance);
  return `${name} is not a known name; ${nearest ? `did you mean ${nearest.known}?` : 'move it to files/'}`;
};

/** Compares the files with the manifest, so that an incomplete upload or a mix of two versions is noticed. */
const manifestProblems = async (root: string, paths: readonly string[]): Promise<string[]> => {
  const lines = decodeText(await readFile(join(root, manifestName)), manifestName).split(/\r?\n/);
  const problems: string[] = [];
  const listed = new Set([manifestName]);
  for (const [index, line] of lines.entries()) {
    const [, sum, path] = /^([0-9a-f]{64}) [ *](?:\.\/)?(.+)$/.exec(line) ?? [];
    if (path === undefined) {
      if (line !== '') problems.push(`${manifestName}, line ${index + 1}: expected the output of sha256sum`);
    } else if (!isIgnored(path) && !listed.has(path)) {
      listed.add(path);
      const bytes = await readFile(join(root, path)).catch(() => undefined);
      if (!bytes) problems.push(`${path} is in ${manifestName}, but is missing`);
      else if (hash('sha256', bytes) !== sum) problems.push(`${path} differs from ${manifestName}`);
    }
  }
  const unlisted = paths.filter((path) => !path.endsWith('/') && !listed.has(path));
  return [...problems, ...unlisted.map((path) => `${path} is not in ${manifestName}`)];
};

/**
 * Checks the names in a configuration folder and returns the path for each setting that it supplies. An unknown name is
 * an error: a misspelt `lake-policies.json` would otherwise leave the built-in policies in force.
 * @param source - the folder's name in messages
 * @throws ExpectedError if the folder is missing, empty or unreadable, has an unknown name, or contradicts its manifest
 */
export const readLayout = async (
  root: string,
  source = root,
): Promise<Partial<Record<FolderSetting, string>>> => {
  const problems: string[] = [];
  const paths = await listPaths(root, '', problems).catch((error: unknown) => {
    const reason = codeOf(error) === 'ENOENT' ? 'it does not exist' : messageOf(error);
    throw folderError(source, [reason]);
  });
  // An empty folder is an error, because a container engine mounts one in place of a folder that does not
  // exist.
  if (paths.length + problems.length === 0)
    problems.push('it is empty; check the mount, or add a README.md if you have no files yet');
  const names = paths.filter((path) => /^[^/]+\/?$/.test(path));
  problems.push(...names.filter((name) => !knownNames.includes(name)).map(unknownName));
  if (names.includes(manifestName)) problems.push(...(await manifestProblems(root, paths)));
  const found = Object.entries(layout).flatMap(([setting, allowed]) => {
    const [name, second] = allowed.filter((each) => names.includes(each));
    if (second) problems.push(`${name} and ${second} both set ${setting}; remove one`);
    return name ? [[setting, join(root, name.replace(/\/$/, ''))]] : [];
  });
  if (problems.length > 0) throw folderError(source, problems);
  return Object.fromEntries(found);
};
