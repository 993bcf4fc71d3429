// A stand-in for the `docker` commands of the production guide. Each service of the Compose file is a local process on a
// free port. One whose image has a root file system runs inside it, with its mounts; any other gets the host's paths in
// place of the container's. There is no container network, and no restart policy.
import { execFileSync, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Mount, readServices, type Service } from './compose-file.ts';
import type { Image } from './image.ts';

/** The host settings that the test passes as JSON in the variable LOCAL_DOCKER. */
export type Host = {
  /** The images that the test has prepared, by tag. */
  readonly images: Record<string, Image>;
  /** A folder for process ids and logs, in which every user may write. */
  readonly state: string;
  /** The path of Caddy. Without it, the proxy is not started. */
  readonly caddy?: string | undefined;
  /** The folder of `initdb` and `postgres`. */
  readonly postgres: string;
  readonly ports: Record<'postgres' | 'rehearsal' | 'api' | 'worker' | 'proxy', number>;
};

type Launch = { argv: string[]; options: SpawnOptions; check?: string[] | undefined };

const { images, state, caddy, postgres, ports }: Host = JSON.parse(process.env['LOCAL_DOCKER'] ?? '');
/** The uid of `nobody`. PostgreSQL needs an existing user other than the one that runs Lastro. */
const postgresUid = 65_534;

