import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { explainBrokenFile } from '../../platform/cli/declared-files.ts';
import { locateWarning } from '../../platform/cli/definition-warnings.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { loadModels } from '../definition/registry.ts';
import { readAucComparison } from '../gate/comparisons.ts';
import { judge, noticeTexts, type Verdict, verdictJson } from '../gate/objections.ts';
import { conditionText } from '../knock-outs/wording.ts';
import { approvalRateAt, effectOfRequest, recentApplications } from '../lifecycle/effect.ts';
import { readMonitoringResult } from '../monitoring/monitor.ts';
import { binLabel } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import type { Distribution } from '../training/distribution.ts';
import type { Evaluation } from '../training/evaluation.ts';
import { applicationsOf } from '../training/validation.ts';
import { type ChangeRequest, pendingChanges } from '../versions/approvals.ts';
import { cutOffHistory } from '../versions/cut-off.ts';
import { objectionLine, objectionText } from '../versions/objection-wording.ts';
import { currentRoles, isRetired, roleHistory } from '../versions/roles.ts';
import { findVersion, listVersions, loadArtefact, type Version } from '../versions/versions.ts';
import { modelWarnings } from '../warnings.ts';
import { calibrationLines, cutOffInterval, intervalLines } from './calibration-text.ts';
import { warnOfEdits, warnOfMissingFile } from './edits.ts';
import { comparisonLines, effectLines, indented, periodText, smallSampleLines } from './effect-text.ts';
import { cutOffMeaning, showCutOff } from './gate.ts';
import { percent } from './percent.ts';

const showPending = ({
  change,
  value,
  cutOff,
  maxProbability,
  overruled,
  ...by
}: ChangeRequest): string[] => [
  `  pending second approval: ${change.replace('_', '-')} ${value} (${by.requestedBy}: ${by.reason})`,
  ...(change === 'promote' && cutOff !== null ? [`    with a cut-off of ${cutOff} points`] : []),
  ...(maxProbability === null
    ? []
    : [`    stated as a default probability of ${Number((maxProbability * 100).toFixed(4))}%`]),
  ...overruled.map((objection) => `    overrules: ${objectionText(objection)}`),
];

const figures = ({ auc, aucError, ks }: Pick<Evaluation, 'auc' | 'aucError' | 'ks'>): string =>
  `AUC ${auc?.toFixed(3) ?? 'unknown'} ± ${aucError?.toFixed(3) ?? '?'}, KS ${ks?.toFixed(3) ?? 'unknown'}`;

/** Formats a short summary of a version and its evaluation. */
export const showVersion = (
  { model, number, versionId, asOf, evaluation }: Version,
  { objections, notices, settled }: Verdict,
): string => {
  const { people, bad, unripe, outOfTime, recent, weightedDefaultRate } = evaluation;
  return [
    `${model} version ${number} (${versionId.slice(0, 12)}), as of ${asOf}`,
    `  ${people} matured outcomes, ${bad} of them defaults; ${unripe} immature`,
    ...(weightedDefaultRate === undefined
      ? []
      : [`  weighted default rate ${percent(weightedDefaultRate)}; the figures below are weighted`]),
    `  out of sample: ${figures(evaluation)}`,
    ...(outOfTime
      ? [
          `  out of time, after ${outOfTime.after.slice(0, 7)}: ${figures(outOfTime)}`,
          ...indented(smallSampleLines(evaluation.diagnostics?.samples.outOfTime)),
        ]
      : []),
    ...(outOfTime && recent
      ? [
          `  back-test: ${plainCount(Math.round(recent.expected), 'default')} predicted, ${Math.round(recent.real)} actual`,
        ]
      : []),
    ...calibrationLines(evaluation.calibrationSample),
    ...objections.map((objection) => `  objection: ${objectionLine(objection)}`),
    ...noticeTexts({ notices, settled }).map((notice) => `  notice: ${notice}`),
  ].join('\n');
};

