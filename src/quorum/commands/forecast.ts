import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { Command } from 'commander';
import { type CliContext, withOpened, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { integerOption } from '../../platform/cli/numbers.ts';
import { table } from '../../platform/cli/table.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import type { Violation } from '../contract.ts';
import { english } from '../explain/wording-en.ts';
import { type Forecast, forecast, type LossCause } from '../forecast/forecast.ts';
import { parseCase, stamped } from '../new-case.ts';
import { readInstant, readLines, readSource } from './source.ts';

type Options = { days: number; at?: string; area?: string; json?: boolean };

/** Adds `quorum forecast`: which companies of a portfolio lose quorum in the next days, and why. */
export const addForecastCommand = (quorum: Command, context: CliContext): void => {
  effect(quorum.command('forecast'), 'reads')
    .description('find the companies in a portfolio that will lose quorum, with dates and causes')
    .argument('[cases]', 'a folder of *.json cases, or an NDJSON file (default: standard input)')
    .option('--days <days>', 'number of days to forecast', integerOption(0, 3_650), 90)
    .option('--at <instant>', 'start of the forecast, as an RFC 3339 timestamp (default: now)', readInstant)
    .option(
      '--area <id>',
      'notify this area: send a message per loss (GET /v1/messages) and keep an incident open while losses remain',
    )
    .option('--json', 'print one JSON line per case that loses or lacks quorum, then {"summary":…}')
    .addHelpText('after', HELP)
    .action(async (source: string | undefined, { days, at, area, json }: Options) => {
      const from = at ?? new Date().toISOString();
      const found: Found[] = [];
      const summary = { from, days, cases: 0, lost: 0, none: 0, errors: 0 };
      for await (const { name, text } of casesOf(context, source)) {
        if (context.signal.aborted) break;
        summary.cases += 1;
        const parsed = parseCase(text);
        if (!parsed.ok) {
          summary.errors += 1;
          found.push({ case: name, error: { violations: parsed.violations } });
          continue;
        }
        const result = forecast(stamped(parsed.input), { from, days });
        if (result.outlook === 'kept') continue;
        summary[result.outlook] += 1;
        found.push({ case: name, ...result });
      }
      found.sort((a, b) => timeOf(a) - timeOf(b));
      if (area !== undefined) await announce(context, area, found);
      const lines = json
        ? [...found.map((one) => canonicalJson(one)), canonicalJson({ summary })]
        : [
            ...(found.length > 0 ? [table(found.map(rowOf))] : []),
            `${plainCount(summary.cases, 'case')}, ${plainCount(days, 'day')} from ${english.instant(from)}: ${summary.lost} lose quorum, ${summary.none} already have none, ${summary.errors} invalid`,
          ];
      await write(context.stdout, `${lines.join('\n')}\n`);
      if (summary.errors > 0) context.setExitCode(1);
    });
};

const HELP = `
Each case is an input of "quorum decide". Its act is decided again at each date on which
something in the case starts or ends. The earliest loss is listed first.

Exit codes: 0 all cases were decided, 1 some cases are invalid, 2 the input is unreadable.

Examples:
  lastro quorum forecast companies/
  lastro quorum forecast companies/ --area CRD01        run nightly from your scheduler
  lastro quorum forecast --days 30 --json < cases.ndjson > losses.ndjson`;

type Found = { case: string } & (
  | Exclude<Forecast, { outlook: 'kept' }>
  | { error: { violations: Violation[] } }
);

/**
 * Notifies a bank department (area) of the companies that lose quorum. The database modules are imported
 * lazily, since only `--area` needs them.
 */
const announce = async (context: CliContext, area: string, found: readonly Found[]): Promise<void> => {
  const [{ openCommandOutbox }, { configuredServiceNow }, { announceLosses }] = await Promise.all([
    import('../../platform/messaging/command-outbox.ts'),
    import('../../platform/jobs/incidents.ts'),
    import('../forecast/announce.ts'),
  ]);
  const config = context.config();
  const pool = await context.postgres();
  const losses = found.flatMap((one) => ('error' in one ? [] : [one]));
  const posted = await withOpened(openCommandOutbox(context), (outbox) =>
    announceLosses(
      {
        ...outbox,
        pool,
        notice: printNotices(context.stderr),
        clock: () => new Date(),
        serviceNow: configuredServiceNow(config),
      },
      area,
      losses,
    ),
  );
  context.stderr.write(
    `notified ${area} of ${plainCount(posted, 'new loss', 'new losses')} (${losses.length} in total)\n`,
  );
};

/** Sort key: cases without quorum first, then future losses by date, then invalid cases. */
const timeOf = (one: Found): number => ('error' in one ? Number.POSITIVE_INFINITY : Date.parse(one.at));

async function* casesOf(
  context: CliContext,
  source: string | undefined,
): AsyncGenerator<{ name: string; text: string }> {
  const isFolder =
    source !== undefined &&
    source !== '-' &&
    ((await stat(source).catch(() => undefined))?.isDirectory() ?? false);
  if (source !== undefined && isFolder) {
    const names = (await readdir(source)).filter((name) => name.endsWith('.json')).sort();
    for (const name of names) yield { name, text: await readSource(context, join(source, name)) };
    return;
  }
  for await (const { line, text } of readLines(context, source)) yield { name: `line ${line}`, text };
}

const columns = (name: string, when: string, verdict: string, why: string) => ({
  CASE: name,
  'LOSES QUORUM': when,
  VERDICT: verdict,
  'CAUSE AND REMEDY': why,
});

const rowOf = (one: Found): Record<string, string> => {
  if ('error' in one) {
    const [first] = one.error.violations;
    return columns(one.case, 'invalid', '', `${first?.pointer}: ${first?.message}`);
  }
  const when = one.outlook === 'none' ? 'now' : english.instant(one.at);
  const back = one.regainedAt === null ? '' : `; regained on ${english.instant(one.regainedAt)}`;
  const why = one.causes.length > 0 ? one.causes.map(causeText) : one.reasons;
  return columns(one.case, when, one.verdict, `${why.join('; ')}${back}${remedyText(one.nearest)}`);
};

const causeText = (cause: LossCause): string => {
  switch (cause.kind) {
    case 'membership':
      return `${cause.person} in ${cause.group}: ${cause.code}`;
    case 'person':
      return `${cause.person}: ${cause.code}`;
    case 'rule':
      return `rule ${cause.rule} ends`;
    case 'prohibition':
      return `rule ${cause.rule} forbids it from then on`;
  }
};

const remedyText = (way: Exclude<Forecast, { outlook: 'kept' }>['nearest']): string => {
  if (!way) return '';
  const steps = [
    ...way.repairs.map((repair) => {
      const group = 'group' in repair && repair.group !== undefined ? ` in ${repair.group}` : '';
      return `${repair.action.replaceAll('_', ' ')} of ${repair.person}${group}`;
    }),
    ...(way.facts ?? []).map((fact) => `record ${fact}`),
  ];
  return ` → ${steps.join(' and ')}`;
};
