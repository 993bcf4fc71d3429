import type { UseQueryResult } from '@tanstack/react-query';
import type { CreditModelEffect } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import type { ApiProblem } from '../../api/problem.ts';
import { count } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Notice } from '../../parts/notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Table } from '../../parts/table.tsx';
import { percent } from '../insights/period.ts';
import { unreachableApproval, type Wanted } from './cut-off-form.ts';
import { decimal, periodWords } from './model-figures.ts';

type Figure = { readonly name: string; readonly before: string; readonly after: string };

const figuresOf = ({ before, after, comparison }: CreditModelEffect): Figure[] => {
  const figure = (name: string, of: (side: CreditModelEffect['after']) => string): Figure => ({
    name,
    before: before ? of(before) : '–',
    after: of(after),
  });

  const figures = [
    figure('Corte', ({ cutOff }) => count(cutOff)),
    figure('Aprovação', ({ approvalRate }) => percent(approvalRate)),
    figure('Inadimplência prevista', ({ defaultRate }) => percent(defaultRate)),
  ];
  if (comparison) {
    figures.push({
      name: 'AUC',
      before: decimal(comparison.championAuc, 3),
      after: decimal(comparison.auc, 3),
    });
  }
  return figures;
};

type SwapSet = NonNullable<CreditModelEffect['swapSet']>;

const swapRows = [
  { key: 'swappedOut', name: 'Perdem' },
  { key: 'swappedIn', name: 'Ganham' },
  { key: 'kept', name: 'Mantêm' },
] as const;

const defaultWords = ({ loans, defaults }: SwapSet['recent']['kept']): string =>
  loans === 0 ? '–' : `${percent(defaults / loans)} de ${count(loans)}`;

/** The applicants whose decision changes, with the defaults of the matured months, or else those so far. */
const Swaps = ({ swapSet: { recent, matured } }: { swapSet: SwapSet }) => (
  <>
    <Table
      items={swapRows}
      keyOf={({ key }) => key}
      columns={[
        { name: 'Aprovação', of: ({ name }) => name },
        { name: 'Propostas', className: 'number', of: ({ key }) => count(recent[key].applications) },
        {
          name: 'Inadimplência',
          className: 'number',
          of: ({ key }) => defaultWords((matured ?? recent)[key]),
        },
      ]}
    />
    <p className="faint">
      {matured
        ? `A inadimplência é a dos contratos maturados${periodWords(matured)}, que mudariam do mesmo modo.`
        : 'A inadimplência é a que os seus contratos tiveram até agora.'}{' '}
      Só contam contratos fora do treino; de quem foi recusado, nada se sabe.
    </p>
  </>
);

const Callers = ({
  callers: { words, refused, unknown },
}: {
  callers: NonNullable<CreditModelEffect['callers']>;
}) =>
  words.length > 0 && (
    <Notice
      tone={refused + unknown > 0 ? 'warn' : 'off'}
      title={refused > 0 ? 'Pedidos de decisão passariam a falhar' : 'Os pedidos de decisão mudam'}
    >
      {words.join(' ')}
    </Notice>
  );

const Definition = ({
  change: { fields, endsTwoPeople },
}: {
  change: NonNullable<CreditModelEffect['definition']>;
}) => (
  <>
    {endsTwoPeople && (
      <Notice tone="warn" title="Esta versão não exige duas pessoas">
        Com ela, uma só pessoa pode promover versões e mudar o corte, salvo se o arquivo da definição mantiver
        a regra.
      </Notice>
    )}
    {fields.length > 0 && (
      <div>
        <p className="soft">O que muda na definição:</p>
        <ul className="dotted model-fields">
          {fields.map(({ field, words }) => (
            <li key={field}>
              {words.field}: {words.before ?? 'não havia'} →{' '}
              <strong>{words.after ?? 'deixa de haver'}</strong>
            </li>
          ))}
        </ul>
      </div>
    )}
  </>
);

/** Shows what a promotion or a new cut-off changes. */
export const Effect = ({ effect }: { effect: CreditModelEffect }) => {
  const { applications, before, after, comparison, swapSet, callers, definition } = effect;
  const hasTwoVersions = before !== null && before.version !== after.version;

  return (
    <div className="model-effect">
      <Table
        items={figuresOf(effect)}
        keyOf={({ name }) => name}
        columns={[
          { name: 'Efeito', className: 'unbroken', of: ({ name }) => name },
          { name: 'Hoje', className: 'number', of: (figure) => figure.before },
          { name: 'Depois', className: 'number', of: (figure) => <strong>{figure.after}</strong> },
        ]}
      />
      <p className="faint">
        {applications === 0
          ? 'Não há propostas pontuadas em comum para medir o efeito.'
          : `Medido em ${quantity(applications, 'proposta', 'propostas')}${periodWords(effect)}. A inadimplência é a das aprovadas${hasTwoVersions ? ', como cada versão a prevê' : ''}.`}
        {effect.awaitsMonitoring && ' Há propostas mais novas, que entram no próximo monitoramento.'}
        {comparison &&
          ` A AUC é a dos mesmos contratos, fora do treino de ambas; o erro da diferença é de ${decimal(comparison.error, 3)}.`}
      </p>
      {swapSet && <Swaps swapSet={swapSet} />}
      {callers && <Callers callers={callers} />}
      {definition && <Definition change={definition} />}
    </div>
  );
};

type EffectQuery = UseQueryResult<CreditModelEffect, ApiProblem>;

/** Fetches the effect of letting a version decide, with its own cut-off or the given one. */
export const useEffectOf = (
  { model, version }: { model: string; version: number },
  { wanted, when }: { wanted?: Wanted | undefined; when?: boolean } = {},
): EffectQuery =>
  useApiQuery('GET /v1/models/{model}/versions/{version}/effect', {
    path: { model, version: String(version) },
    query: { ...wanted },
    when,
    keep: true,
    uncached: true,
  });

export const FetchedEffect = ({ answer }: { answer: EffectQuery }) => {
  if (answer.error?.type === 'validation-failed') {
    return <p className="soft">{unreachableApproval.text}</p>;
  }
  return (
    <QueryResult to={answer} waiting="Calculando o efeito">
      {(effect) => <Effect effect={effect} />}
    </QueryResult>
  );
};

/** Fetches and shows the effect of letting a version decide. */
export const EffectPreview = (version: { model: string; version: number }) => (
  <FetchedEffect answer={useEffectOf(version)} />
);
