import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { useState } from 'react';
import type { ReviewCeiling } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { date, document, isoDay } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { useAreaNames } from '../../parts/names.ts';
import { Facts, Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { groupName } from '../../words/decision.ts';

const outcomeWords: Readonly<Record<string, string>> = {
  applies: 'aplica-se',
  does_not_apply: 'não se aplica',
  holds: 'comprovada',
  does_not_hold: 'negada',
  renewed: 'mandato renovado',
  ended: 'mandato encerrado',
};

const ceilingWords = ({ upToCents }: ReviewCeiling): string =>
  upToCents === null ? 'sem teto' : money(upToCents);

type Answer = ReviewCeiling['answers'][number];

const quantityWords: Readonly<Record<string, string>> = { all: 'todos', majority: 'a maioria' };

const alternativeWords = (alternative: NonNullable<Answer['alternatives']>[number]): string => {
  const { requires = [], mandatory = [], notTogether = [], counting, excludesRequester } = alternative;
  const signers = requires.map(
    ({ min, group, by }) =>
      `${quantityWords[min] ?? min} de ${groupName(group)}${by === 'weight' ? ', por participação' : ''}`,
  );
  const conditions = [
    ...notTogether.map((pair) => `nunca ${pair.join(' com ')}`),
    ...(counting === 'cumulative' ? ['uma pessoa pode contar em mais de um grupo'] : []),
    ...(excludesRequester ? ['exceto quem pede'] : []),
  ];
  return (
    [...mandatory, ...signers].join(' e ') + (conditions.length > 0 ? ` (${conditions.join('; ')})` : '')
  );
};

const answerWords = ({ party, text, outcome, person, group, relative, alternatives }: Answer): string => {
  const parts = [
    person && (group ? `${person} (${groupName(group)})` : person),
    text && `“${text}”`,
    relative ? `assina ${relative.name} (${relative.email})` : outcomeWords[outcome ?? ''],
    alternatives && `com a assinatura de ${alternatives.map(alternativeWords).join(', ou ')}`,
  ];
  return `${document(party)}: ${parts.filter((part) => part).join(', ')}`;
};

/**
 * Lists the review answers that await a second person's approval, because they would be reused for later
 * orders up to a higher amount than that of the reviewed order.
 */
export const Ceilings = () => {
  const { person } = useDesk();
  const { data, refetch } = useApiQuery('GET /v1/reviews/ceilings');
  const [open, setOpen] = useState<ReviewCeiling>();
  if (!data?.items.length) return null;
  const close = (): void => {
    setOpen(undefined);
    void refetch();
  };
  return (
    <Section title="Tetos a aprovar">
      <div className="ceilings">
        {data.items.map((item) => (
          <div key={item.reviewId}>
            <strong>{document(item.answers[0]?.party ?? '')}</strong>
            <small className="soft">
              De {money(item.reviewedCents)} para {ceilingWords(item)}
            </small>
            {item.reviewer.id === person.id ? (
              <small className="faint">Aguarda outra pessoa</small>
            ) : (
              <Button variant="default" size="xs" onClick={() => setOpen(item)}>
                Aprovar teto
              </Button>
            )}
          </div>
        ))}
      </div>
      {open && <Approval ceiling={open} onClose={close} />}
    </Section>
  );
};

const Approval = ({ ceiling, onClose }: { ceiling: ReviewCeiling; onClose: () => void }) => {
  const { call } = useDesk();
  const areaName = useAreaNames();
  const { reviewId, orderKey, reviewer } = ceiling;
  const approve = useChange(async () => {
    await call('POST /v1/reviews/ceilings/{reviewId}/approve', { path: { reviewId } });
    onClose();
  });
  return (
    <Confirm
      title="Aprovar este teto?"
      action="Aprovar"
      keep="Voltar"
      busy={approve.busy}
      problem={approve.problem}
      onConfirm={() => void approve.run()}
      onClose={onClose}
    >
      <p>As próximas ordens do mesmo ato, até este valor cada uma, dispensam a revisão.</p>
      <Facts
        rows={[
          ['Teto por ordem', ceilingWords(ceiling)],
          [
            'Ordem revisada',
            <Link key="order" to="/ordens/$orderKey" params={{ orderKey }}>
              {money(ceiling.reviewedCents)}, {areaName(ceiling.areaId)}
            </Link>,
          ],
          ['Contrato', ceiling.contractId ?? 'Qualquer um'],
          ['Válida até', date(isoDay(new Date(Date.parse(ceiling.validTo) - 1)))],
          ['Respostas', ceiling.answers.map(answerWords).join('; ')],
          ['Revisada por', reviewer.name ?? reviewer.id],
          ['Comprovação', ceiling.evidence],
          ['Justificativa', ceiling.reason],
        ]}
      />
    </Confirm>
  );
};
