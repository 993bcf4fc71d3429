import { z } from 'zod';
import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { ignoredFields } from '../definition/ignored-fields.ts';
import { isUndeclared, modelNamed } from '../definition/registry.ts';
import { openModelDeps } from '../dependencies.ts';
import { callersOf } from '../gate/callers.ts';
import { readAucComparison } from '../gate/comparisons.ts';
import { judge, verdictJson } from '../gate/objections.ts';
import { NoChampionError } from '../lifecycle/changes.ts';
import { reproduceVersion, trainModel } from '../lifecycle/train.ts';
import { unpinSnapshots } from '../lifecycle/training-snapshots.ts';
import { monitorModel } from '../monitoring/monitor.ts';
import { isPromotedByGate } from '../monitoring/retraining.ts';
import { hasTooLittleData } from '../monitoring/too-little-data.ts';
import type { Objection } from '../versions/objection-wording.ts';
import { changesBeyondWording } from '../versions/rewording.ts';
import { currentRoles, isRetired } from '../versions/roles.ts';
import { findVersion, listVersions, loadTrained } from '../versions/versions.ts';
import { cutOffInterval, intervalLines } from './calibration-text.ts';
import { warnOfEdits, warnOfManualCutOff, warnOfMissingFile } from './edits.ts';
import { callerLines, comparisonLines, indented } from './effect-text.ts';
import { cutOffMeaning, showCutOff } from './gate.ts';
import { reportIncident } from './incident.ts';
import { monitoringText, nothingMeasured, tooLittleMeasured } from './monitoring-text.ts';
import { showVersion } from './show.ts';

const requireDay = (text: string | undefined): void => {
  if (text !== undefined && !z.iso.date().safeParse(text).success)
    throw new ExpectedError(`--as-of: expected a day such as 2026-12-01, found ${JSON.stringify(text)}`);
  // The UTC date is never behind São Paulo's, so today's date in either time zone is accepted.
  if (text !== undefined && text > new Date().toISOString().slice(0, 10))
    throw new ExpectedError(
      `--as-of: ${text} is in the future, so contracts that have not matured would count as good; omit it to use today`,
    );
};

/** The objections that are about the data or the champion, which no edit of the definition is meant to answer. */
const awaitsOutcomes = ({ code }: Objection): boolean =>
  ['backtest', 'worse-calibration', 'few-defaults', 'not-better'].includes(code);

const gateAdvice = (objections: readonly Objection[]): string => {
  const awaitsCallers = ({ code }: Objection): boolean => code === 'callers';
  const remedies = [
    ...(objections.every((each) => awaitsOutcomes(each) || awaitsCallers(each))
      ? []
      : ['correct the definition']),
    ...(objections.some(awaitsOutcomes) ? ['train again when another month of loans has matured'] : []),
    ...(objections.some(awaitsCallers) ? ['wait for its callers'] : []),
  ];
  return `it did not pass the gate: ${remedies.join(' and ')}, or promote it with --overrule and the id in brackets`;
};

export type TrainCommandOptions = { asOf?: string; reason: string; json?: boolean };

/** Runs `lastro model train`, which trains a version and checks it against the promotion gate. */
export const trainCommand = async (
  context: CliContext,
  name: string,
  { asOf, reason, json }: TrainCommandOptions,
): Promise<void> => {
  requireDay(asOf);
  await withOpened(openModelDeps(context), async (deps) => {
    const model = modelNamed(deps.catalogue, name);
    for (const warning of ignoredFields(model)) {
      context.stderr.write(`warning: ${warning.message}\n`);
    }

    const { signal } = context;
    const { champion } = await currentRoles(deps.pool, name);
    const { version, isNew, role } = await trainModel(deps, model, { asOf, reason, signal });
    const isAutomatic = isPromotedByGate(model, reason);
    const verdict = await judge(deps.pool, version, { isAutomatic });
    await warnOfManualCutOff(context, version);

    const next = {
      champion: 'it is now the champion',
      challenger: `it is the challenger; next: lastro model promote ${name} ${version.number} --reason …`,
      none: `next: lastro model promote ${name} ${version.number} --reason …`,
    }[role ?? 'none'];
    const outcome = !isNew
      ? 'unchanged: identical to an existing version, whose figures these are; new rows count once their outcome has matured'
      : verdict.objections.length > 0
        ? gateAdvice(verdict.objections)
        : next;
    const meaning = await cutOffMeaning(deps.pool, name, version.number);
    const probabilityInterval = await cutOffInterval(deps.pool, version);
    const lines = [
      showVersion(version, verdict),
      `  it ${showCutOff(meaning)}`,
      ...intervalLines(probabilityInterval),
    ];
    const leftOut = Object.keys(version.evaluation.left);
    if (leftOut.length > 0) lines.push(`  left out, since they add nothing: ${leftOut.join(', ')}`);

    const other = champion === version.number ? undefined : champion;
    const comparison = await readAucComparison(deps.pool, version, other);
    const callers = other ? await callersOf(deps.pool, name, other, version.number) : undefined;
    if (other) {
      lines.push(
        ...indented(comparisonLines(comparison)),
        `  version ${other} ${showCutOff(await cutOffMeaning(deps.pool, name, other))}`,
        ...indented(callerLines(callers)),
      );
    }

    await writeOutput(
      context,
      json,
      {
        ...version,
        ...verdictJson(verdict),
        isNew,
        role,
        ...meaning,
        probabilityInterval,
        comparison,
        callers,
      },
      [...lines, outcome].join('\n'),
    );
  });
};

