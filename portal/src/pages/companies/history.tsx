import { Button } from '@mantine/core';
import { Link } from '@tanstack/react-router';
import type { CompanyMandate, CompanyVersion } from '../../../../src/client/openapi.ts';
import { withMaskedCpfs } from '../../../../src/shared/wording/documents.ts';
import { reasonWords } from '../../../../src/shared/wording/erased-seat.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import type { Names } from '../../../../src/shared/wording/mandates.ts';
import { day, time } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { useInAddress } from '../../parts/in-address.ts';
import { Notice } from '../../parts/notice.tsx';
import { colleagueName } from '../../parts/owner.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { Collapsed } from './change-parts.tsx';
import { Differences } from './differences.tsx';
import { documentAddress } from './links.tsx';

type Props = { view: CompanyMandate; names: Names };

/** A version with more differences shows them on request. */
const maxUnfolded = 6;

const titleOf = ({ version, since }: CompanyVersion): string =>
  `Versão ${version}, ${day(since)} às ${time(since)}`;

const authorWords = ({ author, approver }: CompanyVersion): string | null => {
  if (!author) return null;
  return approver
    ? `Proposta por ${colleagueName(author)}, aprovada por ${colleagueName(approver)}`
    : `Aplicada por ${author.id}, na linha de comando`;
};

/** Says why a version was stored, by whom, and what it changed. */
const VersionFacts = ({ entry, view: { record }, names }: Props & { entry: CompanyVersion }) => {
  const { version, reason, document: sha256, changeId, differences, isErased, isCorrection } = entry;
  const facts = [
    authorWords(entry),
    isCorrection && 'Correção de erro de digitação',
    isErased && 'Teve dados pessoais apagados',
  ];
  const list = differences && <Differences differences={differences} names={names} masksCpfs />;

  return (
    <>
      {reason && <p>{withMaskedCpfs(reasonWords(reason))}</p>}
      <small>{facts.filter(Boolean).join('. ')}</small>
      {differences && differences.length > maxUnfolded ? (
        <Collapsed title={`Ver ${quantity(differences.length, 'diferença')}`}>{list}</Collapsed>
      ) : (
        list
      )}
      {!differences && (
        <small>{version === 1 ? 'Cadastro inicial da empresa' : 'A versão anterior já saiu da guarda'}</small>
      )}
      <div className="actions">
        {changeId && (
          <Link to="/empresas/alteracoes/$changeId" params={{ changeId }}>
            Alteração aprovada da versão {version}
          </Link>
        )}
        {sha256 && (
          <a href={documentAddress(record.cnpj, sha256)} download>
            Documento da versão {version}
          </a>
        )}
      </div>
    </>
  );
};

/** Lists a company's versions, newest first. */
export const History = (props: Props) => {
  const { cnpj } = props.view.record;
  const [before, setBefore] = useInAddress('pagina');
  const versions = useApiQuery('GET /v1/mandates/companies/{cnpj}/versions', {
    path: { cnpj },
    query: { before: Number(before) || undefined },
  });
  const next = versions.data?.next;

  return (
    <Section title="Histórico">
      <QueryResult to={versions} waiting="Carregando o histórico">
        {({ items }) => (
          <ul className="lines mandate-lines">
            {items.map((entry) => (
              <li key={entry.version} className="company-version">
                <Link to="/empresas/$cnpj" params={{ cnpj }} search={{ versao: String(entry.version) }}>
                  <strong>{titleOf(entry)}</strong>
                </Link>
                <VersionFacts {...props} entry={entry} />
              </li>
            ))}
          </ul>
        )}
      </QueryResult>
      {(next || before) && (
        <nav className="actions" aria-label="Páginas">
          {before && (
            <Button variant="subtle" size="xs" onClick={() => setBefore('')}>
              Mais novas
            </Button>
          )}
          {next && (
            <Button variant="subtle" size="xs" onClick={() => setBefore(String(next))}>
              Mais antigas
            </Button>
          )}
        </nav>
      )}
    </Section>
  );
};

/** Says which version the page shows, and what that version changed. */
export const VersionNotice = (props: Props) => {
  const { record, version } = props.view;
  const versions = useApiQuery('GET /v1/mandates/companies/{cnpj}/versions', {
    path: { cnpj: record.cnpj },
    query: { before: version + 1, limit: 1 },
  });
  const entry = versions.data?.items[0];

  return (
    <Notice tone="off" title={entry ? titleOf(entry) : `Versão ${version}`}>
      <div className="company-version">
        <QueryResult to={versions}>{() => entry && <VersionFacts {...props} entry={entry} />}</QueryResult>
      </div>
      <p>
        A página mostra o cadastro como ficou nesse instante.{' '}
        <Link to="/empresas/$cnpj" params={{ cnpj: record.cnpj }} activeOptions={{ exact: true }}>
          Voltar para hoje
        </Link>
      </p>
    </Notice>
  );
};
