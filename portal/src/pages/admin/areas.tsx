import { UnstyledButton } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import { count, counted, money } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { together } from '../../words/decision.ts';
import { percent, periodOf } from '../insights/period.ts';

/** Lists the business areas that use Lastro, whether they are stored here or come from a partner system. */
export const Areas = ({ chosen, look }: { chosen: string | undefined; look: (areaId: string) => void }) => {
  const { data } = useApiQuery('GET /v1/insights/orders', { query: periodOf('30') });
  const used = (areaId: string) => data?.byArea.find(({ key }) => key === areaId);
  return (
    <QueryResult to={useApiQuery('GET /v1/areas')} waiting="Carregando áreas">
      {({ items }) => (
        <Table
          items={items}
          keyOf={({ areaId }) => areaId}
          empty="Nenhuma área ainda. Crie uma em Cadastros; a de um sistema parceiro aparece com a sua primeira ordem ou simulação."
          isChosen={({ areaId }) => areaId === chosen}
          columns={[
            {
              name: 'Área',
              of: ({ areaId, name }) => (
                <UnstyledButton onClick={() => look(areaId)}>{name ?? areaId}</UnstyledButton>
              ),
            },
            { name: 'Código', className: 'soft', of: ({ areaId }) => areaId },
            {
              name: 'Ordens em 30 dias',
              className: 'number',
              of: ({ areaId }) => (data ? count(used(areaId)?.orders ?? 0) : '–'),
            },
            {
              name: 'Com quórum',
              className: 'number wide-only',
              of: ({ areaId }) => percent(used(areaId)?.quorumShare ?? null),
            },
          ]}
        />
      )}
    </QueryResult>
  );
};

const names = (items: readonly { name: string }[]): string => together(items.map(({ name }) => name));

export const AreaPanel = ({ areaId, close }: { areaId: string; close: () => void }) => {
  const standards = useApiQuery('GET /v1/areas/{areaId}/standards', { path: { areaId } });
  const stored = useApiQuery('GET /v1/mandates/areas', { when: useDesk().may('mandates:write') });
  const isStored = stored.data?.items.some(({ record }) => record.id === areaId);
  return (
    <Panel label="Área" title={standards.data?.name ?? areaId} close={close}>
      <QueryResult to={standards}>
        {(data) => (
          <>
            <StateWord tone={data.active ? 'good' : 'off'}>{data.active ? 'Ativa' : 'Encerrada'}</StateWord>
            <Facts
              rows={[
                ['Plataformas', names(data.platforms)],
                ['Meios de assinatura', names(data.signatureMethods)],
                ['Valor mínimo', data.amount.minCents === null ? null : money(data.amount.minCents)],
                ['Valor máximo', data.amount.maxCents === null ? null : money(data.amount.maxCents)],
                ['Garantidores', `de ${data.guarantors.min} a ${data.guarantors.max}`],
                ['Endereço de retorno', data.callbackAllowed ? 'aceita' : 'não aceita'],
              ]}
            />
            <Section title="Atos">
              <ul>
                {data.powers.map(({ key, name, consultsPowers }) => (
                  <li key={key}>
                    {name}
                    {!consultsPowers && <small> quem assina vem com a ordem</small>}
                  </li>
                ))}
              </ul>
            </Section>
            <p className="faint">
              {counted(data.maxRepresentatives, 'representante', 'representantes')} por ordem, no máximo.
            </p>
            {isStored ? (
              <Link to="/cadastros/$tipo" params={{ tipo: 'areas' }} search={{ item: areaId }}>
                Propor alteração
              </Link>
            ) : (
              stored.data && <p className="faint">Estes parâmetros vêm do parametrizador.</p>
            )}
          </>
        )}
      </QueryResult>
    </Panel>
  );
};
