import { isDeepStrictEqual } from 'node:util';
import type { Pool } from 'pg';
import { mayUseArea, type Principal, visibleAreas } from '../../platform/http/auth.ts';
import { keyOfBody, previousResponse, respondOnce } from '../../platform/http/idempotency.ts';
import { Problem } from '../../platform/http/problem.ts';
import type { OutboxDeps } from '../../platform/messaging/outbox.ts';
import { type Db, prepared, transaction } from '../../platform/postgres/pool.ts';
import type { PersonIds } from '../../platform/privacy/person-ids.ts';
import { newId } from '../../shared/ids.ts';
import { dayWords } from '../../shared/wording/formats.ts';
import { featureNames } from '../definition/features.ts';
import { notifyArea } from '../events.ts';
import type { FeedEnd } from '../features/feed-end.ts';
import { failedRules, isKnockedOut } from '../knock-outs/rules.ts';
import { scoreByOnnx, withUsualValues } from '../scorecard/onnx.ts';
import { type Person, type Scored, scoreOf } from '../scorecard/scorecard.ts';
import type { Artefact } from '../training/artefact.ts';
import { needsReferral } from '../training/referral.ts';
import { loadWithCutOff } from '../versions/cut-off.ts';
import { currentRoles } from '../versions/roles.ts';
import { loadArtefact } from '../versions/versions.ts';
import { type Application, readVariables } from './application.ts';
import { cpfOfCustomer, type LookupDeps, withFeatures } from './by-customer.ts';
import { decide } from './decide.ts';
import { insertReview, newReview } from './open-review.ts';
import { type OtherFields, otherFieldsOf } from './other-fields.ts';
import { referralCause } from './reasons.ts';
import { type DecisionView, decisionView, type StoredDecision, selectDecisions } from './view.ts';

export type DecisionDeps = OutboxDeps & {
  readonly db: Pool;
  readonly clock: () => Date;
  readonly idOf: PersonIds;
};

export type Caller = { readonly principal: Principal; readonly requestId: string };

const insertSql = prepared(
  'models.decide',
  `INSERT INTO decisoes_credito (decisao_id, modelo, versao, area_id, proposta_id, data_decisao, pontuacao, probabilidade,
     decisao, explorada, propensao, valor_solicitado, variaveis, desafiante, desafiante_pontuacao, cliente_id, requisicao,
     encaminhada, corte, snapshots, pessoa_id, outros_campos)
   VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20, $21, $22)`,
);

/** What is stored with a decision, but not shown with it. */
type Circumstances = {
  readonly propensity: number;
  readonly challenger: number | undefined;
  readonly shadow: number | null;
  readonly personId: string | null;
  readonly otherFields: OtherFields;
};

const evidenceOf = (
  kept: StoredDecision,
  { propensity, challenger, shadow, personId, otherFields }: Circumstances,
  { principal, requestId }: Caller,
) =>
  insertSql([
    kept.decisionId,
    kept.model,
    kept.version,
    kept.areaId,
    kept.applicationId,
    kept.decidedAt,
    kept.score,
    kept.probability,
    kept.isApproved ? 'aprovada' : 'recusada',
    kept.explored,
    propensity,
    kept.amountCents,
    JSON.stringify(kept.variables),
    challenger ?? null,
    shadow,
    principal.clientId,
    requestId,
    kept.referred,
    kept.cutOff,
    kept.snapshots && JSON.stringify(kept.snapshots),
    personId,
    JSON.stringify(otherFields),
  ]);

const scorePerson = async ({ card, onnx }: Artefact, variables: Person): Promise<Scored> =>
  onnx ? scoreByOnnx(onnx, withUsualValues(onnx, card, variables)) : scoreOf(card, variables);

/**
 * Returns the challenger's score, or null if it lacks a variable or fails, so that it never blocks a
 * decision. `known` holds the champion's variables, which are reused if both versions define the same
 * features.
 */
