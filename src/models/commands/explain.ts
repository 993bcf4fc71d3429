import { type CliContext, writeOutput } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { Problem } from '../../platform/http/problem.ts';
import { findDecision, listDecisions } from '../decisions/decisions.ts';
import type { DecisionView } from '../decisions/view.ts';

// A CLI user has direct database access, so the decisions of every bank department (area) are visible.
const operator = { areas: new Set(['*']) };

const maxDecisions = 20;

const decisionLines = (decision: DecisionView): string[] => {
  const { model, version, applicationId, decidedAt, score, cutOff, parts, unknown, review, explanation } =
    decision;
  return [
    `${applicationId}: ${decision.referred ? 'referred' : decision.decision} on ${decidedAt} by version ${version} of ${model}`,
    `  ${score} points; the cut-off is ${cutOff}`,
    ...(decision.knockOuts ?? []).map(({ rule, field, value, isMissing, action, source }) =>
      isMissing
        ? `  rule ${rule} refers: ${field} is missing (${source})`
        : `  rule ${rule} ${action}s: ${field} is ${value} (${source})`,
    ),
    ...parts.map(
      ({ reason, value, points, source }) =>
        `  ${String(points).padStart(5)}  ${reason}: ${value ?? 'unknown'} (${source})`,
    ),
    ...unknown.map(
      ({ variable, value, treatment }) =>
        `  unknown value of ${variable}: ${JSON.stringify(value)} (${treatment})`,
    ),
    ...(decision.outOfRange ?? []).map(
      ({ variable, value }) => `  ${variable} is far outside the training range: ${value}`,
    ),
    ...(review
      ? [
          review.outcome
            ? `  review: ${review.outcome} on ${review.answeredAt}: ${review.answer}`
            : `  review: open, due ${review.answerBy}`,
        ]
      : []),
    `  outcome: ${decision.outcome}`,
    `  ${explanation}`,
  ];
};

const ignoreNotFound = (error: unknown): undefined => {
  if (!(error instanceof Problem && error.type === 'not-found')) {
    throw error;
  }
};

/** Runs `lastro model explain`, which prints the reasons for a decision, or for each decision of an application. */
export const explainCommand = async (
  context: CliContext,
  id: string,
  { json }: { json?: boolean },
): Promise<void> => {
  const pool = await context.postgres();
  const decision = await findDecision(pool, operator, id).catch(ignoreNotFound);
  if (decision) {
    return writeOutput(context, json, decision, decisionLines(decision).join('\n'));
  }

  const page = await listDecisions(pool, operator, { applicationId: id, limit: maxDecisions });
  if (page.items.length === 0) {
    throw new ExpectedError(
      `No decision has the id or the applicationId ${JSON.stringify(id)}. \`lastro model score\` stores no decisions: query its table.`,
      1,
    );
  }

  const texts = page.items.map((each) => [each.decisionId, ...decisionLines(each)].join('\n'));
  if (page.next !== null) {
    texts.push(`These are the newest ${maxDecisions}; GET /v1/decisions lists all.`);
  }
  await writeOutput(context, json, page, texts.join('\n\n'));
};
