import { ActionIcon, Button } from '@mantine/core';
import IconDots from '@tabler/icons-react/icons/IconDots';
import { useState } from 'react';
import { AddButton } from '../../parts/buttons.tsx';
import { RuleSentences } from '../../parts/rule-sentences.tsx';
import { Section } from '../../parts/section.tsx';
import { groupLabel, type LabCase } from './case.ts';
import {
  rulesOf,
  type ShownRule,
  sentencesOf,
  withEnd,
  withNewRule,
  withoutRule,
  withSentences,
} from './case-rules.ts';
import { LimitField } from './limit-field.tsx';

/** Lists the rules by amount, as editable sentences. */
export const Rules = ({ state, change }: { state: LabCase; change: (state: LabCase) => void }) => (
  <Section title="Regras" aside={<AddButton onClick={() => change(withNewRule(state))}>Regra</AddButton>}>
    <div className="lab-rules">
      {rulesOf(state).map((shown) => (
        <RuleCard key={shown.rule.id} shown={shown} state={state} change={change} />
      ))}
    </div>
  </Section>
);

const RuleCard = ({
  shown: { rule, band, toCents, note },
  state,
  change,
}: {
  shown: ShownRule;
  state: LabCase;
  change: (state: LabCase) => void;
}) => {
  const [isOpen, setOpen] = useState(false);
  const isForbidding = rule.effect === 'forbid';
  return (
    <fieldset className="box" aria-label={`Regra: ${band}`}>
      <div className="lab-head">
        <span>
          <strong>{band}</strong> {note && <small>{note}</small>}
        </span>
        <ActionIcon aria-label="Mudar a regra" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
          <IconDots size={16} />
        </ActionIcon>
      </div>
      {isForbidding && <p>Proíbe o ato, seja quem for que assine.</p>}
      {rule.coverage === 'unknown' && <p>O sistema não soube ler esta regra.</p>}
      {!isForbidding && rule.coverage === 'complete' && (
        <RuleSentences
          groups={state.input.groups.map(({ id }) => id)}
          nameOf={(id) => groupLabel(state, id)}
          alternatives={sentencesOf(rule, state)}
          isOpen={isOpen}
          onChange={(sentences) => change(withSentences(state, rule, sentences))}
        />
      )}
      {isOpen && (
        <>
          <LimitField
            label="Vale até"
            cents={toCents}
            onChange={(cents) => change(withEnd(state, rule, cents))}
          />
          <Button variant="subtle" size="xs" onClick={() => change(withoutRule(state, rule))}>
            Retirar a regra
          </Button>
        </>
      )}
    </fieldset>
  );
};
