import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, rm } from 'node:fs/promises';
import { delimiter, dirname, join, matchesGlob } from 'node:path';
import { promisify } from 'node:util';

const run = promisify(execFile);

/**
 * The result of running the Dockerfile without Docker: the files of its final build stage, and the settings
 * that start a container.
 */
export type Image = {
  readonly root: string;
  env: Record<string, string>;
  entrypoint: string[];
  command: string[];
  healthCheck: string[];
  uid: number;
};

const linesOf = async (file: string): Promise<string[]> =>
  (await readFile(file, 'utf8'))
    .replaceAll('\\\n', ' ')
    .split('\n')
    .filter((line) => line !== '' && !line.startsWith('#'));

/** Copies the files that `.dockerignore` admits. The last pattern that matches a file or one of its folders decides. */
const copyContext = async (checkout: string, context: string): Promise<void> => {
  const patterns = await linesOf(join(checkout, '.dockerignore'));
  const { stdout } = await run('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: checkout,
  });
  for (const file of stdout.split('\0').filter(Boolean)) {
    const paths = file.split('/').map((_, at, parts) => parts.slice(0, at + 1).join('/'));
    const last = patterns.findLast(
      (pattern) => pattern === '*' || paths.some((path) => matchesGlob(path, pattern.replace(/^!/, ''))),
    );
    if (last === undefined || last.startsWith('!')) await cp(join(checkout, file), join(context, file));
  }
};

/**
 * The current Node binary and the machine's npm replace the base image. PATH excludes the checkout's
 * `node_modules`.
 */
const buildEnv = (base: string): NodeJS.ProcessEnv => ({
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(npm_|NODE_(ENV|COMP))/.test(name)),
  ),
  PATH: [
    dirname(base),
    ...(process.env['PATH'] ?? '').split(delimiter).filter((folder) => !folder.includes('node_modules')),
  ].join(delimiter),
});

/**
 * Replays the checkout's Dockerfile in `folder`, without a container engine. It skips `ADD` from a URL, and the `RUN`
 * steps of the final stage, which change the base system. An instruction that it does not know is an error.
 */
export const replayDockerfile = async (checkout: string, folder: string): Promise<Image> => {
  const root = join(folder, 'final');
  const image: Image = { root, env: {}, entrypoint: [], command: [], healthCheck: [], uid: 0 };
  const node = join(root, 'usr/local/bin/node');
  await cp(process.execPath, node);
  await copyContext(checkout, join(folder, 'context'));
  const stages = new Set(['context']);
  let stage = '';
  let cwd = '';
  for (const line of await linesOf(join(checkout, 'Dockerfile'))) {
    const [instruction, ...words] = line.split(/\s+/);
    const list = (): string[] => JSON.parse(line.slice(line.indexOf('[')));
    if (instruction === 'FROM') stage = words[2] ?? 'final';
    else if (instruction === 'WORKDIR') {
      cwd = join(folder, stage, ...words);
      if (stage !== 'final') stages.add(stage);
      await mkdir(cwd, { recursive: true });
    } else if (instruction === 'COPY') {
      const from = words[0]?.startsWith('--from=') ? words.shift()?.slice('--from='.length) : undefined;
      const target = words.pop() ?? '';
      for (const source of words) {
        const name = target.endsWith('/') ? (source.split('/').at(-1) ?? '') : '';
        const options = { recursive: true, verbatimSymlinks: true };
        await cp(join(folder, from ?? 'context', source), join(cwd, target, name), options);
      }
    } else if (instruction === 'RUN') {
      if (stage !== 'final') await run('sh', ['-c', words.join(' ')], { cwd, env: buildEnv(node) });
    } else if (instruction === 'ENV') image.env = Object.fromEntries(words.map((word) => word.split('=')));
    else if (instruction === 'USER') image.uid = Number.parseInt(words[0] ?? '', 10);
    else if (instruction === 'ENTRYPOINT') image.entrypoint = list();
    else if (instruction === 'CMD') image.command = list();
    else if (instruction === 'HEALTHCHECK') image.healthCheck = list();
    else if (!/^(ARG|VOLUME|EXPOSE|ADD .*https:)/.test(line)) throw new Error(`cannot replay: ${line}`);
  }
  // Delete the earlier build stages, because the final image must work without their files.
  for (const name of stages) await rm(join(folder, name), { recursive: true });
  return image;
};