/** Returns a function that replaces a container's addresses in a text, and the paths of `mounts`, with the host's. */
const translator = (mounts: readonly Mount[]): ((text: string) => string) => {
  const places: Record<string, string> = {
    'postgres:5432': `127.0.0.1:${ports.postgres}`,
    'api:8080': `127.0.0.1:${ports.api}`,
    '127.0.0.1:8080': `127.0.0.1:${ports.api}`,
    '127.0.0.1:8082': `127.0.0.1:${ports.worker}`,
    '0.0.0.0': '127.0.0.1',
    ':443 {': `:${ports.proxy} {\nbind 127.0.0.1`,
    ...Object.fromEntries(mounts.map(({ source, target }) => [target, source])),
  };
  const pattern = new RegExp(Object.keys(places).join('|').replaceAll(/[.{]/g, '\\$&'), 'g');
  return (text) => text.replaceAll(pattern, (found) => String(places[found]));
};

const translated = (env: Record<string, string>, local: (text: string) => string): Record<string, string> =>
  Object.fromEntries(Object.entries(env).map(([name, value]) => [name, local(value)]));

const imageNamed = (tag: string): Image => {
  const image = images[tag];
  if (!image) throw new Error(`no image ${tag}`);
  return image;
};

/**
 * Returns the start of a command line that runs a program as the image's user, in its root file system and a private
 * mount namespace. Each step replaces its process, so a signal reaches the program itself.
 */
const entering = (
  root: string,
  { uid, workdir }: Image,
  service: Service,
  mounts: readonly Mount[],
): string[] => {
  for (const path of ['/dev', '/proc', ...mounts.map(({ target }) => target)])
    mkdirSync(join(root, path), { recursive: true });
  const bind = ({ source, target, read_only }: Mount): string =>
    `mount --bind ${read_only ? '-o ro' : ''} '${source}' '${join(root, target)}'`;

  const script = [
    bind({ source: root, target: '/', read_only: service.read_only === true }),
    `mount --rbind /dev '${root}/dev'`,
    `mount --rbind /proc '${root}/proc'`,
    ...(service.tmpfs ?? []).map((path) => `mount -t tmpfs tmpfs '${join(root, path)}'`),
    ...mounts.map(bind),
    `exec setpriv --no-new-privs unshare --root '${root}' --wd '${service.working_dir ?? workdir}' --setgid ${uid} --setuid ${uid} "$@"`,
  ];
  return ['unshare', '--mount', 'sh', '-ec', script.join('\n'), 'sh'];
};

const lastro = (name: string, service: Service, args: string[]): Launch => {
  const image = imageNamed(service.image);
  const { root, uid } = image;
  const anonymousHome = { source: join(state, 'anonymous-volume'), target: '/var/lib/lastro' };
  const mounts = [...image.mounts, ...(service.volumes ?? [])];
  const local = translator(root ? [] : [anonymousHome, ...mounts]);
  const env = {
    ...(!root && { TMPDIR: state }),
    LASTRO_PORT: String(ports.api),
    LASTRO_WORKER_PORT: String(ports.worker),
    ...translated({ ...image.env, ...service.environment }, local),
  };

  // The image's check tries the API's port and then the worker's. In a container only the service's own can answer,
  // but here the other service would.
  const ownPort = name === 'worker' ? ':8082' : ':8080';
  const check = (service.healthcheck?.test?.slice(1) ?? image.healthCheck).map((word) =>
    word.replaceAll(/:808[02]/g, ownPort),
  );
  const command = [...image.entrypoint, ...(args.length > 0 ? args : (service.command ?? image.command))];
  const prefix = root ? entering(root, image, service, mounts) : [];

  return {
    argv: [...prefix, ...command.map(local)],
    options: root ? { env } : { env, uid, cwd: local(service.working_dir ?? image.workdir) },
    check: [...prefix, ...check.map(local)],
  };
};

/** Emulates the official PostgreSQL image: takes ownership of PGDATA, and initialises it if it is empty. */
const database = (service: Service, port: number): Launch => {
  const local = translator(service.volumes ?? []);
  const given = translated(service.environment ?? {}, local);
  const data = given['PGDATA'] ?? '';
  const env = { ...given, PATH: `${postgres}:/usr/bin:/bin`, PGPORT: String(port), PGHOST: state };
  const options = { env, uid: postgresUid, gid: postgresUid, cwd: state };
  const [, ...flags] = [...(service.command ?? []).map(local), '-k', state];
  execFileSync('install', ['-d', '-m', '700', data]);
  execFileSync('chown', ['-R', String(postgresUid), data]);
  if (!existsSync(join(data, 'PG_VERSION'))) {
    const run = (program: string, ...args: string[]) => execFileSync(program, args, options);
    run('initdb', '--username=postgres', '--encoding=UTF8', '--no-sync');
    run('pg_ctl', 'start', '-l', 'init.log', '-o', `${flags.join(' ')} -c listen_addresses=`);
    try {
      for (const { source, target } of service.volumes ?? [])
        if (target.startsWith('/docker-entrypoint-initdb.d/'))
          run('psql', '-v', 'ON_ERROR_STOP=1', '-U', 'postgres', '-f', source);
    } finally {
      run('pg_ctl', 'stop');
    }
  }
  const check = ['sh', '-c', service.healthcheck?.test?.[1] ?? 'false'];
  return { argv: ['postgres', ...flags, '-h', '127.0.0.1'], options, check };
};

const proxy = (service: Service): Launch => {
  const local = translator(service.volumes ?? []);
  const home = mkdtempSync(join(state, 'caddy-'));
  writeFileSync(join(home, 'Caddyfile'), local(readFileSync(local('/etc/caddy/Caddyfile'), 'utf8')));
  return { argv: [caddy ?? 'caddy', 'run'], options: { cwd: home, env: { HOME: home } } };
};

const pidFile = (name: string): string => join(state, `${name}.pid`);

const definitionFile = (name: string): string => join(state, `${name}.json`);

/** The id of a service's process, if it is running. */
const pidOf = (name: string): number | undefined => {
  try {
    const pid = Number(readFileSync(pidFile(name), 'utf8'));
    return /\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8')) ? undefined : pid;
  } catch {
    return undefined;
  }
};

const launchOf = (name: string, service: Service): Launch => {
  if (name === 'postgres' || name === 'rehearsal') return database(service, ports[name]);
  return name === 'proxy' ? proxy(service) : lastro(name, service, []);
};

const start = async (name: string, service: Service): Promise<void> => {
  // As `up --wait` does in Compose before 5.0.2.
  if (service.healthcheck?.disable) throw new Error(`container ${name} has no healthcheck configured`);

  const { argv, options, check } = launchOf(name, service);
  const log = join(state, `${name}.log`);
  const output = openSync(log, 'a');
  const child = spawn(argv[0] ?? '', argv.slice(1), { ...options, stdio: ['ignore', output, output] });
  child.unref();
  writeFileSync(pidFile(name), String(child.pid));
  writeFileSync(definitionFile(name), JSON.stringify(service));
  do {
    await sleep(1_000);
    if (!pidOf(name)) throw new Error(`${name} exited:\n${readFileSync(log, 'utf8').slice(-3_000)}`);
  } while (check && spawnSync(check[0] ?? '', check.slice(1), options).status !== 0);
};

const stop = async (name: string): Promise<void> => {
  const pid = pidOf(name);
  if (pid) process.kill(pid, name === 'postgres' ? 'SIGINT' : 'SIGTERM');
  while (pidOf(name)) await sleep(100);
  rmSync(pidFile(name), { force: true });
};

/** PostgreSQL starts before the others and stops after them, as `depends_on` says. */
const inOrder = (names: string[]): string[][] => [
  names.filter((name) => name === 'postgres'),
  names.filter((name) => name !== 'postgres'),
];

const runOnce = ({ argv: [program = '', ...args], options }: Launch): void => {
  process.exitCode = spawnSync(program, args, { ...options, stdio: ['ignore', 1, 2] }).status ?? 1;
};

const compose = async ([verb = '', ...args]: string[]): Promise<void> => {
  const services = readServices('.', process.env);
  if (!caddy) delete services['proxy'];
  // A local process needs permission to traverse the folders above a mount's source, which a container does
  // not.
  chmodSync('.', 0o711);
  const serviceOf = (name: string): Service => {
    const service = services[name];
    if (!service) throw new Error(`no such service: ${name}`);
    const missing = service.volumes?.find(({ source }) => !existsSync(source));
    if (missing) throw new Error(`bind source path does not exist: ${missing.source}`);
    return service;
  };

  if (verb === 'run' && args[0] === '--rm') {
    const [, name = '', ...command] = args;
    return runOnce(lastro(name, serviceOf(name), command));
  }
  if (verb === 'exec' && args[0] === '--user') {
    const [, user, name = '', ...argv] = args;
    const { options } = launchOf(name, serviceOf(name));
    return runOnce({ argv, options: { ...options, env: { ...options.env, PGUSER: user } } });
  }
  if (!['up', 'stop', 'down', 'restart'].includes(verb))
    throw new Error(`unsupported: docker compose ${verb}`);

  const named = args.filter((arg) => !['--wait', '--force-recreate', '--no-deps'].includes(arg));
  named.forEach(serviceOf);
  const names = named.length > 0 ? named : Object.keys(services).filter((name) => !services[name]?.profiles);
  // `up` replaces a running service only if its definition has changed, as by a new image.
  const mustStop = (name: string): boolean =>
    verb !== 'up' ||
    args.includes('--force-recreate') ||
    (pidOf(name) !== undefined &&
      readFileSync(definitionFile(name), 'utf8') !== JSON.stringify(services[name]));

  for (const group of inOrder(names.filter(mustStop)).reverse()) await Promise.all(group.map(stop));
  if (verb === 'stop' || verb === 'down') return;
  for (const group of inOrder(names.filter((name) => !pidOf(name))))
    await Promise.all(group.map((name) => start(name, serviceOf(name))));
};

const [command, ...args] = process.argv.slice(2);
if (command === 'compose') await compose(args);
// The test has already built the image, so `docker build` only checks the tag.
else if (command === 'build' && args[0] === '--tag') imageNamed(args[1] ?? '');
else if (command === 'run' && args[0] === '--rm')
  runOnce(lastro('', { image: args[1] ?? '' }, args.slice(2)));
else throw new Error(`unsupported: docker ${command}`);
