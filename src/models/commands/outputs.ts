import { existsSync } from 'node:fs';
import { z } from 'zod';
import { isTableName, withFileReader } from '../../lake/lake.ts';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { workFolder } from '../../platform/cli/temp-dir.ts';
import { quoteText } from '../../platform/duckdb/session.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { writeOutputFile } from '../../platform/io/output-file.ts';
import { requireReconciled } from '../../platform/journal/command-check.ts';
import type { Db } from '../../platform/postgres/pool.ts';
import { installationSecret } from '../../platform/security/installation-secrets.ts';
import { printNotices } from '../../shared/notice.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type BatchRequest, type BatchResult, scoreBatch } from '../batch/score-batch.ts';
import { openModelDeps } from '../dependencies.ts';
import { NoChampionError } from '../lifecycle/changes.ts';
import { completeValidation } from '../lifecycle/train.ts';
import { lastMonitoredMonth, readMonitoringResult } from '../monitoring/monitor.ts';
import { monitoringReport } from '../report/monitoring-report.ts';
import { validationReport } from '../report/validation-report.ts';
import { readValidation } from '../training/validation.ts';
import { currentRoles } from '../versions/roles.ts';
import { findVersion, listVersions, type Version } from '../versions/versions.ts';
import { warnOfEdits } from './edits.ts';
import { compareWithChampion } from './gate.ts';
import { driftLines, psiText } from './monitoring-text.ts';

export const versionOrNewest = async (db: Db, name: string, named: string | undefined): Promise<Version> =>
  findVersion(db, name, named ?? String((await listVersions(db, name))[0]?.number ?? 1));

const reportedVersionText = (name: string, number: number, champion: number | undefined): string => {
  const subject = `the report is on version ${number}`;
  if (champion === undefined) return `${subject}; ${name} has no champion`;
  return champion === number
    ? `${subject}, the champion`
    : `${subject}, but the champion is version ${champion}; for its report: lastro model report ${name} ${champion}`;
};

type ReportOptions = { monitoring?: boolean; output?: string; json?: boolean };

const writeMonitoringReport = async (
  context: CliContext,
  name: string,
  named: string | undefined,
  { output, json }: ReportOptions,
): Promise<void> => {
  const pool = await context.postgres();
  const { champion } = await currentRoles(pool, name);
  if (champion === undefined) {
    throw new NoChampionError(name);
  }
  if (named !== undefined && (await findVersion(pool, name, named)).number !== champion) {
    throw new ExpectedError(
      `--monitoring: only the champion, version ${champion}, is monitored. Omit the version.`,
    );
  }

  const result = await readMonitoringResult(pool, name);
  if (!result) {
    const when = (await lastMonitoredMonth(pool, name)) ? 'since it became the champion' : 'yet';
    throw new ExpectedError(
      `Version ${champion} of ${name} has not been monitored ${when}. Run \`lastro model monitor ${name}\` first.`,
      1,
    );
  }

  const { asOf } = result.report;
  const file = output ?? `${name}-monitoring-${asOf}.html`;
  await writeOutputFile(file, await monitoringReport(pool, name, result, new Date()));
  await writeOutput(context, json, { model: name, version: champion, asOf, file }, `wrote ${file}`);
  if (!json) {
    context.stderr.write(`the report is on version ${champion}, as of ${asOf}\n`);
  }
};

/** Runs `lastro model report`, which writes a version's validation report, or the monitoring report, as HTML. */
export const reportCommand = async (
  context: CliContext,
  name: string,
  named: string | undefined,
  options: ReportOptions,
): Promise<void> => {
  if (options.monitoring) {
    return writeMonitoringReport(context, name, named, options);
  }

  const { output, json } = options;
  const pool = await context.postgres();
  const version = await versionOrNewest(pool, name, named);
  if (!(await readValidation(pool, version)))
    await withOpened(openModelDeps(context), (deps) => completeValidation(deps, version, context.signal));
  await compareWithChampion(context, version);
  const file = output ?? `${name}-${version.number}.html`;
  await writeOutputFile(file, await validationReport(pool, version, new Date()));
  await writeOutput(context, json, { model: name, version: version.number, file }, `wrote ${file}`);

  const { champion } = await currentRoles(pool, name);
  if (!json) context.stderr.write(`${reportedVersionText(name, version.number, champion)}\n`);
};

