import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { parse } from 'yaml';

export type Mount = { source: string; target: string; read_only?: boolean };

/** The parts of a service that the stand-in for Docker uses, in the form of `docker compose config`. */
export type Service = {
  image: string;
  command?: string[];
  environment?: Record<string, string>;
  volumes?: Mount[];
  working_dir?: string;
  read_only?: boolean;
  tmpfs?: string[];
  profiles?: string[];
  healthcheck?: { test?: string[]; disable?: boolean };
};

type Declared = Omit<Service, 'volumes'> & {
  volumes?: (string | Mount)[];
  env_file?: { path: string; format?: 'raw' }[];
};

type Variables = Record<string, string | undefined>;

const readEnvFile = (path: string): Record<string, string> =>
  Object.fromEntries(
    [...readFileSync(path, 'utf8').matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]),
  );

/** Replaces `${NAME}`, `${NAME:-default}` and `${NAME:?error}`, innermost first, and then `$$`. */
const interpolate = (text: string, variables: Variables): string => {
  const replaced = text.replace(/\$\{(\w+)(?::([-?])([^${}]*))?\}/, (_, name, operator, operand = '') => {
    if (operator === '?' && !variables[name]) throw new Error(`required variable ${name}: ${operand}`);
    return variables[name] || operand;
  });
  return replaced === text ? text.replaceAll('$$', '$') : interpolate(replaced, variables);
};

const parseMount = (mount: string | Mount): Mount => {
  if (typeof mount !== 'string') return mount;
  const [source = '', target = '', mode] = mount.split(':');
  return { source, target, ...(mode === 'ro' && { read_only: true }) };
};

/** Resolves the Compose file of a folder. The whole suite compares the result with Docker Compose's. */
export const readServices = (folder: string, env: Variables): Record<string, Service> => {
  const variables = { ...readEnvFile(resolve(folder, '.env')), ...env };
  const { services } = parse(readFileSync(resolve(folder, 'compose.yaml'), 'utf8'), { merge: true });
  const declared: Record<string, Declared> = JSON.parse(JSON.stringify(services), (_, value) =>
    typeof value === 'string' ? interpolate(value, variables) : value,
  );

  return Object.fromEntries(
    Object.entries(declared).map(([name, { env_file: files = [], environment, volumes = [], ...rest }]) => {
      const fromFiles = files.map(({ path, format }) => {
        const given = Object.entries(readEnvFile(resolve(folder, path)));
        return Object.fromEntries(
          given.map(([key, text]) => [key, format ? text : interpolate(text, variables)]),
        );
      });
      const mounts = volumes
        .map(parseMount)
        .map((mount) => ({ ...mount, source: resolve(folder, mount.source) }));
      return [name, { ...rest, environment: Object.assign({}, ...fromFiles, environment), volumes: mounts }];
    }),
  );
};