const shadowScore = async (
  deps: LookupDeps,
  { champion, number, at }: { champion: Artefact; number: number; at: Date },
  { application, known }: { application: Application; known: Person },
): Promise<number | null> => {
  try {
    const artefact = await loadArtefact(deps.db, champion.model, number);
    const computed = featureNames(artefact.features);
    const sent = Object.fromEntries(
      Object.entries(application.variables).filter(
        ([name]) => application.customer === undefined || !computed.includes(name),
      ),
    );
    const variables = isDeepStrictEqual(artefact.features, champion.features)
      ? known
      : (await withFeatures(deps, artefact, { ...application, variables: sent }, at)).variables;
    return (await scorePerson(artefact, readVariables(artefact, variables))).score;
  } catch {
    return null;
  }
};

/**
 * Loads a model's champion.
 * @throws Problem `not-found` if the model has no champion or belongs to another bank department (area)
 */
const championOf = async (db: Db, principal: Principal, model: string) => {
  const roles = await currentRoles(db, model);
  const artefact = roles.champion === undefined ? undefined : await loadWithCutOff(db, model, roles.champion);
  if (roles.champion === undefined || !artefact || !mayUseArea(principal, artefact.area))
    throw new Problem(
      'not-found',
      `Model ${model} does not exist, has no champion, is retired, or belongs to another area.`,
    );
  return { artefact, number: roles.champion, challenger: roles.challenger };
};

const stoppedFeedWords = ({ table, lastDay }: FeedEnd): string =>
  lastDay === null
    ? `A tabela ${table} está vazia.`
    : `A tabela ${table} não recebe dados desde ${dayWords(lastDay)}.`;

/** What keeps an application from being decided by its score. `referral` says why, for the person who reviews it. */
const obstaclesTo = (
  artefact: Artefact,
  variables: Person,
  { score, stopped }: { score: number; stopped: readonly FeedEnd[] },
): { isBarred: boolean; referral: string | null } => {
  const failures = failedRules(artefact, variables);
  if (isKnockedOut(failures)) {
    return { isBarred: true, referral: null };
  }

  const isReferred = failures.length + stopped.length > 0 || needsReferral(artefact, variables, score);
  const causes = [referralCause(artefact, variables), ...stopped.map(stoppedFeedWords)];
  return { isBarred: isReferred, referral: isReferred ? causes.join(' ') : null };
};

/**
 * Decides an application with the current champion, and stores the decision and its inputs before responding.
 * A repeated request with the same idempotency key gets the first response.
 * @throws Problem `not-found`, `validation-failed`, `idempotency-key-reused`, `request-in-progress`
 */