export type ScoreOptions = {
  from: string;
  table: string;
  key: string;
  at?: string;
  replace?: boolean;
  json?: boolean;
};

/** The query for `--from`. `novas.csv` is also a valid table name, so an existing file comes first. */
const sourceSql = (from: string): string => {
  if (existsSync(from)) return `SELECT * FROM ${quoteText(from)}`;
  if (isTableName(from)) return `SELECT * FROM ${from}`;

  const isPath = /^\S+\.\w+$/.test(from);
  return isPath ? `SELECT * FROM ${quoteText(from)}` : from;
};

const readFeatureTime = (at: string | undefined): BatchRequest['at'] => {
  if (at === undefined || at === 'application' || at === 'now') {
    return at;
  }
  if (!z.iso.datetime({ offset: true }).safeParse(at).success) {
    throw new ExpectedError(
      `--at: expected an instant such as 2026-12-01T09:00:00-03:00, \`now\` or \`application\`, found ${JSON.stringify(at)}`,
    );
  }

  // Reject a future time: the features' aggregation windows would lack rows that have not arrived yet, so
  // customers would appear to have no arrears.
  if (Date.parse(at) > Date.now()) {
    throw new ExpectedError(`--at: ${at} is in the future; write --at now`);
  }
  return new Date(at);
};

const featureLines = ({ featuresAt, stoppedFeeds }: BatchResult, at: string | undefined): string[] => {
  if (featuresAt === null) {
    return at === undefined ? [] : ['the version has no features, so --at changes no score'];
  }

  const instant = at === undefined || at === 'now' ? `now, ${featuresAt}` : at;
  return [
    `features as of ${featuresAt === 'application' ? "each row's data_proposta" : instant}`,
    ...stoppedFeeds.map(
      ({ table, lastDay }) =>
        `${table} has no rows${lastDay ? ` after ${lastDay}` : ''}, so applications that need later ones were referred: load it, and score them again`,
    ),
  ];
};

/** Runs `lastro model score`, which scores a table, file or query into a lake table. */
export const scoreCommand = async (
  context: CliContext,
  name: string,
  named: string | undefined,
  { from, table, key, at, replace, json }: ScoreOptions,
): Promise<void> => {
  if (!isTableName(table))
    throw new ExpectedError(
      `--table: expected a name such as credito.pontuacoes, found ${JSON.stringify(table)}`,
    );
  const time = readFeatureTime(at);

  await requireReconciled(context, 'models');
  await withOpened(openModelDeps(context), async (deps) => {
    const number = named ?? (await currentRoles(deps.pool, name)).champion;
    if (number === undefined) throw new NoChampionError(name);
    const version = await findVersion(deps.pool, name, String(number));
    if (named === undefined) {
      await warnOfEdits(context, name, version.number);
    }

    const engine = withFileReader(deps.engine, {
      workFolder: () => workFolder(context.config().LASTRO_HOME),
      reader: {},
      notice: printNotices(context.stderr),
    });
    const counts = await scoreBatch(
      { ...deps, engine },
      {
        version,
        sql: sourceSql(from),
        key,
        table,
        personIdKey: Buffer.from(
          await installationSecret(context.config(), deps.pool, 'PERSON_ID_KEY'),
          'hex',
        ),
        at: time,
        replace,
        signal: context.signal,
      },
    );

    const keyNote =
      counts.key === null
        ? 'the source has no key, so its rows were numbered and its columns copied; --key names one'
        : `proposta_id holds the source's ${counts.key}`;
    const knockedOut = counts.knockedOut > 0 ? `, ${counts.knockedOut} refused by a knock-out rule` : '';
    const lines = [
      `${table}: ${plainCount(counts.rows, 'row')} scored by version ${version.number}; ${counts.approved} approved, ${counts.referred} referred${knockedOut}`,
      ...(counts.key === key ? [] : [keyNote]),
      ...featureLines(counts, at),
      `scores compared with training: ${psiText(counts)}`,
      ...driftLines(counts.drift),
    ];
    await writeOutput(
      context,
      json,
      { model: name, version: version.number, table, ...counts },
      lines.join('\n'),
    );
  });
};
