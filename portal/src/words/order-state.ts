import type { OrderParty, OrderPresentation, OrderSummary } from '../../../src/client/openapi.ts';
import { quantity } from '../../../src/shared/wording/formats.ts';
import { detailsWithoutSigners } from '../../../src/shared/wording/party-headlines.ts';
import { partner, upperFirst } from './words.ts';

/**
 * A status colour. `good` (green): has a quorum. `bad` (red): has none. `warn` (amber): waiting for someone.
 * `off` (grey): ended. `run`: in progress.
 */
export type Tone = 'good' | 'bad' | 'warn' | 'off' | 'run';

export type State = { readonly tone: Tone; readonly word: string; readonly detail?: string };

type Failure = NonNullable<OrderSummary['failureReason']>;

/** Short labels of the reasons for no quorum, for use in lists. */
const briefly: Partial<Record<Failure, string>> = {
  no_representatives: 'sem representantes',
  all_reserved: 'todos com ressalva',
  no_channel_access: 'sem acesso à conta',
  no_grouping: 'nenhuma combinação',
  forbidden: 'ato proibido',
  no_rule: 'nenhuma regra',
  signers_not_enough: 'assinantes não bastam',
  person_unknown: 'pessoa não cadastrada',
  person_deceased: 'pessoa falecida',
  person_incapable: 'pessoa não assina por si',
  area_closed: 'área encerrada',
  outside_area_limits: 'fora dos limites da área',
};

/** Returns a reason for no quorum as a capitalised label. */
export const failureWords = (reason: string): string => upperFirst(briefly[reason as Failure] ?? reason);

export const failureOptions = Object.keys(briefly).map((value) => ({ value, name: failureWords(value) }));

/** An order's `state` in words, for where nothing else is known of the order. */
export const stateWords: Record<OrderSummary['state'], State> = {
  deciding: { tone: 'run', word: 'Em análise' },
  needs_review: { tone: 'warn', word: 'Em revisão' },
  outdated: { tone: 'warn', word: 'Decisão vencida', detail: 'decidir de novo' },
  on_hold: { tone: 'warn', word: 'Suspensa' },
  refused: { tone: 'bad', word: 'Sem quórum' },
  cancelled: { tone: 'off', word: 'Cancelada' },
  timed_out: { tone: 'off', word: 'Prazo encerrado', detail: 'sem decisão' },
  awaiting_signatures: { tone: 'run', word: 'Aguarda assinaturas' },
  not_tracked: { tone: 'good', word: 'Com quórum' },
  signed: { tone: 'good', word: 'Assinada' },
  withdrawn: { tone: 'off', word: 'Retirada' },
  expired: { tone: 'off', word: 'Expirada' },
};

const holdWords: Record<NonNullable<OrderSummary['hold']>, State> = {
  changed: { tone: 'warn', word: 'Em nova análise', detail: 'os poderes mudaram' },
  no_quorum: { tone: 'bad', word: 'Suspensa', detail: 'sem quórum' },
  needs_review: { tone: 'warn', word: 'Suspensa', detail: 'em revisão' },
  source_unavailable: { tone: 'warn', word: 'Suspensa', detail: 'aguarda parceiro' },
};

/** Returns an order's state for display in a list: a colour, a label and a short detail. */
export const orderState = ({
  status,
  failureReason,
  waiting,
  combinations,
  signingState,
  outdated,
  hold,
  contradicted,
}: Pick<OrderSummary, 'status' | 'failureReason' | 'waiting' | 'combinations'> &
  Partial<Pick<OrderSummary, 'signingState' | 'outdated' | 'hold' | 'contradicted'>>): State => {
  if (hold) return holdWords[hold];
  if (contradicted) return { tone: 'warn', word: 'Assinada', detail: 'com divergência' };
  if (outdated) return stateWords.outdated;
  if (signingState) return stateWords[signingState];
  if (failureReason === 'cancelada') return stateWords.cancelled;
  if (failureReason === 'abandoned') return { tone: 'off', word: 'Abandonada' };
  if (failureReason === 'undetermined') return stateWords.timed_out;
  if (waiting?.reason === 'needs_review') return stateWords.needs_review;
  if (waiting)
    return {
      tone: 'warn',
      word: 'Aguarda parceiro',
      detail: partner[waiting.partner ?? ''] ?? 'um sistema',
    };
  if (status === 'completed')
    return {
      tone: 'good',
      word: 'Com quórum',
      detail: combinations ? quantity(combinations, 'combinação', 'combinações') : undefined,
    };
  if (status === 'failed')
    return { ...stateWords.refused, detail: failureReason ? briefly[failureReason] : undefined };
  return stateWords.deciding;
};

/** Says how far an order that may be signed has got: `1 de 3, falta Ana e Rui`. */
export const progressWords = ({ progress }: Pick<OrderSummary, 'progress'>): string | undefined =>
  progress?.missingText
    ? `${progress.signed.length}\u00a0de\u00a0${progress.needed}, falta ${progress.missingText}`
    : undefined;

type Presented = { presentation: OrderPresentation; parties: readonly OrderParty[] };

/** Returns the rule and restriction texts that explain a refusal, from the first party that has no quorum. */
export const refusingRule = ({ presentation, parties }: Presented): string[] => {
  const refused = presentation.tone === 'bad' && parties.find(({ verdict }) => verdict === 'no_quorum');
  if (!refused) return [];

  const { rule, restrictions = [] } = refused.presentation;
  return [...(rule ? [rule] : []), ...restrictions.map(({ text }) => text)];
};

/** Returns the server's headline and explanation for the result of an order, or of a simulated order. */
export const headlineWords = (answer: Presented): { title: string; detail: string; rule: string[] } => ({
  title: answer.presentation.headline,
  detail: detailsWithoutSigners(answer).join(' '),
  rule: refusingRule(answer),
});

/** Returns the props of the `Verdict` component for an order or a simulation. */
export const verdictOf = (answer: Presented) => ({
  tone: answer.presentation.tone,
  word: answer.presentation.label,
  ...headlineWords(answer),
});
