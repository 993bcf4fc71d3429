import { getRouteApi, Link } from '@tanstack/react-router';
import type { ConsorcioQuota } from '../../../../src/client/openapi.ts';
import { reais } from '../../../../src/shared/wording/mandates.ts';
import { date, document } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Page } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { quotaWords } from './quota-words.ts';
import { percentage } from './simulation.ts';

const route = getRouteApi('/consorcios/$grupo/$cota');

/**
 * The page of a consórcio membership (quota): the amounts paid and outstanding, and whether the credit has
 * been awarded.
 */
export const QuotaPage = () => {
  const path = route.useParams();
  const quota = useApiQuery('GET /v1/consorcios/cotas/{grupo}/{cota}', { path });
  const { data } = quota;
  return (
    <Page
      title={`Cota ${path.cota} do grupo ${path.grupo.toUpperCase()}`}
      above={<Link to="/consorcios">Consórcio</Link>}
      about={
        data && (
          <>
            <span>{data.consorciado.nome}</span>
            <span>{document(data.consorciado.documento)}</span>
            <span>crédito de {reais(data.credito)}</span>
          </>
        )
      }
    >
      <QueryResult to={quota} waiting="Carregando a cota">
        {(found) => <Standing quota={found} />}
      </QueryResult>
    </Page>
  );
};

const Standing = ({ quota }: { quota: ConsorcioQuota }) => {
  const { pago, devido, proximaParcela: next, contemplacao } = quota;
  return (
    <>
      <Verdict
        {...quotaWords(quota)}
        detail={
          next &&
          `A próxima parcela, a ${next.numero}ª, é de ${reais(next.valor)} e vence em ${date(next.vencimento)}.`
        }
      />
      <div className="columns">
        <Section title="Pago">
          <Facts
            rows={[
              ['Parcelas', pago.parcelas],
              ['Do crédito', percentage(pago.percentual)],
              ['Valor', reais(pago.valor)],
              ['Seguro', reais(pago.seguro)],
            ]}
          />
        </Section>
        <Section title="A pagar">
          <Facts
            rows={[
              ['Parcelas', devido.parcelas],
              ['Do crédito', percentage(devido.percentual)],
              ['Valor', reais(devido.valor)],
              ['Lance', contemplacao?.lance && reais(contemplacao.lance)],
            ]}
          />
        </Section>
      </div>
    </>
  );
};
