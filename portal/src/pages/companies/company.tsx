import { getRouteApi, Link } from '@tanstack/react-router';
import type { CompanyMandate, OrderSummary } from '../../../../src/client/openapi.ts';
import { money } from '../../../../src/shared/wording/formats.ts';
import type { Names } from '../../../../src/shared/wording/mandates.ts';
import { date, document, shortInstant } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Documents, useUpload } from '../../parts/documents.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { Waiting } from '../../parts/waiting.tsx';
import { useDesk } from '../../session/session.tsx';
import { stateWords } from '../../words/order-state.ts';
import { CheckDocument } from './check-document.tsx';
import { useClauseNames } from './clause-names.ts';
import { Doubts } from './doubts.tsx';
import { History, VersionNotice } from './history.tsx';
import { Instruments } from './instruments.tsx';
import { Lapses } from './lapses.tsx';
import { companiesLink, documentAddress, useIsClient } from './links.tsx';
import { missingOf } from './missing-documents.ts';
import { NewPaperMenu, useMayEdit } from './proposal/links.tsx';
import { Approvals } from './record-sections.tsx';
import { RejectedChanges } from './rejected.tsx';
import { Rulebook } from './rulebook.tsx';
import { SigningTable } from './signing-table.tsx';
import { readingOf, readings, StatementButton } from './statement.tsx';
import { Summary } from './summary.tsx';
import { WhoSigns } from './who-signs.tsx';
import { namesWith } from './words/phrases.ts';

const route = getRouteApi('/empresas/$cnpj');

const tabs = [
  [undefined, 'Resumo'],
  ['atos', 'Por ato e valor'],
  ['regras', 'Documentos'],
  ['ordens', 'Ordens'],
  ['historico', 'Histórico'],
] as const;

/** A company's page. It opens with its clauses and people, beside the question of who signs an act. */
export const CompanyPage = () => {
  const { cnpj } = route.useParams();
  const search = route.useSearch();
  const { dia, leitura, versao, aba } = search;
  const isClient = useIsClient();
  const { data, error, isLoading, refetch } = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj },
    query: { day: dia, reading: readingOf(leitura), version: Number(versao) || undefined },
    keep: true,
  });
  const clauses = useClauseNames();
  const mayEdit = useMayEdit();
  if (!data)
    return (
      <Page title={document(cnpj)} above={companiesLink}>
        <Waiting for="Carregando a empresa" while={isLoading} />
        {error?.status === 404 && !versao ? (
          <NotStored cnpj={cnpj} dia={readingOf(leitura) === 'stored' ? dia : undefined} mayEdit={mayEdit} />
        ) : (
          error && <ProblemNotice problem={error} retry={refetch} />
        )}
      </Page>
    );

  const { record } = data;
  const [tab] = tabs.find(([name]) => name === aba) ?? [];
  const names = namesWith(
    {
      ...clauses,
      ...data.names,
      ...Object.fromEntries(data.documents.map(({ sha256, name }) => [`sha256:${sha256}`, name])),
      ...Object.fromEntries(data.facts.map(({ id, text }) => [id, text])),
    },
    record,
  );
  return (
    <Page
      title={record.name}
      about={document(record.cnpj)}
      actions={
        <>
          {!versao && <StatementButton view={data} />}
          {mayEdit && <NewPaperMenu cnpj={cnpj} />}
        </>
      }
      panel={<WhoSigns view={data} />}
    >
      {versao ? (
        <VersionNotice view={data} names={names} />
      ) : (
        <Notices view={data} isOtherDay={dia !== undefined} />
      )}
      <nav className="tabs" aria-label="Partes do cadastro">
        {tabs.map(([name, label]) => (
          <Link
            key={label}
            to="/empresas/$cnpj"
            params={{ cnpj }}
            search={{ ...search, aba: name, pagina: undefined }}
            activeOptions={{ exact: true }}
            replace
          >
            {label}
          </Link>
        ))}
      </nav>
      {tab === undefined && <Summary view={data} names={names} />}
      {tab === 'atos' && <ByAct view={data} names={names} />}
      {tab === 'regras' && <Instruments view={data} names={names} />}
      {tab === 'regras' && <Approvals view={data} names={names} />}
      {(tab === 'regras' || (isClient && !tab)) && <CompanyDocuments view={data} isClient={isClient} />}
      {tab === 'ordens' && <Orders view={data} isClient={isClient} />}
      {tab === 'ordens' && !isClient && <CheckDocument cnpj={cnpj} />}
      {tab === 'historico' && <History view={data} names={names} />}
    </Page>
  );
};

const ByAct = ({ view, names }: { view: CompanyMandate; names: Names }) => (
  <>
    <Section title="Quem assina">
      <SigningTable signing={view.mergedSigning} names={names} />
      {!view.isWhole && <p className="faint">As regras são extensas demais para listar todos os atos.</p>}
    </Section>
    <Lapses view={view} />
    <Rulebook view={view} />
  </>
);

