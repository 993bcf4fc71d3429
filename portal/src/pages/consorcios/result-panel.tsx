import { Button } from '@mantine/core';
import type { ConsorcioSimulation } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { reais } from '../../../../src/shared/wording/mandates.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { CopyText } from '../../parts/buttons.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Panel } from '../../parts/page.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { Table } from '../../parts/table.tsx';
import { percentage, reductionWords, summaryOf } from './simulation.ts';

/** Shows the monthly instalment, its breakdown, and the effects of indexation and of a bid. */
export const ResultPanel = ({
  found,
  problem,
  retry,
  isOld,
}: {
  found: ConsorcioSimulation | undefined;
  problem: ApiProblem | null;
  retry: () => unknown;
  /** True if the form has changed since this result was computed. */
  isOld: boolean;
}) => {
  if (problem || !found)
    return (
      <Panel label="Resultado">
        {problem ? (
          <NoResult problem={problem} retry={retry} />
        ) : (
          <p className="soft">Escreva um valor para ver a parcela.</p>
        )}
      </Panel>
    );
  return (
    <Panel
      label="Resultado"
      foot={
        <div className="create">
          <strong className="phone-only">{reais(found.parcela.total)} por mês</strong>
          <CopyText text={summaryOf(found)} done="Resumo copiado" disabled={isOld}>
            Copiar resumo
          </CopyText>
        </div>
      }
    >
      <div className={isOld ? 'instalment old' : 'instalment'} role="status">
        <span className="soft">{found.bem}</span>
        <strong className="figure">{reais(found.parcela.total)}</strong>
        <span>
          por mês{found.parcelaReduzida && ' até a contemplação'}, {found.prazo} meses, crédito de{' '}
          {reais(found.credito)}
        </span>
      </div>
      {found.parcelaReduzida && (
        <Section title="Depois da contemplação">
          <p>{reductionWords(found.parcelaReduzida)}</p>
        </Section>
      )}
      <Parts found={found} />
      {found.lance && <Bid bid={found.lance} projected={found.reajuste.lance} />}
      {found.reajuste.semHistorico && found.reajuste.parcelas.length > 0 ? (
        <Section title="Com o reajuste">
          <p className="soft">Sem projeção: o {found.reajuste.indice} tem menos de doze meses de dados.</p>
        </Section>
      ) : (
        <Changes change={found.reajuste} />
      )}
    </Panel>
  );
};

const NoResult = ({ problem, retry }: { problem: ApiProblem; retry: () => unknown }) => {
  if (problem.type === 'not-found')
    return (
      <Notice tone="off" title="Nenhum grupo vende isto hoje">
        <p>Tente outro valor, outro bem ou um prazo maior.</p>
      </Notice>
    );
  if (problem.type !== 'unavailable') return <ProblemNotice problem={problem} retry={retry} />;
  return (
    <Notice tone="bad" title="A base do consórcio não responde">
      <p>Sem ela não há simulação. Se ela ainda está para ser migrada, espere a virada.</p>
      <Button variant="default" size="xs" onClick={() => void retry()}>
        Tentar de novo
      </Button>
    </Notice>
  );
};

const orNone = (text: string): string | null => (Number(text) > 0 ? reais(text) : null);

const Parts = ({
  found: { parcela, ultimaParcela, totalPago, custoPercentual },
}: {
  found: ConsorcioSimulation;
}) => (
  <Section title="A parcela">
    <Facts
      rows={[
        ['Para o bem', reais(parcela.fundoComum)],
        ['Taxa de administração', orNone(parcela.taxaAdministracao)],
        ['Fundo de reserva', orNone(parcela.fundoReserva)],
        ['Seguro', orNone(parcela.seguro)],
        ['Última parcela', ultimaParcela.total === parcela.total ? null : reais(ultimaParcela.total)],
        ['Total pago', reais(totalPago)],
        ['Acima do crédito', percentage(custoPercentual)],
      ]}
    />
  </Section>
);

