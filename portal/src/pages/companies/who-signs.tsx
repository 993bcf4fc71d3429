import { Button, Checkbox } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { getRouteApi, Link } from '@tanstack/react-router';
import { useEffect, useState } from 'react';
import type { CompanyMandate, CompanySigners } from '../../../../src/client/openapi.ts';
import {
  and,
  conditionWords,
  given,
  outcomeWords,
  sentence,
} from '../../../../src/shared/wording/mandates.ts';
import { centsOf, date, isoDay } from '../../format.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { MoneyField, SelectField, TextField } from '../../parts/field.tsx';
import { useInAddress } from '../../parts/in-address.ts';
import { ButtonLink } from '../../parts/links.tsx';
import { Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { StateWord, Verdict } from '../../parts/state.tsx';
import { useDesk } from '../../session/session.tsx';
import { Combinations } from './signing-table.tsx';
import { asStored, ReadingField } from './statement.tsx';
import { combinationLines } from './words/combinations.ts';

const route = getRouteApi('/empresas/$cnpj');

const [loan, creditNote, mortgage] = ['sign_credit_contract', 'issue_credit_note', 'encumber_real_estate'];

/** More ways to sign than this are listed under the headline. */
const maxInHeadline = 3;

const Headline = ({ outcome, combinations, isWhole, isOpenAmount, sources, endedTerms }: CompanySigners) => {
  const detail = given([
    endedTerms && `O mandato de ${and.format(endedTerms.names)} terminou em ${date(endedTerms.lastDay)}.`,
    sources.length > 0 && `${sentence(sources, ' · ')}.`,
    isOpenAmount && 'Sem o valor, vale a regra dos valores mais altos.',
    !isWhole && 'Há outras combinações.',
  ]).join(' ');
  if (outcome === 'forbidden' || outcome === 'nobody')
    return <Verdict tone="bad" word="Sem quórum" title={outcomeWords[outcome]} detail={detail} />;
  if (outcome !== 'quorum') {
    const title = outcome === 'needs_approval' ? 'Depende de aprovação' : outcomeWords[outcome];
    return <Verdict tone="warn" word="Vai para revisão" title={title} detail={detail} />;
  }

  const ways = combinationLines(combinations).map(({ text }) => text);
  const isShort = ways.length <= maxInHeadline;
  return (
    <>
      <Verdict
        tone="good"
        word="Podem assinar"
        title={isShort ? sentence(ways, '; ou ') : 'Uma destas combinações'}
        detail={detail}
      />
      {!isShort && <Combinations sets={combinations} />}
    </>
  );
};

/** Chooses the day that the whole page shows. */
const OtherDay = ({ reading }: Pick<CompanyMandate, 'reading'>) => {
  const { dia } = route.useSearch();
  const navigate = route.useNavigate();
  const today = isoDay(new Date());
  const [typed, setTyped] = useState(dia ?? today);
  useEffect(() => setTyped(dia ?? today), [dia, today]);

  const choose = (value: string): void => {
    setTyped(value);
    // Do not query while the day is only partly typed.
    if (/^\d{4}-\d{2}-\d{2}$/.test(value))
      void navigate({
        search: (now) =>
          value === today ? { ...now, dia: undefined, leitura: undefined } : { ...now, dia: value },
        replace: true,
      });
  };
  return (
    <>
      <TextField label="Ver como estava em" type="date" value={typed} onChange={choose} />
      {dia && (
        <ReadingField
          value={reading}
          onChange={(chosen) =>
            void navigate({
              search: (now) => ({ ...now, leitura: chosen === 'stored' ? asStored : undefined }),
              replace: true,
            })
          }
        />
      )}
    </>
  );
};

const Answer = (answer: CompanySigners) => (
  <>
    <Headline {...answer} />
    {answer.subjectTo.map(({ conditions, combinations }) => (
      <div key={JSON.stringify([conditions, combinations])}>
        <StateWord tone="warn">Com {conditionWords(conditions)}:</StateWord>
        <Combinations sets={combinations} />
      </div>
    ))}
  </>
);

/** Answers who signs one act, for one amount, on the day that the page shows. */
export const WhoSigns = ({ view: { record, reading, signing } }: { view: CompanyMandate }) => {
  const { cnpj } = record;
  const { dia, versao } = route.useSearch();
  const { may } = useDesk();
  const [act, setPower] = useInAddress('ato');
  const [amount, setAmount] = useInAddress('valor');
  const [collateral, setCollateral] = useInAddress('garantia');
  const [power, hasCollateral] = [act || loan, collateral !== ''];
  const [asksDay, setAsksDay] = useState(false);

  const [settled] = useDebouncedValue(amount, 300);
  const amountCents = centsOf(settled) ?? undefined;
  const isReadable = settled.trim() === '' || amountCents !== undefined;
  const isCredit = power === loan || power === creditNote;
  const isSecured = isCredit && hasCollateral;
  const answer = useApiQuery('GET /v1/mandates/companies/{cnpj}/signers', {
    path: { cnpj },
    query: {
      power,
      amountCents,
      collateral: isSecured ? 'real_estate' : undefined,
      day: dia,
      reading,
      version: Number(versao) || undefined,
    },
    when: isReadable,
    keep: true,
  });
  const powers = answer.data?.powers ?? [];
  const isOld = answer.isPlaceholderData || settled !== amount;

  return (
    <Panel label="Quem pode assinar" narrow>
      <div className="stack">
        <h2>Quem pode assinar?</h2>
        <SelectField
          label="Ato"
          options={powers.map(({ key, name }) => ({ value: key, name }))}
          value={power}
          onChange={setPower}
        />
        <MoneyField label="Valor" value={amount} onChange={setAmount} />
        {isCredit && powers.some(({ key }) => key === mortgage) && (
          <Checkbox
            label="Com imóvel da empresa em garantia"
            checked={hasCollateral}
            onChange={() => setCollateral(hasCollateral ? '' : 'imovel')}
          />
        )}
        <div role="status" aria-busy={isOld} className={isOld && isReadable ? 'stack old' : 'stack'}>
          {isReadable ? (
            <QueryResult to={answer}>{(data) => <Answer {...data} />}</QueryResult>
          ) : (
            <p className="error">Escreva o valor como 300.000,00.</p>
          )}
        </div>
        {signing.some(({ channel, product }) => channel ?? product) && (
          <small>Alguns canais ou produtos têm regras próprias, que estão em “Por ato e valor”.</small>
        )}
        <div className="actions">
          {may('orders:write') && !dia && !versao && (
            <ButtonLink
              to="/ordens/nova"
              search={{ cnpj, ato: power, valor: amount, garantia: isSecured ? 'imovel' : undefined }}
              variant="default"
              size="xs"
            >
              Criar esta ordem
            </ButtonLink>
          )}
          {!dia && !versao && (
            <Button variant="subtle" size="xs" aria-expanded={asksDay} onClick={() => setAsksDay(!asksDay)}>
              Ver em outra data
            </Button>
          )}
        </div>
        {(asksDay || dia) && !versao && <OtherDay reading={reading} />}
      </div>
      {may('quorum:decide') && may('orders:write') && (
        <small>
          Para testar outras pessoas ou regras, abra o{' '}
          <Link to="/laboratorio" search={{ cnpj }}>
            laboratório
          </Link>
          .
        </small>
      )}
    </Panel>
  );
};
