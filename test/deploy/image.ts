import { execFile, spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { chmod, cp, mkdir, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { ownHttpfs } from '../services/runner/httpfs.ts';
import type { Mount } from './compose-file.ts';

/** What an image tag stands for in the stand-in for Docker. */
export type Image = {
  /** The root file system. Without one, a service is a plain process that sees the host's paths. */
  readonly root?: string;
  readonly mounts: readonly Mount[];
  readonly env: Record<string, string>;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly healthCheck: readonly string[];
  readonly workdir: string;
  readonly uid: number;
};

const run = async (program: string, ...args: string[]): Promise<string> =>
  (await promisify(execFile)(program, args, { maxBuffer: 64 * 1024 ** 2 })).stdout.trim();

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

/** Why this machine cannot build and run the image, if so. */
export const cannotBuild = (): string | undefined => {
  if (!succeeds('buildah', '--version')) return 'needs buildah: apt-get install buildah';
  return succeeds('unshare', '--mount', 'true') ? undefined : 'needs the right to create mount namespaces';
};

/** The programs that the Dockerfile, its scripts and a restore expect of the base image, besides Node and npm. */
const basePrograms = ['sh', 'env', 'rm', 'install', 'mkdir', 'chmod', 'ln', 'sed', 'find', 'tar'];

/** Native modules need these, although Node itself may not. */
const baseLibraries = ['librt.so.1', 'libutil.so.1', 'libresolv.so.2'];

/** Where the build finds this machine's npm cache. */
const npmCache = '/var/cache/npm';

/** Makes a root file system like that of `node:slim` from this machine's files, so that no registry of images is needed. */
const writeBaseRoot = async (root: string): Promise<void> => {
  const copy = (from: string, to = from): Promise<void> =>
    cp(realpathSync(from), join(root, to), { recursive: true });
  const locate = (name: string): Promise<string> => run('sh', '-c', `command -v ${name}`);

  const programs = new Map([[process.execPath, '/usr/local/bin/node']]);
  for (const name of basePrograms) programs.set(await locate(name), `/usr/bin/${name}`);
  const libraries = new Set((await run('ldd', ...programs.keys())).match(/\/\S+(?= \(0x)/g));
  const libc = [...libraries].find((path) => path.endsWith('/libc.so.6')) ?? '';
  for (const name of baseLibraries) libraries.add(join(dirname(libc), name));

  for (const [from, to] of programs) await copy(from, to);
  for (const library of libraries) await copy(library);
  await copy(join(realpathSync(await locate('npm')), '../..'), '/usr/local/lib/node_modules/npm');
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(root, 'usr/local/bin/npm'));
  await symlink('usr/bin', join(root, 'bin'));

  for (const folder of ['etc', 'root', 'tmp', 'usr/local/etc'])
    await mkdir(join(root, folder), { recursive: true });
  await chmod(join(root, 'tmp'), 0o1777);
  await writeFile(
    join(root, 'etc/passwd'),
    'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/nonexistent:/bin/sh\n',
  );
  await writeFile(join(root, 'etc/group'), 'root:x:0:\nnode:x:1000:\n');

  // npm uses this machine's registry and authorities.
  const settings = [
    `registry=${await run('npm', 'config', 'get', 'registry')}`,
    `cache=${npmCache}`,
    'prefer-offline=true',
  ];
  const authorities = '/etc/ssl/certs/ca-certificates.crt';
  if (existsSync(authorities)) {
    await copy(authorities);
    settings.push(`cafile=${authorities}`);
  }
  await writeFile(join(root, 'usr/local/etc/npmrc'), `${settings.join('\n')}\n`);
};

type ImageConfig = {
  Env: string[];
  Entrypoint: string[];
  Cmd: string[];
  Healthcheck: { Test: string[] };
  WorkingDir: string;
  User: string;
};

/** Builds the checkout's Dockerfile with buildah, on a local base image. Everything is stored in `folder`. */
export const buildImage = async (checkout: string, folder: string): Promise<Image> => {
  const storage = [
    '--root',
    join(folder, 'store'),
    '--runroot',
    join(folder, 'run'),
    '--storage-driver',
    'vfs',
  ];
  const buildah = (...args: string[]): Promise<string> => run('buildah', ...storage, ...args);
  const build = (tag: string, ...args: string[]): Promise<string> =>
    buildah('build', '--isolation', 'chroot', '--pull-never', '--format', 'docker', '--tag', tag, ...args);

  const base = join(folder, 'base');
  await writeBaseRoot(join(base, 'root'));
  const path = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';
  await writeFile(join(base, 'Dockerfile'), `FROM scratch\nCOPY root /\nENV PATH=${path}\n`);
  await build('localhost/node', base);

  const cache = `${await run('npm', 'config', 'get', 'cache')}:${npmCache}`;
  const offline = ['--build-arg', 'NODE_IMAGE=localhost/node', '--build-arg', 'RDS_BUNDLE='];
  const extension = await ownHttpfs();
  const httpfs = extension
    ? ['--volume', `${extension}:/httpfs:ro`, '--build-arg', 'HTTPFS_FROM=/httpfs']
    : ['--build-arg', 'HTTPFS_FROM='];
  await build('localhost/lastro', ...offline, ...httpfs, '--volume', cache, checkout);

  const config: ImageConfig = JSON.parse(await buildah('inspect', '--type', 'image', 'localhost/lastro'))
    .Docker.config;
  return {
    root: await buildah('mount', await buildah('from', '--pull-never', 'localhost/lastro')),
    mounts: [],
    env: Object.fromEntries(config.Env.map((entry) => entry.split(/=(.*)/, 2))),
    entrypoint: config.Entrypoint,
    command: config.Cmd,
    healthCheck: config.Healthcheck.Test.slice(1),
    workdir: config.WorkingDir,
    uid: Number.parseInt(config.User, 10),
  };
};

/** The image with a release's source in place of `/app`. Earlier Dockerfiles download a file, so they cannot be built here. */
export const withRelease = (image: Image, release: string): Image => ({
  ...image,
  mounts: [{ source: release, target: '/app', read_only: true }],
});

/** Runs a checkout's source in place of an image, as the current user. */
export const sourceImage = (checkout: string): Image => ({
  mounts: [{ source: checkout, target: '/app' }],
  env: {
    PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
    NODE_ENV: 'production',
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'] ?? '',
    LASTRO_HOME: '/var/lib/lastro',
  },
  entrypoint: ['node', '/app/bin/lastro.js'],
  command: ['api'],
  healthCheck: ['node', '-e', "fetch('http://127.0.0.1:8080/livez').catch(() => process.exit(1))"],
  workdir: '/app',
  uid: process.getuid?.() ?? 0,
});
