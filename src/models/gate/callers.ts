// What a change of champion asks of the programs that request decisions. A request that lacks one of the champion's
// variables is refused, and a retrained version may keep a variable that the last one left out.

import { z } from 'zod';
import type { Db } from '../../platform/postgres/pool.ts';
import { minIdAt } from '../../shared/ids.ts';
import { sumOf } from '../../shared/sum.ts';
import type { OtherFields } from '../decisions/other-fields.ts';
import { featureNames } from '../definition/features.ts';
import { ruleInputs } from '../knock-outs/rules.ts';
import type { Artefact } from '../training/artefact.ts';
import { type DeclaredVariables, declaredVariables } from '../versions/declared-variables.ts';
import { loadArtefact } from '../versions/versions.ts';

export const callersSchema = z.object({
  variables: z.array(z.string()).describe('The variables that callers must now send.'),
  features: z
    .array(z.string())
    .describe('The new features. A request needs either `customer` or their values, and not both.'),
  ruleFields: z
    .array(z.string())
    .describe(
      'The fields of new knock-out rules. A request without one is referred, and counts as refused here.',
    ),
  requests: z
    .int()
    .describe(
      'The requests of the 30 days up to the latest one, at most 50,000. It is 0 if callers need change nothing.',
    ),
  refused: z.int().describe('Those that the version would refuse.'),
  isStillRefused: z
    .boolean()
    .describe("Whether any of those is among its caller's last 100 requests. The gate then objects."),
  unknown: z.int().describe('Those of which it was not recorded whether they sent what the version needs.'),
  lastRefusedAt: z
    .string()
    .nullable()
    .describe('The time of the latest that it would refuse. RFC 3339, UTC.'),
});

export type Callers = z.output<typeof callersSchema>;

const recentMs = 30 * 86_400_000;
const maxRequests = 50_000;

/** A caller has changed once this many of its requests in a row have what a version needs. */
const lastRequests = 100;

type Inputs = Readonly<Record<'variables' | 'features' | 'ruleFields', readonly string[]>>;

const inputsOf = (artefact: Artefact): Inputs => {
  const features = featureNames(artefact.features);
  const sent = (inputs: readonly { variable: string }[]): string[] =>
    inputs.map(({ variable }) => variable).filter((name) => !features.includes(name));

  return { variables: sent(artefact.card.characteristics), features, ruleFields: sent(ruleInputs(artefact)) };
};

/** Requests that sent the same fields to the same version. */
type RequestGroup = {
  readonly version: number;
  readonly hasComputedFeatures: boolean;
  readonly others: OtherFields | null;
  readonly count: number;
  readonly lastAt: Date;
  /** Whether any is among its caller's last requests. */
  readonly isCurrent: boolean;
};

const recentRequests = async (db: Db, model: string): Promise<RequestGroup[]> => {
  const latest = await db.query<{ at: Date }>(
    'SELECT data_decisao AS at FROM decisoes_credito WHERE modelo = $1 ORDER BY decisao_id DESC LIMIT 1',
    [model],
  );
  const at = latest.rows[0]?.at;
  if (!at) {
    return [];
  }

  const { rows } = await db.query<RequestGroup>(
    `SELECT versao AS version, snapshots IS NOT NULL AS "hasComputedFeatures", outros_campos AS others,
       count(*)::int, max(data_decisao) AS "lastAt", min(place) <= ${lastRequests} AS "isCurrent"
     FROM (SELECT *, row_number() OVER (PARTITION BY cliente_id ORDER BY decisao_id DESC) AS place
       FROM (SELECT decisao_id, cliente_id, versao, snapshots, outros_campos, data_decisao FROM decisoes_credito
         WHERE modelo = $1 AND decisao_id >= $2 ORDER BY decisao_id DESC LIMIT $3) newest) recent
     GROUP BY 1, 2, 3`,
    [model, minIdAt('dec', new Date(at.getTime() - recentMs)), maxRequests],
  );
  return rows;
};

type Outcome = 'accepted' | 'refused' | 'unknown';

/** Whether a version with the inputs `next` would take requests that one with the inputs `earlier` decided. */
const outcomeOf = (
  { hasComputedFeatures, others }: RequestGroup,
  { earlier, next }: { earlier: Inputs; next: Inputs },
  { since }: DeclaredVariables,
): Outcome => {
  const hasCustomer = others?.hasCustomer ?? hasComputedFeatures;
  const sent = [
    ...earlier.variables,
    ...(hasComputedFeatures ? [] : earlier.features),
    ...(others?.variables ?? []),
  ];
  const needed = [...next.variables, ...next.ruleFields, ...(hasCustomer ? [] : next.features)];
  const missing = needed.filter((name) => !sent.includes(name));
  const sendsFeature = hasCustomer && next.features.some((name) => sent.includes(name));

  if (missing.length === 0 && !sendsFeature) {
    return 'accepted';
  }
  if (others === null) {
    return 'unknown';
  }

  const { undeclaredUpTo = Number.POSITIVE_INFINITY } = others;
  const mayHaveSent = (name: string): boolean => (since.get(name) ?? 0) > undeclaredUpTo;
  return !sendsFeature && missing.every(mayHaveSent) ? 'unknown' : 'refused';
};

/** Returns what callers must add if version `next` replaces `champion`, and how many recent requests lack it. */
export const callersOf = async (db: Db, model: string, champion: number, next: number): Promise<Callers> => {
  const before = inputsOf(await loadArtefact(db, model, champion));
  const after = inputsOf(await loadArtefact(db, model, next));
  const variables = after.variables.filter((name) => !before.variables.includes(name));
  const features = after.features.filter((name) => !before.features.includes(name));
  const ruleFields = after.ruleFields.filter(
    (name) => ![...before.variables, ...before.ruleFields].includes(name),
  );

  const groups =
    variables.length + features.length + ruleFields.length > 0 ? await recentRequests(db, model) : [];
  const declared = await declaredVariables(db, model);
  const byOutcome: Record<Outcome, RequestGroup[]> = { accepted: [], refused: [], unknown: [] };
  for (const group of groups) {
    const earlier = inputsOf(await loadArtefact(db, model, group.version));
    byOutcome[outcomeOf(group, { earlier, next: after }, declared)].push(group);
  }

  const total = (some: readonly RequestGroup[]): number => sumOf(some, ({ count }) => count);
  const refusedAt = byOutcome.refused.map(({ lastAt }) => lastAt.toISOString());
  return {
    variables,
    features,
    ruleFields,
    requests: total(groups),
    refused: total(byOutcome.refused),
    isStillRefused: byOutcome.refused.some(({ isCurrent }) => isCurrent),
    unknown: total(byOutcome.unknown),
    lastRefusedAt: refusedAt.sort().at(-1) ?? null,
  };
};
