// A stand-in for the `docker` commands of the production guide. Docker Compose resolves the Compose file; each service
// then runs as a local process, with the host's paths and free ports in place of the container's.
import { execFileSync, type SpawnOptions, spawn, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Image } from './replay-dockerfile.ts';

/** The host settings that the test passes as JSON in the variable LOCAL_DOCKER. */
export type Host = {
  readonly image: Image;
  /** A folder for process ids and logs, in which every user may write. */
  readonly state: string;
  /** The folder of `docker-compose` and `caddy`. */
  readonly tools: string;
  /** The folder of `initdb` and `postgres`. */
  readonly postgres: string;
  readonly ports: Record<'postgres' | 'rehearsal' | 'api' | 'worker' | 'proxy', number>;
};

type Service = {
  image: string;
  command?: string[] | null;
  environment?: Record<string, string>;
  volumes?: { source: string; target: string }[];
  working_dir?: string;
  profiles?: string[];
  healthcheck?: { test?: string[]; disable?: boolean };
};

type Launch = { argv: string[]; options: SpawnOptions; check?: string[] | undefined };

const { image, state, tools, postgres, ports }: Host = JSON.parse(process.env['LOCAL_DOCKER'] ?? '');
/** The uid of `nobody`. PostgreSQL needs an existing user other than the one that runs Lastro. */
const postgresUid = 65_534;

const readServices = (): Record<string, Service> => {
  const args = ['--profile', '*', 'config', '--format', 'json'];
  const text = execFileSync(join(tools, 'docker-compose'), args, { encoding: 'utf8' });
  return JSON.parse(text.replaceAll('$$', '$')).services;
};

/**
 * Returns a function that replaces a container's paths and network addresses in a text with their local
 * equivalents.
 */
const translator = ({ volumes = [] }: Service): ((text: string) => string) => {
  const missing = volumes.find(({ source }) => !existsSync(source));
  if (missing) throw new Error(`bind source path does not exist: ${missing.source}`);
  const places: Record<string, string | number> = {
    '/app/': `${image.root}/app/`,
    '/var/lib/lastro': join(state, 'anonymous-volume'),
    'postgres:5432': `127.0.0.1:${ports.postgres}`,
    'api:8080': `127.0.0.1:${ports.api}`,
    '127.0.0.1:8080': `127.0.0.1:${ports.api}`,
    '127.0.0.1:8082': `127.0.0.1:${ports.worker}`,
    '0.0.0.0': '127.0.0.1',
    ':443 {': `:${ports.proxy} {\nbind 127.0.0.1`,
    ...Object.fromEntries(volumes.map(({ source, target }) => [target, source])),
  };
  const pattern = new RegExp(Object.keys(places).join('|').replaceAll(/[.{]/g, '\\$&'), 'g');
  return (text) => text.replaceAll(pattern, (found) => String(places[found]));
};

const translated = (env: Record<string, string>, local: (text: string) => string): Record<string, string> =>
  Object.fromEntries(Object.entries(env).map(([name, value]) => [name, local(value)]));

const lastro = (name: string, service: Service, args: string[]): Launch => {
  if (readFileSync(join(state, 'tag'), 'utf8') !== service.image)
    throw new Error(`no image ${service.image}`);
  const local = translator(service);
  const env = {
    PATH: `${image.root}/usr/local/bin:/usr/bin:/bin`,
    TMPDIR: state,
    LASTRO_PORT: String(ports.api),
    LASTRO_WORKER_PORT: String(ports.worker),
    ...translated({ ...image.env, ...service.environment }, local),
  };
  // In Docker the worker has its own container, where nothing listens on the API's port. Locally the API
  // does, so point the worker's health check at the worker's port.
  const check = (service.healthcheck?.test?.slice(1) ?? image.healthCheck).map((word) =>
    local(name === 'worker' ? word.replace('8080', '8082') : word),
  );
  return {
    argv: [...image.entrypoint, ...(args.length > 0 ? args : (service.command ?? image.command))].map(local),
    options: { env, uid: image.uid, gid: image.uid, cwd: local(service.working_dir ?? '/app/') },
    check: service.healthcheck?.disable ? undefined : check,
  };
};

/** Emulates the official PostgreSQL image: takes ownership of PGDATA, and initialises it if it is empty. */
const database = (service: Service, port: number): Launch => {
  const local = translator(service);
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
  const local = translator(service);
  const home = mkdtempSync(join(state, 'caddy-'));
  writeFileSync(join(home, 'Caddyfile'), local(readFileSync(local('/etc/caddy/Caddyfile'), 'utf8')));
  return { argv: [join(tools, 'caddy'), 'run'], options: { cwd: home, env: { HOME: home } } };
};

const pidFile = (name: string): string => join(state, `${name}.pid`);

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
  do {
    await sleep(2_000);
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
  const services = readServices();
  // A local process needs permission to traverse the folders above a mount's source, which a container does
  // not.
  chmodSync('.', 0o711);
  const serviceOf = (name: string): Service => {
    const service = services[name];
    if (!service) throw new Error(`no such service: ${name}`);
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
  if (!['up', 'stop', 'down'].includes(verb)) throw new Error(`unsupported: docker compose ${verb}`);
  const named = args.filter((arg) => !['--wait', '--force-recreate', '--no-deps'].includes(arg));
  named.forEach(serviceOf);
  const names = named.length > 0 ? named : Object.keys(services).filter((name) => !serviceOf(name).profiles);
  if (verb !== 'up' || args.includes('--force-recreate'))
    for (const group of inOrder(names).reverse()) await Promise.all(group.map(stop));
  if (verb !== 'up') return;
  for (const group of inOrder(names.filter((name) => !pidOf(name))))
    await Promise.all(group.map((name) => start(name, serviceOf(name))));
};

const [command, ...args] = process.argv.slice(2);
if (command === 'compose') await compose(args);
// The test has already built the image by replaying the Dockerfile, so `docker build` only records the tag.
else if (command === 'build' && args[0] === '--tag') writeFileSync(join(state, 'tag'), args[1] ?? '');
else if (command === 'run' && args[0] === '--rm')
  runOnce(lastro('', { image: args[1] ?? '' }, args.slice(2)));
else throw new Error(`unsupported: docker ${command}`);
