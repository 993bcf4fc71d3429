import type { Verdict } from '../../quorum/contract.ts';
import type { HoldReason, SigningState } from '../lifecycle/signing-state.ts';
import type { OrderState } from '../lifecycle/states.ts';
import { type FailureReason, type OrderStatus, toStatusEnvelope, type WaitReason } from '../model.ts';

export type StateFilter = {
  /** One state, or any of several. */
  state?: OrderState | readonly OrderState[] | undefined;
  status?: OrderStatus | undefined;
  signingState?: SigningState | undefined;
  waiting?: WaitReason | undefined;
  verdict?: Verdict | undefined;
  failureReason?: FailureReason | undefined;
  hold?: HoldReason | undefined;
  contradicted?: boolean | undefined;
};

// No index serves a computed column of `order_states`, and PostgreSQL cannot estimate how many rows match one. Each
// filter therefore also has a condition on the stored columns, which every matching order meets.

const isHeld = 'suspensao IS NOT NULL';

const candidatesByState: Record<OrderState, string> = {
  deciding: 'is_undecided',
  needs_review: 'motivo_espera IS NOT NULL',
  awaiting_signatures: 'is_open',
  outdated: 'is_open',
  on_hold: `(${isHeld} OR envelope_id = ANY (ARRAY(SELECT r.envelope_id FROM reconferencias r WHERE r.mudou)))`,
  signed: `desfecho_assinatura = 'assinada'`,
  withdrawn: `desfecho_assinatura = 'retirada'`,
  expired: `desfecho_assinatura = 'expirada'`,
  not_tracked: `desfecho_assinatura = 'nao_acompanhada'`,
  refused: `status_envelope = 'falha'`,
  cancelled: `motivo_falha = 'cancelada'`,
  timed_out: `motivo_falha IN ('undetermined', 'abandoned')`,
};

const candidatesByVerdict: Record<Verdict, string> = {
  quorum: `status_envelope = 'concluido'`,
  no_quorum: `(motivo_falha IS NOT NULL OR ${isHeld})`,
  undetermined: `(motivo_espera IS NOT NULL OR motivo_falha = 'undetermined' OR ${isHeld})`,
};

/**
 * Returns the conditions on `order_states` for the filters that are set.
 * @param add adds a parameter to the statement, and returns its placeholder
 */
export const stateConditions = (filter: StateFilter, add: (value: unknown) => string): string[] => {
  const { state, status, signingState, waiting, verdict, failureReason, hold, contradicted } = filter;

  // The planner takes a plain equality to match one candidate in 200, and would sort them all for a single page.
  const shows = (column: string, value: string, candidates: string): string =>
    `${candidates} AND coalesce(${column} = ${add(value)}, false)`;

  const states = [state ?? []].flat().map((name) => shows('state', name, candidatesByState[name]));

  return [
    state && `(${states.join(' OR ') || 'false'})`,
    status && `status_envelope = ${add(toStatusEnvelope(status))}`,
    signingState && shows('signing_state', signingState, candidatesByState[signingState]),
    waiting && `wait_reason IS NOT NULL AND wait_reason = ${add(waiting)}`,
    verdict && shows('verdict', verdict, candidatesByVerdict[verdict]),
    failureReason &&
      shows('failure_reason', failureReason, `(motivo_falha = ${add(failureReason)} OR ${isHeld})`),
    hold && shows(`hold->>'reason'`, hold, candidatesByState.on_hold),
    contradicted === undefined ? undefined : `contradicted_at IS ${contradicted ? 'NOT NULL' : 'NULL'}`,
  ].filter((condition) => condition !== undefined);
};
