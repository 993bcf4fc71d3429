import { Button, TextInput } from '@mantine/core';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import type { ResponseOf } from '../../api/client.ts';
import { instantInWords, shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Form } from '../../parts/form.tsx';
import { useInAddress } from '../../parts/in-address.ts';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { actionWords } from './action-words.ts';

const route = getRouteApi('/administracao');

type Entry = ResponseOf<'GET /v1/audit'>['items'][number];

/** Shows the audit trail, newest first, and the time up to which it is sealed against tampering. */
export const AuditTrail = ({ wanted }: { wanted: string }) => {
  const navigate = route.useNavigate();
  const [text, setText] = useState(wanted);
  const [cursor, setCursor] = useInAddress('pagina');
  useEffect(() => setText(wanted), [wanted]);
  const trail = useApiQuery('GET /v1/audit', {
    query: { limit: 50, q: wanted, cursor },
    keep: true,
  });
  const { data } = trail;
  const search = (): void => {
    void navigate({
      search: (before) => ({ ...before, busca: text.trim(), pagina: undefined }),
      replace: true,
    });
  };
  const next = data?.next;
  return (
    <>
      <Form send={search} className="actions audit-search">
        <TextInput
          aria-label="Pessoa, empresa, CNPJ ou contrato"
          placeholder="Pessoa, empresa, CNPJ ou contrato"
          value={text}
          onChange={({ currentTarget }) => setText(currentTarget.value)}
        />
        <Button type="submit" variant="default">
          Procurar
        </Button>
        {data?.sealedAt && <StateWord tone="good">Selada até {instantInWords(data.sealedAt)}</StateWord>}
        {data?.notRecorded && (
          <StateWord tone="warn">Consultas de rotina a ordens não são registradas</StateWord>
        )}
        {data?.partial && (
          <StateWord tone="warn">
            Lista parcial: atos sem área, como os de mandatos, exigem acesso a todas as áreas
          </StateWord>
        )}
      </Form>
      <QueryResult to={trail} waiting="Carregando a trilha">
        {({ items }) => (
          <Table
            items={items}
            keyOf={({ at, requestId, action, resource }) => `${at} ${requestId} ${action} ${resource}`}
            empty={
              wanted
                ? `A busca por “${wanted}” não achou registros nas últimas 24 horas. Ela procura quem agiu, o CPF ou o nome completo de um titular, o nome ou o CNPJ da empresa e o número inteiro do contrato.`
                : 'Nada nas últimas 24 horas.'
            }
            className="trail stacked"
            columns={columns}
          />
        )}
      </QueryResult>
      <div className="actions">
        {cursor && (
          <Button variant="subtle" size="xs" onClick={() => setCursor('')}>
            Mais novos
          </Button>
        )}
        {next && (
          <Button variant="subtle" size="xs" onClick={() => setCursor(next)}>
            Mais antigos
          </Button>
        )}
      </div>
    </>
  );
};

const columns: readonly Column<Entry>[] = [
  { name: 'Quando', className: 'when faint', of: ({ at }) => shortInstant(at) },
  { name: 'Quem', of: ({ name, by }) => <strong>{name ?? (by === 'lastro' ? 'Lastro' : by)}</strong> },
  { name: 'O que fez', of: ({ action }) => actionWords(action) },
  {
    name: 'Em quê',
    className: 'soft',
    of: (entry) => <Subject {...entry} />,
  },
];

/** The resources that stand for a whole collection. */
const wholeResources: Record<string, string> = {
  audit: 'Trilha de auditoria',
  database: 'Banco de dados',
  export: 'Exportação',
  people: 'Pessoas',
  worklist: 'Pendências',
};

const Subject = ({ by, order, company, resource }: Entry) => {
  if (order)
    return (
      <Link to="/ordens/$orderKey" params={{ orderKey: resource }}>
        {[order.company, order.contractId].filter(Boolean).join(', ') || resource}
      </Link>
    );
  if (company) return <span title={resource}>{company.name}</span>;
  return resource !== by && (wholeResources[resource] ?? resource);
};