type Payoff = NonNullable<ConsorcioSimulation['lance']>['reduzindoPrazo'];

const instalments = ({ parcelasRestantes, parcela, ultimaParcela }: Payoff): string =>
  `${quantity(parcelasRestantes, 'parcela', 'parcelas')} de ${reais(parcela)}${
    ultimaParcela === parcela ? '' : ` (a última de ${reais(ultimaParcela)})`
  }`;

const Bid = ({
  bid,
  projected = bid,
}: {
  bid: NonNullable<ConsorcioSimulation['lance']>;
  projected: ConsorcioSimulation['lance'];
}) => {
  const { reduzindoPrazo: shorter, reduzindoParcela: smaller } = bid;
  return (
    <Section title={`Com o lance no mês ${bid.mes}`}>
      <Facts
        rows={[
          ['Lance', reais(bid.valor)],
          ['O cliente paga', orNone(bid.recursosProprios)],
          ['Sai do crédito', orNone(bid.embutido)],
          ['Crédito para comprar', <strong key="credit">{reais(bid.creditoLiquido)}</strong>],
          ['Lance com o reajuste', projected.valor === bid.valor ? null : reais(projected.valor)],
        ]}
      />
      <p className="soft after">
        {shorter.parcelasRestantes === 0
          ? 'O lance quita o consórcio.'
          : `Depois, mais ${instalments(shorter)}, ou mais ${instalments(smaller)}.`}
        {Number(bid.embutido) > 0 && ' Confira no contrato do grupo o limite do lance tirado do crédito.'}
      </p>
    </Section>
  );
};

type WithBid = NonNullable<ConsorcioSimulation['reajuste']['comLance']>;

/** The instalments after a bid, if it shortens the plan and if it lowers each of them. */
const ChangesWithBid = ({ reduzindoPrazo: shorter, reduzindoParcela: smaller }: WithBid) => {
  const inMonth = ({ parcelas }: WithBid['reduzindoPrazo'], month: number): string => {
    const found = parcelas.find(({ mes }) => mes === month);
    return found ? reais(found.parcela) : '–';
  };
  const rows = [
    ...smaller.parcelas.map(({ mes }) => [`Mês ${mes}`, inMonth(shorter, mes), inMonth(smaller, mes)]),
    ['Meses', String(shorter.meses), String(smaller.meses)],
    ['Total pago', reais(shorter.totalPago), reais(smaller.totalPago)],
  ];

  return (
    <Table
      items={rows}
      keyOf={([name = '']) => name}
      columns={[
        { name: 'Parcela desde', of: ([name]) => name },
        { name: 'Prazo menor', className: 'number', of: (row) => row[1] },
        { name: 'Parcela menor', className: 'number', of: (row) => row[2] },
      ]}
    />
  );
};

const Changes = ({
  change: { indice, anual, parcelas, totalPago, comLance },
}: {
  change: ConsorcioSimulation['reajuste'];
}) => (
  <Section
    title={comLance ? 'Com o reajuste e o lance' : 'Com o reajuste'}
    aside={<small>{`${indice}, ${percentage(anual)} ao ano`}</small>}
  >
    {comLance ? (
      <ChangesWithBid {...comLance} />
    ) : parcelas.length === 0 ? (
      <p className="soft">O consórcio termina antes do primeiro reajuste.</p>
    ) : (
      <Table
        items={parcelas}
        keyOf={({ mes }) => mes}
        columns={[
          { name: 'A partir do mês', of: ({ mes }) => mes },
          { name: 'Crédito', className: 'number', of: ({ credito }) => reais(credito) },
          { name: 'Parcela', className: 'number', of: ({ parcela }) => reais(parcela) },
        ]}
      />
    )}
    <p className="soft after">
      {comLance ? 'Sem o lance, o total seria' : 'Total pago:'} {reais(totalPago)}
    </p>
  </Section>
);
