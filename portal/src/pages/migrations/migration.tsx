import { Button } from '@mantine/core';
import { getRouteApi } from '@tanstack/react-router';
import type { Migration } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, instantAfterVerb, instantInWords } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { SelectField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { saveFile } from '../../parts/save-file.ts';
import { Facts, Section } from '../../parts/section.tsx';
import { Glyph, StateWord, Verdict } from '../../parts/state.tsx';
import { Table } from '../../parts/table.tsx';
import { TechnicalMessage } from '../../parts/technical-message.tsx';
import { duration } from '../insights/period.ts';
import { claimOf, lossWords, objectWords, stageMark, stageNames, states } from './migration-words.ts';
import './migrations.css';

const route = getRouteApi('/migracao');

/**
 * Shows the progress and verification of a database migration. The page is read-only: migrations and cutovers
 * run from the CLI.
 */
export const MigrationPage = () => {
  const search = route.useSearch();
  const navigate = route.useNavigate();
  const all = useApiQuery('GET /v1/migrations');
  const migrations = all.data?.migrations ?? [];
  const id = search.nome ?? migrations[0]?.id;
  const one = useApiQuery('GET /v1/migrations/{id}', {
    path: { id: id ?? '' },
    when: id !== undefined,
    // A run sends events, but a rollback or a switch is no run.
    again: () => 10_000,
  });
  const { data } = one;
  return (
    <Page
      title={data ? `Migração ${data.id}` : 'Migração'}
      about={data && <About migration={data} />}
      actions={
        migrations.length > 1 && (
          <SelectField
            label="Migração"
            value={id ?? ''}
            onChange={(nome) => void navigate({ search: { nome } })}
            options={migrations.map(({ id: value }) => ({ value, name: value }))}
          />
        )
      }
      panel={data && <Certificate migration={data} />}
    >
      <QueryResult to={all}>
        {() =>
          migrations.length === 0 && (
            <p className="soft">
              Nenhuma base foi migrada para cá. A primeira começa com “lastro migrate plan”; o andamento
              aparece aqui.
            </p>
          )
        }
      </QueryResult>
      <QueryResult to={one} waiting="Carregando a migração">
        {(migration) => (
          <>
            <div role="status">
              {migration.failure ? (
                <Failure {...migration.failure} />
              ) : (
                <Verdict {...states[migration.phase]} {...claimOf(migration)} />
              )}
            </div>
            <Stages stages={migration.stages} hasFailed={migration.failure !== undefined} />
            {migration.losses.length > 0 && <Losses losses={migration.losses} />}
            <Tables
              tables={migration.tables.map((table) => ({
                ...table,
                proven: table.proven && !migration.failure,
              }))}
            />
            <Databases {...migration} />
          </>
        )}
      </QueryResult>
    </Page>
  );
};

const About = ({ migration: { tables, createdAt } }: { migration: Migration }) => (
  <>
    <span>{quantity(tables.length, 'tabela', 'tabelas')}</span>
    <span>desde {instantInWords(createdAt)}</span>
  </>
);

const Databases = ({ source, target }: Migration) => (
  <Section title="Bases">
    <Facts
      rows={[
        ['Origem', source],
        ['Destino', target === "Lastro's own database" ? 'A base do Lastro' : target],
      ]}
    />
  </Section>
);

const Failure = ({ runId, at, error }: NonNullable<Migration['failure']>) => (
  <div className="stack">
    <Verdict tone="bad" word="Falhou" title={`A última execução falhou ${instantAfterVerb(at)}`} />
    {error && <TechnicalMessage text={error} isOpen />}
    <p>
      Resolva a causa e repita o mesmo comando de <code>lastro migrate</code>. Uma cópia interrompida continua
      de onde parou. O registro completo está em <code>lastro runs show {runId}</code>.
    </p>
  </div>
);

const Stages = ({ stages, hasFailed }: { stages: Migration['stages']; hasFailed: boolean }) => (
  <ol className="stages">
    {stages.map(({ stage, from, to }) => (
      <li key={stage} className={to ? 'done' : undefined}>
        <Glyph {...stageMark({ from, to }, hasFailed)} />
        <strong>{stageNames[stage]}</strong>
        <small>
          {from && to
            ? duration(Date.parse(to) - Date.parse(from))
            : from
              ? `desde ${instantInWords(from)}`
              : 'ainda não'}
        </small>
      </li>
    ))}
  </ol>
);

const Losses = ({ losses }: { losses: Migration['losses'] }) => (
  <Section title="Perdas">
    <ul className="lines losses">
      {losses.map((loss) => {
        const { name, detail } = lossWords(loss);
        return (
          <li key={loss.finding}>
            <strong>{name}</strong>
            <small>{loss.acceptedBy ? `Aceita por ${loss.acceptedBy}` : 'Ninguém aceitou'}</small>
            <p className="soft">{detail}</p>
            {loss.reason && <p className="soft">“{loss.reason}”</p>}
          </li>
        );
      })}
    </ul>
  </Section>
);

/** Maximum number of tables listed, largest first. */
const maxTables = 50;

const Tables = ({ tables }: { tables: Migration['tables'] }) => (
  <Section
    title="Tabelas"
    aside={tables.length > maxTables && <small>as maiores de {count(tables.length)}</small>}
  >
    <Table
      className="named"
      items={tables.slice(0, maxTables)}
      keyOf={({ source }) => source}
      columns={[
        { name: 'Tabela', of: ({ target }) => <code>{target}</code> },
        { name: 'Linhas', className: 'number', of: ({ rows }) => count(rows) },
        {
          name: 'Colunas idênticas',
          className: 'number wide-only',
          of: ({ proven, identicalColumns, columns }) => (proven ? `${identicalColumns} de ${columns}` : '–'),
        },
        { name: 'Resultado', of: (table) => <Result {...table} /> },
      ]}
    />
  </Section>
);

const Result = ({ proven, identicalColumns, columns }: Migration['tables'][number]) => {
  if (!proven) return <StateWord tone="off">Não conferida</StateWord>;
  const isIdentical = identicalColumns === columns;
  return (
    <StateWord tone={isIdentical ? 'good' : 'warn'}>{isIdentical ? 'Idêntica' : 'Perda aceita'}</StateWord>
  );
};

type Scope = NonNullable<Migration['certificateScope']>;

/** What a certificate leaves out. Its own sentences are signed, and so are shown as they are. */
const Limits = ({ leftBehind, notProven }: Scope) => (
  <>
    {leftBehind.length > 0 && (
      <Section title="O que ficou na origem">
        <ul className="lines losses">
          {leftBehind.map(({ kind, name }) => (
            <li key={`${kind} ${name}`}>
              <code>{name}</code> <small>{objectWords(kind)}</small>
            </li>
          ))}
        </ul>
      </Section>
    )}
    {notProven.length > 0 && (
      <Section title="O que o certificado não prova">
        <ul className="dotted soft" lang="en">
          {notProven.map((sentence) => (
            <li key={sentence}>{sentence}</li>
          ))}
        </ul>
      </Section>
    )}
  </>
);

const Certificate = ({
  migration: { id, rows, certificate, certificateScope: scope },
}: {
  migration: Migration;
}) => (
  <Panel label="Certificado" narrow>
    <Section title="Certificado">
      {certificate ? (
        <div className="stack certificate">
          {scope?.isCurrent === false && (
            <Notice tone="warn" title="Este certificado é de um estado anterior">
              <p>Ele não vale para os dados que estão agora no destino. Uma nova conferência emite outro.</p>
            </Notice>
          )}
          <Facts
            rows={[
              ['Emitido', instantInWords(certificate.issuedAt)],
              ['Linhas', scope?.isCurrent ? count(rows) : null],
            ]}
          />
          <Button
            variant="default"
            onClick={() => saveFile(new Blob([certificate.jws], { type: 'application/jose' }), `${id}.jws`)}
          >
            {scope?.isCurrent ? 'Baixar certificado' : 'Baixar o certificado anterior'}
          </Button>
          <p className="faint">
            Qualquer pessoa o confere com as <a href="/.well-known/jwks.json">chaves públicas do banco</a>,
            sem acesso aos dados.
          </p>
        </div>
      ) : (
        <p className="soft">Ainda não há: a conferência não terminou.</p>
      )}
    </Section>
    {scope && <Limits {...scope} />}
    <Section title="Como é provado">
      <p className="soft">Cada linha é lida de novo no destino e comparada com a origem, byte por byte.</p>
    </Section>
    {certificate && (
      <details className="fold">
        <summary>Detalhes técnicos</summary>
        <code>{certificate.certificateId}</code>
        <p>
          <code>lastro migrate verify {id}.jws</code>
        </p>
      </details>
    )}
  </Panel>
);
