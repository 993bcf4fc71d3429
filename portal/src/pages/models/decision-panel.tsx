import { Button } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { useState } from 'react';
import type { CreditDecision } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { count, instantInWords, shortInstant } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { CopyText } from '../../parts/buttons.tsx';
import { blank, refuse } from '../../parts/checks.ts';
import { AreaField, SegmentField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';

const outcome = {
  approved: { tone: 'good', word: 'Aprovada' },
  refused: { tone: 'bad', word: 'Recusada' },
  pending: { tone: 'warn', word: 'Encaminhada para análise' },
} as const;

const outcomeOf = (decision: CreditDecision) => outcome[decision.outcome];

/**
 * Explains the selected credit decision. If none is selected, lists the newest decisions, with a search by
 * credit application.
 */
export const DecisionPanel = ({
  model,
  decisionId,
  choose,
}: {
  model: string;
  decisionId: string | undefined;
  choose: (decisionId: string | undefined) => void;
}) => (
  <Panel
    label="Razões de uma decisão"
    title="Razões de uma decisão"
    close={decisionId ? () => choose(undefined) : undefined}
  >
    {decisionId ? <Chosen decisionId={decisionId} /> : <Newest model={model} choose={choose} />}
  </Panel>
);

const Newest = ({ model, choose }: { model: string; choose: (decisionId: string) => void }) => {
  const [text, setText] = useState('');
  const [applicationId] = useDebouncedValue(text.trim(), 400);
  const decisions = useApiQuery('GET /v1/models/{model}/decisions', {
    path: { model },
    query: { limit: 15, applicationId },
    keep: true,
  });
  return (
    <>
      <TextField label="Número da proposta" maxLength={100} value={text} onChange={setText} />
      <QueryResult to={decisions}>
        {({ items }) =>
          items.length === 0 ? (
            <p className="soft">
              {applicationId ? 'Nenhuma decisão desta proposta.' : 'O modelo ainda não decidiu nada.'}
            </p>
          ) : (
            <ul className="asked">
              {items.map((one) => (
                <li key={one.decisionId}>
                  <button type="button" onClick={() => choose(one.decisionId)}>
                    {one.applicationId}
                  </button>
                  <small>
                    <StateWord tone={outcomeOf(one).tone}>{outcomeOf(one).word}</StateWord>,{' '}
                    {shortInstant(one.decidedAt)}
                  </small>
                </li>
              ))}
            </ul>
          )
        }
      </QueryResult>
    </>
  );
};

const Chosen = ({ decisionId }: { decisionId: string }) => (
  <QueryResult to={useApiQuery('GET /v1/decisions/{decisionId}', { path: { decisionId } })}>
    {(decision) => <Decision decision={decision} />}
  </QueryResult>
);

const Decision = ({ decision: data }: { decision: CreditDecision }) => {
  const { tone, word } = outcomeOf(data);
  return (
    <>
      <div>
        <StateWord tone={tone}>{word}</StateWord>
        <p className="soft">
          {count(data.score)} pontos; o corte é {count(data.cutOff)}. Proposta {data.applicationId},{' '}
          {instantInWords(data.decidedAt)}
          {data.amountCents === null ? '' : `, ${money(data.amountCents)}`}.
          {data.explored && ' Aprovada abaixo do corte, para aprender como paga quem fica ali.'}
        </p>
        {data.unknown.length > 0 && (
          <p className="soft">
            Valores que o modelo não conhece:{' '}
            {data.parts
              .filter((part) => data.unknown.some(({ variable }) => variable === part.variable))
              .map(({ reason }) => reason)
              .join(', ')}
            .
          </p>
        )}
        {data.outOfRange && data.outOfRange.length > 0 && (
          <p className="soft">
            Valores muito fora do que o modelo viu no treino:{' '}
            {data.parts
              .filter((part) => data.outOfRange?.some(({ variable }) => variable === part.variable))
              .map(({ reason }) => reason)
              .join(', ')}
            .
          </p>
        )}
      </div>
      <FailedRules decision={data} />
      <Parts decision={data} />
      <Section
        title="Para o cliente"
        aside={
          <CopyText text={data.explanation} done="Copiada" variant="subtle" size="xs">
            Copiar
          </CopyText>
        }
      >
        <p className="soft">{data.explanation}</p>
      </Section>
      <Review key={`${data.decisionId} ${data.review?.outcome}`} decision={data} />
    </>
  );
};

const valueWords = (value: CreditDecision['parts'][number]['value']): string => {
  if (typeof value === 'boolean') return value ? 'sim' : 'não';
  return typeof value === 'number' ? value.toLocaleString('pt-BR') : (value ?? 'sem valor');
};

const FailedRules = ({ decision: { knockOuts = [], withheld } }: { decision: CreditDecision }) =>
  knockOuts.length > 0 && (
    <Section title="Regras eliminatórias">
      <ul className="dotted">
        {knockOuts.map(({ rule, field, value, isMissing, action, reason, source }) => (
          <li key={rule}>
            {isMissing
              ? `Falta o dado para conferir: ${reason}`
              : `${action === 'refuse' ? 'Recusa' : 'Encaminha'}: ${reason}`}{' '}
            <span className="soft">
              ({source}: {withheld?.includes(field) ? 'oculto' : valueWords(value)})
            </span>
          </li>
        ))}
      </ul>
    </Section>
  );

const Parts = ({ decision: { parts, withheld } }: { decision: CreditDecision }) => {
  const maxPoints = Math.max(1, ...parts.map(({ points }) => Math.abs(points)));
  return (
    <Section title="O que pesou, em pontos">
      <ul className="weights">
        {parts.map(({ variable, reason, points, value }) => (
          <li key={variable}>
            <span>
              {reason}:{' '}
              <span className="soft">{withheld?.includes(variable) ? 'oculto' : valueWords(value)}</span>
            </span>
            <span className="number soft">
              {points > 0 ? `+${points}` : String(points).replace('-', '−')}
            </span>
            <meter
              className={points < 0 ? 'against' : 'for'}
              value={Math.abs(points)}
              max={maxPoints}
              aria-hidden
            />
          </li>
        ))}
      </ul>
    </Section>
  );
};

const outcomes = [
  { value: 'upheld', name: 'Manter' },
  { value: 'changed', name: 'Mudar' },
] as const;

/**
 * A credit application referred to human review is stored as refused. The review outcome `upheld` therefore
 * refuses it, and `changed` approves it.
 */
const referralOutcomes = [
  { value: 'upheld', name: 'Recusar' },
  { value: 'changed', name: 'Aprovar' },
] as const;

/**
 * Human review of a credit decision. Staff with `models:decide` request it, and staff with `models:write`
 * answer it.
 */
const Review = ({ decision: { decisionId, review, referred } }: { decision: CreditDecision }) => {
  const { call, may } = useDesk();
  const [text, setText] = useState('');
  const [result, setResult] = useState<string>('upheld');
  const pointer = review ? '/answer' : '/request';
  const send = useChange(async () => {
    refuse(blank(pointer, text));

    const path = { decisionId };
    if (review)
      await call('POST /v1/decisions/{decisionId}/review/answer', {
        path,
        body: { outcome: result === 'changed' ? 'changed' : 'upheld', answer: text },
      });
    else await call('POST /v1/decisions/{decisionId}/review', { path, body: { request: text } });
  });
  if (review?.outcome)
    return (
      <Section
        title={
          referred
            ? 'Analisada por uma pessoa'
            : review.outcome === 'upheld'
              ? 'Revista e mantida'
              : 'Revista e mudada'
        }
      >
        <p className="soft">{review.answer}</p>
      </Section>
    );
  const mayAct = may(review ? 'models:write' : 'models:decide');
  if (!review && !mayAct) return null;
  return (
    <Section title="Revisão por uma pessoa">
      <div className="stack">
        {review && (
          <p className="soft">
            Pedida {instantInWords(review.requestedAt)}: {review.request} Responder até{' '}
            {instantInWords(review.answerBy)}.
          </p>
        )}
        {mayAct && (
          <Form send={send.run} problem={send.problem} className="stack">
            {review && (
              <SegmentField
                label="A decisão"
                value={result}
                onChange={setResult}
                options={referred ? referralOutcomes : outcomes}
              />
            )}
            <AreaField
              label={review ? 'Resposta ao cliente' : 'O que deve ser visto de novo'}
              pointer={pointer}
              maxLength={2_000}
              value={text}
              onChange={setText}
            />
            <Button type="submit" variant="default" loading={send.busy}>
              {review ? 'Responder' : 'Pedir revisão'}
            </Button>
          </Form>
        )}
      </div>
    </Section>
  );
};