const binWords = { missing: 'missing', others: 'others', special: 'special code', all: 'any value' };

const unknownWords = {
  refer: 'is referred',
  worst: 'scores as the worst bin',
  average: 'scores as the average',
};

const showCard = (
  { card: { base, characteristics }, onnx, knockOuts = [] }: Artefact,
  { left, candidates }: Evaluation,
): string[] => [
  ...knockOuts.map((rule) => `  rule ${rule.name} ${rule.action ?? 'refuse'}s if ${conditionText(rule)}`),
  onnx
    ? `  ONNX model, trained on applications until ${onnx.learnedUntil}. Inputs:`
    : `  score: ${base} points, plus one bin of each variable`,
  ...characteristics.flatMap(({ variable, kind, value, bins, unknown, refersOutOfRange }) => [
    `  ${variable} (IV ${value.toFixed(3)}); an unknown value ${unknown ? unknownWords[unknown] : `scores ${kind === 'number' ? 'in the outermost bin' : 'as a rare one'}, or as the average`}${refersOutOfRange ? '; one far outside the training range is referred' : ''}`,
    ...bins.map(
      (bin, at) =>
        `    ${String(bin.points).padStart(5)}  ${binLabel(bins, at, binWords)} (${Math.round(bin.good)} good, ${Math.round(bin.bad)} bad)`,
    ),
  ]),
  ...Object.entries(left).map(([variable, reason]) => {
    const iv = candidates?.find((each) => each.variable === variable)?.iv;
    return `  excluded ${variable}${iv === undefined ? '' : ` (IV ${iv.toFixed(3)})`}: ${reason}`;
  }),
];

/** The table of cut-offs. Its approval rates are those of the newest applications, if the version has counted any. */
const cutOffLines = ({ cutOffs, diagnostics }: Evaluation, recent: Distribution): string[] => {
  const applications = Math.round(applicationsOf(recent.scores));
  const rows = cutOffs.map(({ score, approvalRate, defaultRate, observedDefaultRate, probability }) => {
    const approved = applications > 0 ? approvalRateAt(recent, score) : approvalRate;
    return `    from ${score}${probability === undefined ? '' : ` (PD ${percent(probability)})`}: ${percent(approved)} approved, ${percent(defaultRate)} of them predicted to default${observedDefaultRate === undefined ? '' : `, ${percent(observedDefaultRate)} observed`}`;
  });

  const loans = diagnostics ? 'the held-out loans of up to six matured months' : 'all held-out loans';
  const among =
    applications > 0
      ? `all ${plainCount(applications, 'application')}${periodText(recent)}`
      : 'only granted loans';
  return ['  cut-offs:', ...rows, `    approval counts ${among}; defaults count ${loans}`];
};

/** Runs `lastro model list`, which lists the declared models with their champions. */
export const listCommand = async (context: CliContext, { json }: { json?: boolean }): Promise<void> => {
  const { LASTRO_MODELS, LASTRO_HOME } = context.config();
  const { listed, broken } = await loadModels(LASTRO_MODELS, LASTRO_HOME);
  const pool = await context.postgres();
  for (const warning of await modelWarnings(
    { listed, broken },
    { db: pool, folder: LASTRO_MODELS ?? 'models' },
  )) {
    context.stderr.write(`warning: ${locateWarning(warning).message}\n`);
  }

  const rows = await Promise.all(
    listed.map(async ({ model: { name, about, area }, file }) => ({
      name,
      about,
      area,
      file,
      ...(await currentRoles(pool, name)),
      isRetired: await isRetired(pool, name),
      alerts: (await readMonitoringResult(pool, name))?.report.alerts.length ?? 0,
    })),
  );
  const lines = rows.map((row) => {
    const { name, about, champion, challenger, alerts } = row;
    const vacancy = row.isRetired ? 'retired' : 'no champion';
    return `${name.padEnd(22)} ${champion === undefined ? vacancy : `champion ${champion}`}${challenger === undefined ? '' : `, challenger ${challenger}`}${alerts > 0 ? `, ${plainCount(alerts, 'alert')}` : ''}  ${about}`;
  });
  const text =
    [...lines, ...broken.map(explainBrokenFile)].join('\n') || 'no models: set LASTRO_MODELS to their folder';
  await writeOutput(context, json, [...rows, ...broken], text);
};

