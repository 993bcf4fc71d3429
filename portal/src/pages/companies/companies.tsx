import { EmptyState, TextInput } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import IconBuilding from '@tabler/icons-react/icons/IconBuilding';
import IconSearch from '@tabler/icons-react/icons/IconSearch';
import { Link, Navigate } from '@tanstack/react-router';
import type { ResponseOf } from '../../api/client.ts';
import { date, document, shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useFound } from '../../parts/found.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { CompanyLink, PersonLink, useIsClient } from './links.tsx';
import { UnstoredCompanies } from './unstored.tsx';

type Found = ResponseOf<'POST /v1/mandates/search'>;

/** Searches companies and people. */
export const CompaniesPage = () => {
  const { may } = useDesk();
  const isClient = useIsClient();
  const [text, setText] = useInAddress('busca');
  const [q] = useDebouncedValue(text.trim(), 250);
  const found = useApiQuery('POST /v1/mandates/search', { body: { q }, keep: true });
  const desk = useFound(text, 20);
  const unstored = desk.isOld ? [] : desk.companies.filter(({ isStored }) => !isStored);
  const [only, another] = found.data?.companies ?? [];
  if (isClient && only && !another)
    return <Navigate to="/empresas/$cnpj" params={{ cnpj: only.cnpj }} replace />;
  return (
    <Page
      title="Empresas"
      actions={
        !isClient && (
          <>
            <ButtonLink to="/empresas/pendencias" variant="default">
              Pendências
            </ButtonLink>
            {may('mandates:write') && (
              <>
                <ButtonLink to="/empresas/planilha" variant="default">
                  Importar planilha
                </ButtonLink>
                <ButtonLink to="/empresas/nova">Nova empresa</ButtonLink>
              </>
            )}
          </>
        )
      }
    >
      {!isClient && (
        <TextInput
          type="search"
          aria-label="Buscar empresa ou pessoa"
          placeholder="Empresa, CNPJ, nome ou CPF"
          leftSection={<IconSearch size={16} aria-hidden />}
          maxLength={200}
          value={text}
          onChange={({ currentTarget }) => setText(currentTarget.value)}
        />
      )}
      {!isClient && q === '' && <Waiting />}
      <QueryResult to={found} waiting="Carregando empresas">
        {(data) => (
          <Results found={data} q={q} isClient={isClient} mayHaveOthers={desk.isOld || unstored.length > 0} />
        )}
      </QueryResult>
      {unstored.length > 0 && <UnstoredCompanies companies={unstored} />}
    </Page>
  );
};

/** Lists the proposed mandate changes and the submitted documents that await action. */
export const Waiting = () => {
  const { data } = useApiQuery('GET /v1/mandates/changes');
  if (!data) return null;
  return (
    <>
      {data.items.length > 0 && (
        <Section title="Alterações à espera de aprovação">
          <ul className="lines mandate-lines">
            {data.items.map(({ id, subjects, reason, author, proposedAt }) => (
              <li key={id}>
                <Link to="/empresas/alteracoes/$changeId" params={{ changeId: id }}>
                  {subjects[0]}
                  {subjects.length > 1 && ` e mais ${subjects.length - 1}`}
                </Link>
                <small>
                  {reason} · {author.name ?? author.id} · {shortInstant(proposedAt)}
                </small>
              </li>
            ))}
          </ul>
        </Section>
      )}
      {data.received.length > 0 && (
        <Section title="Documentos enviados pelas empresas">
          <ul className="lines mandate-lines">
            {data.received.map(({ cnpj, company, name, sha256, uploadedAt }) => (
              <li key={`${cnpj} ${sha256}`}>
                {company === null ? document(cnpj) : <CompanyLink cnpj={cnpj} name={company} />}
                <small>
                  <a href={`/v1/mandates/companies/${cnpj}/documents/${sha256}`} download>
                    {name}
                  </a>{' '}
                  · {shortInstant(uploadedAt)}
                </small>
              </li>
            ))}
          </ul>
        </Section>
      )}
    </>
  );
};

