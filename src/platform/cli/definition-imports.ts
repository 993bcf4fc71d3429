import { registerHooks } from 'node:module';
import { extname } from 'node:path';

const library = new URL('../../library/', import.meta.url);

/** The extension of Lastro's own modules: `.ts` in a source checkout, `.js` in the published package. */
const extension = extname(import.meta.url);

const folders = new Set<string>();

let generation = 0;

/** What each misbehaving file did, by address. Node evaluates a module once, so a second import would not repeat it. */
export const faults = new Map<string, Error>();

/** Whether a file has misbehaved. Its timers or connections may keep the process alive, so the caller must exit. */
export const hasAbandonedFiles = (): boolean => faults.size > 0;

/**
 * Makes the next import evaluate definition files, and the files that they import by path, again, as a new
 * process would.
 */
export const reloadDefinitions = (): void => {
  generation++;
};

/**
 * Adds a reload counter to a definition file's URL, to bypass Node's module cache. URLs of packages and of
 * Lastro's own modules are unchanged.
 */
const inGeneration = (url: string, specifier: string, parent = ''): string => {
  const isOwn = [...folders].some((each) => url.startsWith(each)) || /[?&]generation=/.test(parent);
  const isShared = url.includes('/node_modules/') || url.startsWith(new URL('..', library).href);
  if (generation === 0 || !isOwn || isShared || !/^(\.|\/|file:)/.test(specifier)) return url;
  return `${url}${url.includes('?') ? '&' : '?'}generation=${generation}`;
};

/**
 * Prepares Node to import the definition files of a folder, given as a `file:` URL that ends in `/`.
 * - `lastro` and `lastro/NAME` resolve to the running installation, so the files work in any folder, also with a
 *   global install, and never load a second version of Lastro.
 * - Its `.ts` files are ES modules even under a `package.json` with `"type": "commonjs"`, which `npm init` writes.
 */
export const allowDefinitionImports = (folder: string): void => {
  if (folders.size === 0) {
    registerHooks({
      resolve: (specifier, context, next) => {
        const entry = /^lastro(?:\/([a-z]+))?$/.exec(specifier);
        if (entry) return next(new URL(`${entry[1] ?? 'index'}${extension}`, library).href, context);
        const found = next(specifier, context);
        const resolved = { ...found, url: inGeneration(found.url, specifier, context.parentURL) };
        const isDefinition =
          /\.ts(\?|$)/.test(resolved.url) && [...folders].some((each) => resolved.url.startsWith(each));
        return isDefinition ? { ...resolved, format: 'module-typescript' } : resolved;
      },
    });
  }
  folders.add(folder);
};