const NotStored = ({ cnpj, dia, mayEdit }: { cnpj: string; dia: string | undefined; mayEdit: boolean }) => (
  <Notice tone="off" title={dia ? `Não havia cadastro em ${date(dia)}` : 'Esta empresa não está cadastrada'}>
    {!/^.{8}0001/.test(cnpj) && <p>Uma filial sem cadastro próprio usa o da matriz (/0001), se houver.</p>}
    {dia && (
      <Link to="/empresas/$cnpj" params={{ cnpj }} search={{ dia }}>
        Ver esse dia como se sabe hoje
      </Link>
    )}
    {mayEdit && (
      <Link to="/empresas/nova" search={{ cnpj }}>
        Cadastrar a empresa
      </Link>
    )}
  </Notice>
);

const Notices = ({ view, isOtherDay }: { view: CompanyMandate; isOtherDay: boolean }) => {
  const { record, pendingChanges } = view;
  const missing = missingOf(view);
  return (
    <>
      {isOtherDay && (
        <Notice tone="off" title={`Situação em ${date(view.day)}, versão ${view.version}`}>
          <p>{readings[view.reading].meaning}</p>
          {view.isBeforeRecord && (
            <p>
              O cadastro é posterior a esse dia. As regras sem data são presumidas em vigor, e quem não tem
              data de início depende de revisão.
            </p>
          )}
          <Link to="/empresas/$cnpj" params={{ cnpj: record.cnpj }} activeOptions={{ exact: true }}>
            Voltar para hoje
          </Link>
        </Notice>
      )}
      {record.active === false && (
        <Notice tone="off" title="Cadastro encerrado: ninguém assina por esta empresa" />
      )}
      <Doubts texts={view.doubts?.map(({ text }) => text) ?? []} />
      <RejectedChanges cnpj={record.cnpj} />
      {pendingChanges.map((changeId) => (
        <Notice key={changeId} tone="warn" title="Há uma alteração à espera de aprovação">
          <Link to="/empresas/alteracoes/$changeId" params={{ changeId }}>
            Ver o que muda
          </Link>
        </Notice>
      ))}
      {missing.length > 0 && (
        <Notice tone="warn" title="Pendências">
          <ul className="dotted">
            {missing.map((text) => (
              <li key={text}>{text}</li>
            ))}
          </ul>
        </Notice>
      )}
    </>
  );
};

const CompanyDocuments = ({
  view: { record, documents },
  isClient,
}: {
  view: CompanyMandate;
  isClient: boolean;
}) => {
  const { call, may } = useDesk();
  const { cnpj } = record;
  const upload = useUpload('Enviar documento', async (file) => {
    await call('POST /v1/mandates/companies/{cnpj}/documents', {
      path: { cnpj },
      query: { name: file.name },
      body: file,
    });
  });
  return (
    <Section title="Arquivos" aside={may('mandates:write') && upload.button}>
      {upload.problem}
      {upload.isDone && (
        <Notice tone="good" title="Documento recebido">
          <p>
            {isClient
              ? 'O banco confere o documento antes de alterar quem assina.'
              : 'Cite o documento em uma alteração para que ele mude quem assina.'}
          </p>
        </Notice>
      )}
      <Documents documents={documents} address={(sha256) => documentAddress(cnpj, sha256)} />
      {documents.length === 0 && (
        <p className="soft">
          Nenhum documento. Envie o contrato social, a ata ou a procuração em PDF ou imagem.
        </p>
      )}
    </Section>
  );
};

const Orders = ({
  view: { orders, names, record },
  isClient,
}: {
  view: CompanyMandate;
  isClient: boolean;
}) => {
  const mayOpen = useDesk().may('orders:read') && !isClient;
  return (
    <Section
      title="Ordens"
      aside={
        mayOpen &&
        orders.length > 0 && (
          <Link to="/ordens" search={{ busca: record.cnpj }}>
            Ver todas
          </Link>
        )
      }
    >
      <Table
        items={orders}
        keyOf={({ orderKey }) => orderKey}
        className="mandate stacked"
        empty="Nenhuma ordem."
        columns={[
          {
            name: 'Ato',
            of: ({ orderKey, power, contractId }) => (
              <>
                {mayOpen ? (
                  <Link to="/ordens/$orderKey" params={{ orderKey }}>
                    {names[power] ?? power}
                  </Link>
                ) : (
                  (names[power] ?? power)
                )}
                <small>{contractId}</small>
              </>
            ),
          },
          {
            name: 'Valor',
            of: ({ amountCents }) => (amountCents === null ? 'Sem valor' : money(amountCents)),
          },
          {
            name: 'Situação',
            of: ({ state }) => {
              const { tone, word, detail } = stateWords[state as OrderSummary['state']];
              return (
                <StateWord tone={tone} detail={detail}>
                  {word}
                </StateWord>
              );
            },
          },
          { name: 'Criada', className: 'soft', of: ({ createdAt }) => shortInstant(createdAt) },
        ]}
      />
    </Section>
  );
};
