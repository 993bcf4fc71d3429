import { Button } from '@mantine/core';
import { Link, useLocation } from '@tanstack/react-router';
import type { PersonPowers } from '../../../../src/client/openapi.ts';
import { date, document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { upperFirst } from '../../words/words.ts';
import { useDownload } from './download.ts';
import { EntryTerm } from './entry-state.tsx';
import { CompanyLink, companiesLink } from './links.tsx';

const CompanyPowers = ({ cnpj, name, isClosed, terms, acts, isWhole }: PersonPowers['companies'][number]) => (
  <Section title={name} aside={<CompanyLink cnpj={cnpj} name={document(cnpj)} />}>
    {isClosed && <Notice tone="off" title="Cadastro encerrado: ninguém assina por esta empresa" />}
    <Table
      label={`Mandatos em ${name}`}
      items={terms}
      keyOf={(term) => JSON.stringify(term)}
      className="mandate stacked"
      columns={[
        {
          name: 'Cargo',
          of: ({ role, paper }) => (
            <>
              {upperFirst(role)}
              <small>{paper}</small>
            </>
          ),
        },
        { name: 'Limites', className: 'soft', of: ({ limits }) => upperFirst(limits.join('; ')) },
        { name: 'Vigência', of: ({ state }) => <EntryTerm state={state} /> },
      ]}
    />
    <Table
      label={`O que assina por ${name}`}
      items={acts}
      keyOf={(act) => JSON.stringify(act)}
      className="mandate stacked"
      {...(isWhole && { empty: 'Hoje não assina nenhum ato por esta empresa.' })}
      columns={[
        { name: 'Assina hoje', of: ({ act }) => act },
        { name: 'Valor', of: ({ amount }) => amount },
        { name: 'Como', of: ({ signers }) => upperFirst(signers.join('; ou ')) },
      ]}
    />
    {!isWhole && <p className="faint">Esta lista de atos é parcial. Veja a página da empresa.</p>}
  </Section>
);

/** A person's page: every company, power, limit and term that the user may see. */
export const PersonPage = () => {
  const { cpf = '', name = 'Pessoa' } = useLocation().state.person ?? {};
  const powers = useApiQuery('POST /v1/mandates/people/powers', { body: { cpf }, when: cpf !== '' });
  const download = useDownload();
  const { may } = useDesk();

  const actions = (
    <>
      {may('mandates:write') && (
        <ButtonLink
          to="/cadastros/$tipo"
          params={{ tipo: 'pessoas' }}
          state={{ person: { cpf, name: powers.data?.name ?? name } }}
          variant="default"
        >
          Informar óbito ou dados civis
        </ButtonLink>
      )}
      <Button
        variant="default"
        loading={download.busy}
        onClick={() => void download.run('/v1/mandates/people/powers/export', {}, { cpf })}
      >
        Exportar
      </Button>
    </>
  );
  return (
    <Page
      title={powers.data?.name ?? name}
      above={companiesLink}
      about={cpf && document(cpf)}
      actions={powers.data && actions}
    >
      {cpf === '' && (
        <Notice tone="off" title="O endereço desta página não leva o CPF">
          <Link to="/empresas">Busque a pessoa pelo nome ou pelo CPF</Link>
        </Notice>
      )}
      {download.problem && <ProblemNotice problem={download.problem} />}
      <QueryResult to={powers} waiting="Carregando os poderes">
        {({ diedOn, companies, isWhole }) => (
          <>
            {diedOn && <Notice tone="warn" title={`Faleceu em ${date(diedOn)}`} />}
            {!isWhole && (
              <Notice tone="warn" title={`A lista mostra só as primeiras ${companies.length} empresas`} />
            )}
            {companies.length === 0 && <p className="soft">Esta pessoa não representa nenhuma empresa.</p>}
            {companies.map((company) => (
              <CompanyPowers key={company.cnpj} {...company} />
            ))}
          </>
        )}
      </QueryResult>
    </Page>
  );
};
