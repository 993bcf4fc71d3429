import { type CliContext, withOpened, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { retireFailures } from '../../platform/jobs/latest-runs.ts';
import { runOrigin } from '../../platform/jobs/runs.ts';
import { openCommandOutbox } from '../../platform/messaging/command-outbox.ts';
import { transaction } from '../../platform/postgres/pool.ts';
import { readDefinition } from '../definition/registry.ts';
import { callersOf } from '../gate/callers.ts';
import { objectionsAtCutOff } from '../gate/fairness.ts';
import { judge } from '../gate/objections.ts';
import {
  type Overruling,
  type Requester,
  requestCutOff,
  requestPromotion,
  requireCutOffUnit,
  standingObjections,
  type WantedCutOff,
} from '../lifecycle/changes.ts';
import { definitionChangeOf } from '../lifecycle/definition-change.ts';
import { type ApprovalTarget, effectOf } from '../lifecycle/effect.ts';
import { trainKind } from '../lifecycle/train.ts';
import { monitorKind } from '../monitoring/monitor.ts';
import { objectionLine } from '../versions/objection-wording.ts';
import { currentRoles, formerChampion, isRetired, promote, retire } from '../versions/roles.ts';
import { findVersion } from '../versions/versions.ts';
import { warnOfEdits, warnOfManualCutOff } from './edits.ts';
import { callerLines, definitionLines, effectLines } from './effect-text.ts';
import { compareWithChampion, cutOffMeaning, showCutOff, statedCutOff } from './gate.ts';
import { reportIncident } from './incident.ts';

export type ChangeOptions = Overruling & { reason: string; dryRun?: boolean; json?: boolean };

const requester = (reason: string): Requester => ({ by: runOrigin().startedBy, reason, at: new Date() });

const awaitsSecondPerson =
  'requested; it takes effect when a second person runs the same command or approves it in the portal; repeating it yourself does not count';

const nothingChanged = 'dry run: nothing was changed';

/** Runs `lastro model promote`, which makes a version the champion. */
export const promoteCommand = async (
  context: CliContext,
  name: string,
  named: string,
  options: ChangeOptions,
): Promise<void> => {
  const pool = await context.postgres();
  const version = await findVersion(pool, name, named);
  await compareWithChampion(context, version);
  await warnOfEdits(context, name, version.number);
  await warnOfManualCutOff(context, version);

  const request = {
    ...requester(options.reason),
    definition: await readDefinition(context.config(), name),
    overrule: options.overrule,
    despiteObjections: options.despiteObjections,
  };
  const former = (await currentRoles(pool, name)).champion;
  const effect = await effectOf(pool, name, { version: version.number });

  if (options.dryRun) {
    const objections = standingObjections((await judge(pool, version)).objections, options).map(
      objectionLine,
    );
    const lines = [...effectLines(effect), ...objections.map((each) => `objection: ${each}`), nothingChanged];
    const result = { model: name, champion: former, status: 'dry_run' as const, effect, objections };
    return writeOutput(context, options.json, result, lines.join('\n'));
  }

  const status = await withOpened(openCommandOutbox(context), (outbox) =>
    transaction(pool, (tx) => requestPromotion(outbox, tx, version, request)),
  );
  const { champion } = await currentRoles(pool, name);
  const meaning = await cutOffMeaning(pool, name, version.number);
  const before =
    former === undefined || former === version.number
      ? ''
      : `\nversion ${former} ${showCutOff(await cutOffMeaning(pool, name, former))}`;
  const text =
    status === 'applied'
      ? `version ${version.number} of ${name} is the champion\nit ${showCutOff(meaning)}`
      : `promotion of version ${version.number} ${awaitsSecondPerson}\nit ${showCutOff(meaning)}`;
  await writeOutput(
    context,
    options.json,
    { model: name, champion, status, effect, ...(status === 'applied' && meaning) },
    [text + before, ...effectLines(effect)].join('\n'),
  );
};

/** Runs `lastro model rollback`, which reinstates the previous champion. */
export const rollbackCommand = async (
  context: CliContext,
  name: string,
  { reason, json }: ChangeOptions,
): Promise<void> => {
  const pool = await context.postgres();
  const from = (await currentRoles(pool, name)).champion;
  const former = await formerChampion(pool, name, from);
  if (from === undefined || former === undefined) {
    throw new ExpectedError(`model ${name} has no previous champion`, 1);
  }

  const version = await findVersion(pool, name, String(former));
  const callers = await callersOf(pool, name, from, former);

  // A former champion needs neither the promotion gate nor a second approver.
  const change = { ...requester(reason), from };
  await withOpened(openCommandOutbox(context), (outbox) =>
    transaction(pool, (tx) => promote(outbox, tx, version, change)),
  );

  await warnOfEdits(context, name, former);
  const meaning = await cutOffMeaning(pool, name, former);
  const definition = await definitionChangeOf(pool, name, from, former);
  await writeOutput(
    context,
    json,
    { model: name, champion: former, ...meaning, callers, definition },
    [
      `version ${former} of ${name} is the champion`,
      `it ${showCutOff(meaning)}`,
      ...callerLines(callers),
      ...definitionLines(definition),
    ].join('\n'),
  );
};

/** Runs `lastro model retire`, which ends a model's decisions and monitoring. */
export const retireCommand = async (
  context: CliContext,
  name: string,
  { reason, json }: ChangeOptions,
): Promise<void> => {
  const pool = await context.postgres();
  const champion = await transaction(pool, async (tx) => {
    const last = await retire(tx, name, requester(reason));
    if (last === undefined && !(await isRetired(tx, name))) {
      throw new ExpectedError(`Model ${name} has no champion, so there is nothing to retire.`, 1);
    }

    for (const kind of [monitorKind, trainKind]) await retireFailures(tx, kind, name);
    return last;
  });

  await reportIncident(context, name, []);
  const text =
    champion === undefined
      ? `${name} is already retired`
      : `${name} is retired: requests get 404, and monitoring has ended; its versions, decisions and open reviews stay\nto undo it: lastro model promote ${name} ${champion} --reason …`;
  await writeOutput(context, json, { model: name, lastChampion: champion ?? null }, text);
};

export type CutOffOptions = ChangeOptions & { approval?: number };

const requestedCutOff = (
  score: WantedCutOff | undefined,
  approval: number | undefined,
): WantedCutOff | ApprovalTarget => {
  if (score !== undefined && approval === undefined) {
    requireCutOffUnit(score);
    return score;
  }
  if (score === undefined && approval !== undefined) {
    return { approvalRate: approval };
  }
  throw new ExpectedError(
    'expected either a cut-off, such as 570 or 12.5%, or an approval rate, such as --approval 70%',
  );
};

/** Runs `lastro model cut-off`, which changes the champion's cut-off without retraining. */
export const cutOffCommand = async (
  context: CliContext,
  name: string,
  score: WantedCutOff | undefined,
  { approval, reason, dryRun, json, overrule }: CutOffOptions,
): Promise<void> => {
  const cutOffOrRate = requestedCutOff(score, approval);
  const pool = await context.postgres();
  const effect = await effectOf(pool, name, { cutOff: cutOffOrRate });
  const wanted = score ?? effect.after.cutOff;
  const request = {
    ...requester(reason),
    definition: await readDefinition(context.config(), name),
    overrule,
  };
  const status = dryRun
    ? ('dry_run' as const)
    : await transaction(pool, (tx) => requestCutOff(tx, name, wanted, request));

  const { version: champion, cutOff } = effect.after;
  await warnOfEdits(context, name, champion);
  const found = dryRun ? await objectionsAtCutOff(pool, { model: name, number: champion }, cutOff) : [];
  const objections = standingObjections(found, { overrule }).map(objectionLine);

  const meaning = await cutOffMeaning(pool, name, champion);
  const lines = {
    applied: [`${name} ${showCutOff(meaning)}`, ...effectLines(effect)],
    requested: [`cut-off ${statedCutOff(wanted)} ${awaitsSecondPerson}`, ...effectLines(effect)],
    dry_run: [...effectLines(effect), ...objections.map((each) => `objection: ${each}`), nothingChanged],
  }[status];
  await writeOutput(
    context,
    json,
    { model: name, ...meaning, status, effect, ...(dryRun && { objections }) },
    lines.join('\n'),
  );
};
