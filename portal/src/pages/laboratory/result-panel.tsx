import { UnstyledButton } from '@mantine/core';
import type { Presentation } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import { quorumHeadline } from '../../../../src/shared/wording/quorum-headline.ts';
import { Panel } from '../../parts/page.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord, Verdict } from '../../parts/state.tsx';
import { together } from '../../words/decision.ts';
import { type Decision, type LabCase, nameIn, repaired, stepWords } from './case.ts';

/** Maximum number of signer combinations listed. The heading gives the total. */
const maxNamed = 8;

const verdicts = {
  quorum: { tone: 'good', word: 'Com quórum' },
  no_quorum: { tone: 'bad', word: 'Sem quórum' },
  undetermined: { tone: 'warn', word: 'Em dúvida' },
} as const;

/**
 * Shows whether there is a quorum, who forms it, and the suggested steps that would produce one. Clicking a
 * step applies it.
 */
export const ResultPanel = ({
  asked: state,
  decision,
  presentation,
  lowerCents,
  uncoveredCents,
  isOld,
  change,
}: {
  /** The laboratory state (people, rules and amount) that the decision was computed for. */
  asked: LabCase;
  decision: Decision | undefined;
  presentation: Presentation | undefined;
  /** The highest amount that has a quorum and is below the selected amount. */
  lowerCents: number | undefined;
  /** The amount above which no rule applies. */
  uncoveredCents: number | undefined;
  isOld: boolean;
  change: (state: LabCase) => void;
}) => {
  if (!decision || !presentation) return <Panel label="Resposta">{null}</Panel>;
  const name = (id: string): string => nameIn(state, id);
  const { verdict, headline, details, powersEnd, combinations, combinationsTotal } = presentation;
  // If the act is forbidden, no change to people can produce a quorum.
  const nearest = decision.reasons.includes('forbidden') ? [] : decision.nearest;
  const steps = nearest.length + (lowerCents === undefined ? 0 : 1);
  return (
    <Panel label="Resposta">
      <div role="status" className={isOld ? 'old' : undefined}>
        <Verdict
          {...verdicts[verdict]}
          title={verdict === 'quorum' ? quorumHeadline(presentation, 'pt-BR') : headline}
          detail={[...details, powersEnd?.text ?? ''].join(' ').trim()}
        />
      </div>
      {combinations.length > 0 && (
        <Section
          title={combinationsTotal === 1 ? 'Uma combinação' : `${combinationsTotal} combinações bastam`}
        >
          <ul className="steps">
            {combinations.slice(0, maxNamed).map(({ people, text }) => (
              <li key={people.join()}>{text}</li>
            ))}
          </ul>
        </Section>
      )}
      {decision.verdict !== 'quorum' && steps > 0 && (
        <Section title={steps === 1 ? 'Um passo basta' : 'Basta um destes passos'}>
          <ul className="steps">
            {nearest.map(({ repairs, coalition }) => (
              <li key={JSON.stringify(repairs)}>
                <UnstyledButton className="link" onClick={() => change(repaired(state, repairs))}>
                  {stepWords(state, repairs)}
                </UnstyledButton>
                <small>{together(coalition.map(name))}</small>
              </li>
            ))}
            {lowerCents !== undefined && (
              <li>
                <UnstyledButton
                  className="link"
                  onClick={() => change({ ...state, amountCents: lowerCents })}
                >
                  Baixar para {money(lowerCents)}
                </UnstyledButton>
              </li>
            )}
          </ul>
        </Section>
      )}
      {uncoveredCents !== undefined && (
        <Section title="Conferência das regras">
          <StateWord tone="warn">Acima de {money(uncoveredCents)} nenhuma regra vale</StateWord>
        </Section>
      )}
    </Panel>
  );
};
