import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mintToken } from '../../sandbox/token.ts';
import type { Preview } from '../../src/mandates/changes/schema.ts';
import { companyWithAttorneys, companyWithVariedAttorneys } from '../../test/mandates/many-attorneys.ts';
import { cnpjNumber } from '../../test/services/builders/document-numbers.ts';
import { machine } from '../machine.ts';
import { openDesk } from '../orders/desk.ts';
import { checkout, cpuSecondsOf, measure } from '../processes.ts';

// Times the preview of a company with many attorneys beside that of a company with four.

const { values } = parseArgs({
  options: {
    attorneys: { type: 'string', default: '400' },
    rounds: { type: 'string', default: '3' },
    varied: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});

if (values.help) {
  process.stdout.write('npm run bench -- preview [--attorneys 400] [--rounds 3] [--varied]\n');
  process.exit(0);
}

const attorneys = Number(values.attorneys);
const rounds = Array.from({ length: Number(values.rounds) }, (_, round) => round);

/** With `--varied`, each procuração has its own ceiling and end date, instead of one of six and one of nine. */
const build = values.varied ? companyWithVariedAttorneys : companyWithAttorneys;

/** Each `variant` has other dates, so that no analysis comes from the cache. */
const companyOf = (size: number, variant: number) => ({
  ...build(size, new Date(Date.now() - variant * 86_400_000)),
  cnpj: cnpjNumber(variant + 1),
});

await using closing = new AsyncDisposableStack();

const open = async () => {
  const env = { MANDATES_SERVE: 'parameters,domains,powers,people,registry' };
  const desk = closing.use(await openDesk({ env }));
  // Periodic jobs would fall into some measurements and not others.
  await desk.db.query('DELETE FROM pgboss.schedule');

  const file = join(desk.home, 'mandates.json');
  await writeFile(
    file,
    JSON.stringify({ companies: rounds.map((round) => companyOf(attorneys - 1, round)) }),
  );
  await measure(process.execPath, [join(checkout, 'src/entry/lastro.ts'), 'mandates', 'apply', file], {
    env: desk.settings,
  });
  const { token } = await mintToken({
    issuer: desk.issuer,
    home: desk.home,
    area: 'CRD01',
    scope: 'mandates:read mandates:write',
  });

  const preview = async (company: object) => {
    const [started, cpuBefore] = [performance.now(), cpuSecondsOf(desk.api.pid)];
    const response = await fetch(`${desk.url}/v1/mandates/changes/preview`, {
      method: 'POST',
      headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
      body: JSON.stringify({ records: { companies: [company] } }),
    });
    if (!response.ok) throw new Error(`the preview returned ${response.status}: ${await response.text()}`);

    const { records } = (await response.json()) as { records: [Preview] };
    const seconds = (performance.now() - started) / 1_000;
    return { ...records[0], seconds, cpuSeconds: cpuSecondsOf(desk.api.pid) - cpuBefore };
  };

  // A smaller company starts the analysis thread, which ends when it is idle.
  let warmUps = 2 * rounds.length;
  return async (company: object) => {
    await preview(companyOf(15, warmUps++));
    return preview(company);
  };
};

const timePreview = await open();
type Timed = Awaited<ReturnType<typeof timePreview>>;

const middle = (all: Timed[]): Timed => all.sort((a, b) => a.seconds - b.seconds)[all.length >> 1] as Timed;

const figuresOf = ({ seconds, cpuSeconds, gains, acts, notAnalysed }: Timed): string =>
  `${seconds.toFixed(2)} s, ${cpuSeconds.toFixed(2)} s CPU, ${gains.length} gains in ${acts.length} rows${notAnalysed ? ', cut short' : ''}`;

console.log(machine());
for (const [name, firstVariant] of [
  ['A new company', rounds.length],
  ['One more attorney', 0],
] as const) {
  const large = middle(
    await Array.fromAsync(rounds, (round) => timePreview(companyOf(attorneys, firstVariant + round))),
  );
  const small = await timePreview(companyOf(4, 4 * rounds.length + firstVariant + 100));

  console.log(`${name}, ${attorneys} attorneys; median of ${rounds.length}: ${figuresOf(large)}`);
  console.log(
    `  ${(large.cpuSeconds / small.cpuSeconds).toFixed(0)} x the CPU of a new company with 4 attorneys`,
  );
}
