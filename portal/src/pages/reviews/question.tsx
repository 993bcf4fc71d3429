import { Button, Radio } from '@mantine/core';
import type { ReviewQuestion } from '../../../../src/client/openapi.ts';
import { day, document } from '../../format.ts';
import { TextField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { RuleSentences } from '../../parts/rule-sentences.tsx';
import { type Answer, answerFrom, isAboutSignature, needsAlternatives } from './review-form.ts';

type Wording = { title: string; choices: readonly (readonly [Answer['outcome'], string])[] };

export const wordingOf = (question: ReviewQuestion): Wording => {
  switch (question.kind) {
    case 'reservation':
      return {
        title: `A ressalva impede ${question.person.name} de assinar?`,
        choices: [
          ['does_not_apply', 'Não: foi autorizada, ou não vale para este ato'],
          ['applies', 'Sim, impede'],
        ],
      };
    case 'rule':
      return {
        title: `${question.effect === 'forbid' ? 'A proibição' : 'A regra'} vale para este ato?`,
        choices: [
          ['applies', 'Sim, vale'],
          ['does_not_apply', 'Não vale para este ato'],
        ],
      };
    case 'fact':
      if (question.declared)
        return {
          title: `Os dados de ${question.declared.name ?? document(question.declared.document)} conferem com os documentos?`,
          choices: [
            ['holds', 'Sim, conferem'],
            ['does_not_hold', 'Não conferem'],
          ],
        };
      if (isAboutSignature(question))
        return {
          title: `${question.text}?`,
          choices: [
            ['holds', 'Sim, um documento comprova'],
            ['does_not_hold', 'Não, ou nada comprova'],
          ],
        };
      return {
        title: `Há ${question.text} para este ato?`,
        choices: [
          ['holds', 'Sim, um documento comprova'],
          ['does_not_hold', 'Não há'],
        ],
      };
    case 'term':
      return {
        title: `O mandato de ${question.person.name} foi renovado?`,
        choices: [
          ['renewed', 'Sim, foi renovado'],
          ['ended', 'Não, está vencido'],
        ],
      };
    case 'relative':
      return question.doubt === 'unlisted'
        ? {
            title: 'Quem é o cônjuge ou assistente que precisa assinar?',
            choices: [
              ['named', 'Informar nome e e-mail'],
              ['applies', 'Essa pessoa não pode assinar'],
            ],
          }
        : {
            title: `A fiança de ${question.person.name} precisa de outorga conjugal?`,
            choices: [
              ['named', 'Sim: informar o cônjuge'],
              ['does_not_apply', 'Não: não há cônjuge, ou há separação convencional de bens'],
            ],
          };
  }
};

type Props = {
  act: string | undefined;
  question: ReviewQuestion;
  answer: Answer | undefined;
  /** JSON pointer of the answer in the request. */
  pointer: string;
  onChange: (answer: Answer) => void;
  /** Called to reuse an earlier review's answer and evidence. */
  onReuse: (answer: Answer, earlier: NonNullable<ReviewQuestion['earlier']>) => void;
};

/** One review question, worded according to its kind. */
export const Question = ({ question, act, answer, pointer, onChange, onReuse }: Props) => {
  const { title, choices } = wordingOf(question);
  const groups = question.kind === 'rule' ? question.groups : [];
  const alternatives = answer?.alternatives ?? [
    { id: 1, requires: [{ id: 1, group: groups[0]?.id ?? '', min: '1' }] },
  ];
  const { earlier } = question;
  const offered = earlier && answerFrom(earlier.settlement);
  const text = (field: 'cpf' | 'name' | 'email') => ({
    pointer: `${pointer}/${field}`,
    value: answer?.[field] ?? '',
    onChange: (value: string) => onChange({ ...answer, outcome: 'named', [field]: value }),
  });
  return (
    <div className="question">
      {earlier && (
        <Notice tone="off" title={`${earlier.reviewer} respondeu a isto em ${day(earlier.reviewedAt)}`}>
          <p>
            {offered && `${choices.find(([value]) => value === offered.outcome)?.[1] ?? ''}. `}“
            {earlier.reason}” Comprovação: {earlier.document?.name ?? earlier.evidence}
          </p>
          {offered && (
            <Button variant="default" size="xs" onClick={() => onReuse(offered, earlier)}>
              Usar esta resposta
            </Button>
          )}
        </Notice>
      )}
      <Radio.Group
        label={act ? `${act}: ${title}` : title}
        value={answer?.outcome ?? ''}
        onChange={(outcome) => onChange({ ...answer, alternatives, outcome: outcome as Answer['outcome'] })}
      >
        {choices.map(([value, name]) => (
          <Radio.Card key={value} value={value} className="choice" aria-label={name}>
            <Radio.Indicator size="xs" />
            <span>{name}</span>
          </Radio.Card>
        ))}
      </Radio.Group>
      {question.kind === 'relative' && answer?.outcome === 'named' && (
        <>
          {question.doubt !== 'unlisted' && <TextField label="CPF do cônjuge" required {...text('cpf')} />}
          <TextField label="Nome" required {...text('name')} />
          <TextField
            label="E-mail"
            type="email"
            required
            hint="O pedido de assinatura vai para este endereço"
            {...text('email')}
          />
        </>
      )}
      {answer && needsAlternatives(question, answer) && (
        <fieldset className="box rule" aria-label="Segundo esta regra, quem assina">
          <p className="soft">Segundo ela, quem assina?</p>
          <RuleSentences
            groups={groups.map(({ id }) => id)}
            nameOf={(group) => groups.find(({ id, name }) => id === group && name !== id)?.name}
            alternatives={alternatives}
            onChange={(changed) => onChange({ ...answer, alternatives: changed })}
          />
        </fieldset>
      )}
    </div>
  );
};