const Standing = ({ standing, vacantRoles, quorumUntil }: Found['companies'][number]) => {
  if (standing === 'closed') return <StateWord tone="off">Encerrada</StateWord>;
  if (standing === 'unrepresented') return <StateWord tone="bad">Sem mandato vigente</StateWord>;
  if (vacantRoles.length > 0) return <StateWord tone="warn">Sem {vacantRoles.join(' nem ')}</StateWord>;
  if (quorumUntil) return <StateWord tone="warn">Quórum completo só até {date(quorumUntil)}</StateWord>;
  return <StateWord tone="good">Ativa</StateWord>;
};

const Roles = ({ roles, formerRoles }: Found['people'][number]) =>
  roles.map((role) => (formerRoles.includes(role) ? `${role} (encerrado)` : role)).join(', ');

const Results = ({
  found: { companies, people, pending },
  q,
  isClient,
  mayHaveOthers,
}: {
  found: Found;
  q: string;
  isClient: boolean;
  /** Whether the search may still show companies that have no stored mandate. */
  mayHaveOthers: boolean;
}) => {
  if (companies.length + people.length + pending.length === 0 && !mayHaveOthers) {
    const advice = isClient
      ? 'Peça o cadastro ao seu gerente.'
      : 'Cadastre a primeira, ou importe uma planilha de representantes. As de um sistema parceiro aparecem na busca, se tiverem ordens.';
    return (
      <EmptyState
        icon={<IconBuilding size={24} stroke={1.5} />}
        title={q === '' ? 'Nenhuma empresa cadastrada' : 'Nada encontrado'}
        description={
          q === ''
            ? advice
            : 'Busque pelo começo das palavras do nome, pelo CNPJ, ou pelo CPF ou e-mail inteiro.'
        }
      />
    );
  }
  return (
    <>
      {companies.length > 0 && (
        <Section title={q === '' && !isClient ? 'Alteradas por último' : 'Empresas encontradas'}>
          <Table
            items={companies}
            keyOf={({ cnpj }) => cnpj}
            className="mandate stacked"
            columns={[
              { name: 'Empresa', of: (company) => <CompanyLink {...company} /> },
              { name: 'CNPJ', className: 'soft', of: ({ cnpj }) => document(cnpj) },
              { name: 'Situação', of: Standing },
              {
                name: 'Alterada',
                className: 'soft wide-only',
                of: ({ changedAt }) => shortInstant(changedAt),
              },
            ]}
          />
        </Section>
      )}
      {pending.length > 0 && (
        <Section title="À espera de aprovação">
          <ul className="lines mandate-lines">
            {pending.map(({ changeId, cnpj, name, isNew }) => (
              <li key={`${changeId} ${cnpj}`}>
                <Link to="/empresas/alteracoes/$changeId" params={{ changeId }}>
                  {name}
                </Link>
                <small>
                  {document(cnpj)} · {isNew ? 'primeiro cadastro' : 'alteração'}
                </small>
              </li>
            ))}
          </ul>
        </Section>
      )}
      {people.length > 0 && (
        <Section title="Pessoas">
          <Table
            items={people}
            keyOf={(person) => `${person.document} ${person.company?.cnpj}`}
            className="mandate stacked"
            columns={[
              {
                name: 'Nome',
                of: ({ name, document: cpf }) =>
                  cpf.length === 11 ? <PersonLink cpf={cpf} name={name} /> : name,
              },
              { name: 'Documento', className: 'soft', of: (person) => document(person.document) },
              {
                name: 'Empresa',
                of: ({ company }) => (company ? <CompanyLink {...company} /> : 'Cadastro de pessoa física'),
              },
              { name: 'Cargo', className: 'soft', of: Roles },
            ]}
          />
        </Section>
      )}
      {q !== '' && Math.max(companies.length, people.length) === 20 && (
        <p className="faint">Há mais resultados. Escreva mais do nome.</p>
      )}
    </>
  );
};
