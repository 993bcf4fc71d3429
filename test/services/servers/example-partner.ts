import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';

/** Sets up examples/partner in `folder` as its README says, with the service on a free port. */
export const startExamplePartner = async (source: string, folder: string, tokenSeconds: number) => {
  await cp(source, folder, { recursive: true });
  await promisify(execFile)('sh', ['make-certificates.sh'], { cwd: folder });
  const child = spawn(process.execPath, ['service.mjs', '0', String(tokenSeconds)], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const lines = createInterface(child.stdout);
  const [listening] = await once(lines, 'line');
  let tokens = 0;
  lines.on('line', () => tokens++);
  const file = join(folder, 'connections.yml');
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll('9443', listening.split(':').at(-1)));
  return {
    env: {
      LASTRO_CONNECTIONS: file,
      LASTRO_PARTNERS: join(folder, 'adapters'),
      POWERS_CLIENT_SECRET: 'example-secret',
    },
    tokens: () => tokens,
    [Symbol.asyncDispose]: async () => {
      child.kill();
      await once(child, 'close');
    },
  };
};

/** An order that the example's company signs with two directors. */
export const exampleOrder = {
  areaId: 'CRD01',
  platform: 'web_portal',
  signatureMethod: 'digital',
  power: 'sign_credit_contract',
  amountCents: 12_500_000,
  requester: { type: 'company', document: '12ABC34501DE35' },
};