/** Runs `lastro model show`, which prints a model's history or one version's scorecard. */
export const showCommand = async (
  context: CliContext,
  name: string,
  named: string | undefined,
  { json }: { json?: boolean },
): Promise<void> => {
  const pool = await context.postgres();
  if (named !== undefined) {
    const stored = await findVersion(pool, name, named);
    const verdict = await judge(pool, stored);
    const version = { ...stored, ...verdictJson(verdict) };
    const meaning = await cutOffMeaning(pool, name, version.number);
    const probabilityInterval = await cutOffInterval(pool, stored);
    const artefact = await loadArtefact(pool, name, version.number);
    const comparison = await readAucComparison(pool, stored, verdict.champion);
    const text = [
      showVersion(version, verdict),
      `  it ${showCutOff(meaning)}`,
      ...intervalLines(probabilityInterval),
      ...indented(comparisonLines(comparison)),
      ...cutOffLines(version.evaluation, await recentApplications(pool, name, version.number)),
      ...showCard(artefact, version.evaluation),
    ];
    return writeOutput(
      context,
      json,
      { ...version, ...meaning, probabilityInterval, comparison, artefact },
      text.join('\n'),
    );
  }
  const versions = await listVersions(pool, name);
  if (versions.length === 0)
    throw new ExpectedError(`model ${name} has no version yet: lastro model train ${name}`, 1);
  const history = await roleHistory(pool, name);
  const roles = history.map(
    ({ role, number, from, to, by, reason, overruled }) =>
      `  ${from.toISOString()} to ${to?.toISOString() ?? 'now'}: version ${number} ${role} (${by}: ${reason})${overruled.map((each) => `\n    overruled: ${objectionText(each)}`).join('')}`,
  );
  const [cutOffs, pending] = [await cutOffHistory(pool, name), await pendingChanges(pool, name)];
  const champion = history.find(({ role, to }) => role === 'champion' && to === null)?.number;
  await warnOfEdits(context, name, champion ?? versions[0]?.number ?? 1);
  if (champion !== undefined) {
    await warnOfMissingFile(context, name, champion);
  }

  const changes = [
    ...(champion === undefined
      ? []
      : [
          `  version ${champion} ${showCutOff(await cutOffMeaning(pool, name, champion))}`,
          ...intervalLines(await cutOffInterval(pool, await findVersion(pool, name, String(champion)))),
        ]),
    ...cutOffs.map(
      ({ cutOff, version, at, by, reason }) =>
        `  ${at.toISOString()}: cut-off ${cutOff}${version === null ? '' : ` for version ${version}`} (${by}: ${reason})`,
    ),
  ];
  for (const request of pending) {
    const effect = effectLines(await effectOfRequest(pool, name, request));
    changes.push(...showPending(request), ...effect.map((line) => `    ${line}`));
  }

  const summaries: string[] = [];
  for (const version of versions) {
    const comparison = await readAucComparison(pool, version, champion);
    summaries.push(
      showVersion(version, await judge(pool, version)),
      ...indented(comparisonLines(comparison)),
    );
  }

  const inEnglish = <Change extends Pick<ChangeRequest, 'overruled'>>({ overruled, ...change }: Change) => ({
    ...change,
    overruled: overruled.map(objectionText),
  });
  await writeOutput(
    context,
    json,
    { versions, history: history.map(inEnglish), cutOffs, pending: pending.map(inEnglish) },
    [...summaries, ...roles, ...changes].join('\n'),
  );
};