/** Runs `lastro model reword`, which gives the champion's scores the definition's current wording, as a new version. */
export const rewordCommand = (
  context: CliContext,
  name: string,
  { json }: { json?: boolean },
): Promise<void> =>
  withOpened(openModelDeps(context), async (deps) => {
    const model = modelNamed(deps.catalogue, name);
    const { champion } = await currentRoles(deps.pool, name);
    if (champion === undefined) throw new NoChampionError(name);

    const rewords = await findVersion(deps.pool, name, String(champion));
    const reason = `rewording of version ${champion}`;
    const { version, isNew } = await trainModel(deps, model, { reason, rewords, signal: context.signal });
    const verdict = await judge(deps.pool, version);

    const outcome =
      version.number === champion
        ? 'unchanged: the champion already has this wording'
        : `it scores exactly as version ${champion}; next: lastro model promote ${name} ${version.number} --reason …`;
    await writeOutput(
      context,
      json,
      { ...version, ...verdictJson(verdict), isNew },
      `${showVersion(version, verdict)}\n${outcome}`,
    );
  });

export type MonitorCommandOptions = { asOf?: string; check?: boolean; strict?: boolean; json?: boolean };

/** Runs `lastro model monitor`, which measures the champion and prints its alerts and figures. */
export const monitorCommand = async (
  context: CliContext,
  name: string,
  { asOf, strict, check = strict, json }: MonitorCommandOptions,
): Promise<void> => {
  requireDay(asOf);
  await withOpened(openModelDeps(context), async (deps) => {
    const lacksDefinition = isUndeclared(deps.catalogue, name);
    const watch = await monitorModel(deps, name, { asOf, lacksDefinition, signal: context.signal });
    if (!watch) {
      const hasRetired = await isRetired(deps.pool, name);
      // Throws for a misspelt name.
      if (!hasRetired) modelNamed(deps.catalogue, name);
      const why = hasRetired
        ? 'it is retired, so there is nothing to monitor'
        : 'there is no champion to monitor';
      await writeOutput(context, json, null, `${name}: ${why}`);
      if (check) throw new NoChampionError(name);
      return;
    }

    const current = deps.catalogue.listed.find(({ model }) => model.name === name)?.model;
    const { declaration } = await loadTrained(deps.pool, name, watch.number);
    if (current && changesBeyondWording(declaration, current).length > 0)
      context.stderr.write(
        `The file of ${name} has changed; version ${watch.number} was measured with the definition that it was trained from.\n`,
      );
    await warnOfEdits(context, name, watch.number);
    await warnOfMissingFile(context, name, watch.number);

    const { isStored, ...result } = watch;
    const { alerts, measured } = watch.report;
    const critical = alerts.filter(({ severity }) => severity === 'critical').map((alert) => alert.words);
    if (isStored) {
      await reportIncident(context, name, critical);
    } else {
      context.stderr.write(
        `The stored report of ${name} is about a later day, so it and its alerts stay as they are.\n`,
      );
    }

    await writeOutput(context, json, result, monitoringText(name, result));
    if (check && critical.length > 0) throw new ExpectedError(`${name}: ${critical.join('; ')}`, 1);
    if (check && !measured) throw new ExpectedError(`${name}: ${nothingMeasured}`, 1);
    if (strict && hasTooLittleData(watch.report)) throw new ExpectedError(`${name}: ${tooLittleMeasured}`, 1);
  });
};

/** Runs `lastro model reproduce`, which retrains a version from its snapshots and compares the hashes. */
export const reproduceCommand = (
  context: CliContext,
  name: string,
  version: string,
  { json }: { json?: boolean },
): Promise<void> =>
  withOpened(openModelDeps(context), async (deps) => {
    const found = await findVersion(deps.pool, name, version);
    const hashes = await reproduceVersion(deps, found, context.signal);
    const isSame = hashes.expected === hashes.found;
    if (isSame)
      return writeOutput(
        context,
        json,
        hashes,
        `version ${found.number} of ${name} was reproduced byte for byte: ${hashes.found}`,
      );
    throw new ExpectedError(
      `expected version ${found.number} of ${name} to be reproduced as ${hashes.expected}, found ${hashes.found}`,
      1,
    );
  });

/** Runs `lastro model unpin`, which removes the tags of one or all versions. */
export const unpinCommand = (
  context: CliContext,
  name: string,
  named: string | undefined,
  { reason, json }: { reason: string; json?: boolean },
): Promise<void> =>
  withOpened(openModelDeps(context), async (deps) => {
    const first = await findVersion(deps.pool, name, named ?? '1');
    const versions = named === undefined ? (await listVersions(deps.pool, name)).toReversed() : [first];

    const given = { by: runOrigin().startedBy, reason, at: deps.clock() };
    const unpinned: { version: number; tables: string[] }[] = [];
    for (const version of versions) {
      unpinned.push({ version: version.number, tables: await unpinSnapshots(deps, version, given) });
    }

    const lines = unpinned.map(({ version, tables }) =>
      tables.length === 0
        ? `version ${version} of ${name} pins no snapshot`
        : `version ${version} of ${name} no longer pins ${tables.join(', ')}; it still decides, but can no longer be reproduced`,
    );
    await writeOutput(context, json, unpinned, lines.join('\n'));
  });
