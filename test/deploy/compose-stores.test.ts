import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readServices } from './compose-file.ts';

const required = ['LASTRO_IMAGE', 'BACKUP_FOLDER', 'POSTGRES_PASSWORD', 'OWNER_PASSWORD', 'DESK_PASSWORD'];

it.each([
  ['OBJECT_STORE', '', 'file:///var/lib/lastro/store'],
  ['OBJECT_STORE', 'OBJECT_STORE=s3://lake', 's3://lake'],
  ['BACKUP_STORE', 'BACKUP_STORE=s3://backups', 's3://backups'],
])(
  'every Compose service of Lastro has the same %s if lastro.env has %j',
  async (name, settings, expected) => {
    const folder = await mkdtemp(join(tmpdir(), 'lastro-compose-'));
    onTestFinished(() => rm(folder, { recursive: true }));
    for (const file of ['compose.yaml', 'defaults.env']) {
      await cp(new URL(`../../deploy/${file}`, import.meta.url), join(folder, file));
    }
    await writeFile(join(folder, '.env'), required.map((variable) => `${variable}=given\n`).join(''));
    await writeFile(join(folder, 'lastro.env'), settings);
    await writeFile(join(folder, 'secrets.env'), '');

    const services = Object.values(readServices(folder, {})).filter(({ image }) => image === 'given');
    expect(new Set(services.map(({ environment }) => environment?.[name]))).toEqual(new Set([expected]));
  },
);
