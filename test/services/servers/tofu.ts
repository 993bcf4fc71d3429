import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { cp, mkdir, mkdtemp, readdir, rm, symlink, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';

const source = fileURLToPath(new URL('../../../infra/terraform', import.meta.url));
const prefix = process.env['LASTRO_TOFU_PREFIX'] ?? join(homedir(), '.cache', 'lastro', 'opentofu');
const program = join(prefix, 'bin', 'tofu');
const provider = join(prefix, 'plugins', 'registry.terraform.io', 'hashicorp', 'aws');

/** Why the tests that need OpenTofu are skipped, or undefined if it is installed. */
export const tofuMissing: string | undefined =
  existsSync(program) && existsSync(provider)
    ? undefined
    : `OpenTofu or its AWS provider is missing; set LASTRO_TOFU_PREFIX, or run: micromamba create -y -p ${prefix} -c conda-forge opentofu=1.11.5 terraform-provider-aws=6.46.0`;

/** A temporary copy of the Terraform module, so that tests leave nothing in the checkout. */
export type TofuWorkspace = AsyncDisposable & {
  /** The temporary folder. A root module in a subfolder refers to the copy as `../module`. */
  readonly folder: string;
  /** The copy of `infra/terraform`. */
  readonly module: string;
  /** Runs `tofu init` in a folder, with the installed provider and without the network. */
  readonly init: (cwd: string) => Promise<void>;
  /** Runs tofu in a folder and returns its standard output. Rejects with all its output if it fails. */
  readonly run: (cwd: string, ...args: string[]) => Promise<string>;
};

/** Copies the module. Tofu gets `env` and none of the caller's AWS or Terraform settings. */
export const openTofu = async (env: Record<string, string> = {}): Promise<TofuWorkspace> => {
  const folder = await mkdtemp(join(tmpdir(), 'lastro-tofu-'));
  const module = join(folder, 'module');
  await cp(source, module, { recursive: true, filter: (path) => !basename(path).startsWith('.terraform') });
  const plugins = await linkProvider(join(folder, 'plugins'));
  await writeFile(join(folder, '.tofurc'), '');
  const options = {
    env: { PATH: process.env['PATH'], HOME: folder, AWS_EC2_METADATA_DISABLED: 'true', ...env },
    maxBuffer: 256 * 1024 * 1024,
  };
  const run = (cwd: string, ...args: string[]): Promise<string> =>
    new Promise((resolve, reject) => {
      const [command = '', ...rest] = args;
      execFile(program, [command, '-no-color', ...rest], { ...options, cwd }, (error, stdout, stderr) => {
        if (error) reject(new Error(`tofu ${args.join(' ')} failed:\n${stdout.slice(-8000)}${stderr}`));
        else resolve(stdout);
      });
    });
  return {
    folder,
    module,
    run,
    init: async (cwd) => void (await run(cwd, 'init', '-input=false', `-plugin-dir=${plugins}`)),
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true, force: true }),
  };
};

/**
 * Links the AWS provider into OpenTofu's registry path. conda-forge installs it under Terraform's registry
 * path, where OpenTofu does not look for `hashicorp/aws`.
 */
const linkProvider = async (plugins: string): Promise<string> => {
  for (const version of await readdir(provider)) {
    const target = join(plugins, 'registry.opentofu.org', 'hashicorp', 'aws', version);
    await mkdir(target, { recursive: true });
    for (const platform of await readdir(join(provider, version)))
      await symlink(join(provider, version, platform), join(target, platform));
  }
  return plugins;
};