export const decideApplication = async (
  deps: DecisionDeps & LookupDeps,
  { principal, requestId }: Caller,
  {
    model,
    application,
    idempotencyKey,
  }: { model: string; application: Application; idempotencyKey: string | undefined },
) => {
  const { db, clock } = deps;
  const at = clock();
  const key = keyOfBody(principal, idempotencyKey, 'decision', { model, application });
  const answered = key && (await previousResponse(db, key, at));
  if (answered) return { ...answered, replayed: true };
  const { artefact, number, challenger } = await championOf(db, principal, model);
  const { variables: known, snapshots, stopped } = await withFeatures(deps, artefact, application, at);
  const variables = readVariables(artefact, known);
  const scored = await scorePerson(artefact, variables);
  const { score } = scored;
  const { isBarred, referral } = obstaclesTo(artefact, variables, { score, stopped });
  const { isApproved, isExplored, propensity, probability } = decide(artefact, application, score, isBarred);
  const review = referral === null ? null : newReview(at, referral);
  const shadow =
    challenger === undefined
      ? null
      : await shadowScore(deps, { champion: artefact, number: challenger, at }, { application, known });
  const kept: StoredDecision = {
    decisionId: newId('dec', at),
    model,
    version: number,
    areaId: artefact.area,
    applicationId: application.applicationId,
    decidedAt: at,
    isApproved,
    explored: isExplored,
    score,
    probability,
    amountCents: application.amountCents,
    variables,
    snapshots,
    referred: review !== null,
    cutOff: artefact.approve.from,
    review,
  };
  const { decisionId, areaId, applicationId } = kept;
  const cpf = cpfOfCustomer(artefact, application);
  const personId = cpf === undefined ? null : deps.idOf(cpf);
  const otherFields = await otherFieldsOf(db, artefact, application);
  const evidence = evidenceOf(
    kept,
    { propensity, challenger, shadow, personId, otherFields },
    { principal, requestId },
  );
  const answer = {
    status: 201,
    location: `/v1/decisions/${decisionId}`,
    body: JSON.stringify(decisionView(kept, artefact, scored)),
  };
  await transaction(db, (tx) =>
    respondOnce(tx, key, at, async () => {
      await tx.query(evidence);
      if (review) await insertReview(tx, decisionId, 'lastro', review);
      await notifyArea(deps, tx, { type: 'credit.decided', areaId, at, decisionId, applicationId });
      return answer;
    }),
  );
  return { ...answer, replayed: false };
};

const viewOf = async (db: Db, kept: StoredDecision): Promise<DecisionView> => {
  const artefact = await loadArtefact(db, kept.model, kept.version);
  return decisionView(kept, artefact, await scorePerson(artefact, kept.variables));
};

type Areas = Pick<Principal, 'areas'>;

/**
 * Returns a decision with its reasons.
 * @throws Problem `not-found` if it does not exist or belongs to another bank department (area)
 */
export const findDecision = async (db: Db, principal: Areas, decisionId: string): Promise<DecisionView> =>
  viewOf(db, await requireDecision(db, principal, decisionId));

/**
 * Returns a stored decision.
 * @throws Problem `not-found` if it does not exist or belongs to another bank department (area)
 */
export const requireDecision = async (
  db: Db,
  principal: Areas,
  decisionId: string,
): Promise<StoredDecision> => {
  const { rows } = await db.query<StoredDecision>(`${selectDecisions} WHERE decisao_id = $1`, [decisionId]);
  if (!rows[0] || !mayUseArea(principal, rows[0].areaId))
    throw new Problem('not-found', `Decision ${decisionId} does not exist.`);
  return rows[0];
};

export type DecisionFilter = {
  readonly model?: string | undefined;
  readonly applicationId?: string | undefined;
  /** If true, lists only decisions with an open review. */
  readonly awaitsReview?: boolean;
  readonly cursor?: string | undefined;
  readonly limit: number;
};

export type DecisionPage = { readonly items: DecisionView[]; readonly next: string | null };

/** Lists the decisions of the caller's bank departments (areas), newest first. */
export const listDecisions = async (
  db: Db,
  principal: Areas,
  { model, applicationId, awaitsReview = false, cursor, limit }: DecisionFilter,
): Promise<DecisionPage> => {
  const { rows } = await db.query<StoredDecision>(
    `${selectDecisions}
     WHERE ($1::text IS NULL OR modelo = $1) AND ($2::text IS NULL OR proposta_id = $2)
       AND ($3::text IS NULL OR decisao_id < $3) AND ($4::text[] IS NULL OR area_id = ANY ($4))
       AND (NOT $5 OR (r.decisao_id IS NOT NULL AND r.resultado IS NULL))
     ORDER BY decisao_id DESC LIMIT $6`,
    [model ?? null, applicationId ?? null, cursor ?? null, visibleAreas(principal), awaitsReview, limit + 1],
  );
  const page = rows.slice(0, limit);
  return {
    items: await Promise.all(page.map((row) => viewOf(db, row))),
    next: rows.length > limit ? (page.at(-1)?.decisionId ?? null) : null,
  };
};
