import { Button } from '@mantine/core';
import { useState } from 'react';
import type { CreditModel } from '../../../../src/client/openapi.ts';
import { count, instantInWords } from '../../format.ts';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { percent } from '../insights/period.ts';
import { ChangeCutOff } from './change-cut-off.tsx';
import { Effect } from './effect.tsx';

const changeWords = ({ change, value, cutOff, maxProbability }: CreditModel['pending'][number]): string => {
  const unit =
    maxProbability === null ? '' : ` (probabilidade de inadimplência de até ${percent(maxProbability)})`;
  if (change === 'cut_off') return `Mudar o corte para ${count(value)} pontos${unit}`;
  return `Promover a versão ${value}${cutOff === null ? '' : `, com corte de ${count(cutOff)} pontos${unit}`}`;
};

const Unfair = ({ words }: { words: readonly string[] }) =>
  words.length > 0 && (
    <Notice tone="warn" title="Este corte não atende ao critério de equidade">
      {words.join(' ')}
    </Notice>
  );

/** Lists the changes to a credit model that one person requested and a second person has yet to approve. */
export const Pending = ({ model: { pending } }: { model: CreditModel }) =>
  pending.length > 0 && (
    <Section title="Aguarda uma segunda pessoa">
      <ul className="dotted">
        {pending.map((request) => (
          <li key={request.change}>
            {changeWords(request)}. Pedido por {request.requestedBy} {instantInWords(request.requestedAt)}:{' '}
            {request.reason}
            {request.overruledWords.map((objection) => (
              <p key={objection} className="soft">
                Objeção desconsiderada: {objection}
              </p>
            ))}
            {request.effect && <Effect effect={request.effect} />}
          </li>
        ))}
      </ul>
      <p className="soft">Para aprovar, outra pessoa faz a mesma mudança abaixo.</p>
    </Section>
  );

export const CutOff = ({ model }: { model: CreditModel }) => {
  const { may } = useDesk();
  const [isOpen, setOpen] = useState(false);
  if (!model.champion) return null;
  return (
    <Section
      title="Ponto de corte"
      aside={
        may('models:write') && (
          <Button variant="subtle" size="xs" onClick={() => setOpen(true)}>
            Mudar o corte
          </Button>
        )
      }
    >
      <p className="soft">
        Propostas com {count(model.cutOff)} pontos ou mais são aprovadas, salvo as que uma regra recusa ou
        encaminha a uma pessoa.
      </p>
      <Unfair words={model.warningWords} />
      {isOpen && <ChangeCutOff model={model} version={model.champion.number} close={() => setOpen(false)} />}
    </Section>
  );
};
