import { Button } from '@mantine/core';
import { useMemo, useState } from 'react';
import type { ErasureDetails, Suppression } from '../../../../src/client/openapi.ts';
import { quantity } from '../../../../src/shared/wording/formats.ts';
import { count, day, instantAfterVerb, shortInstant } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { blank, invalid, refuse } from '../../parts/checks.ts';
import { Confirm } from '../../parts/confirm.tsx';
import { AreaField, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Facts, Section } from '../../parts/section.tsx';
import { Verdict } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { useDesk } from '../../session/session.tsx';
import { useDownload } from '../companies/download.ts';
import { holdName, useHolds } from './holds.tsx';
import { OperatorNotes } from './operator-notes.tsx';
import { causesOf, causeWords, everyHalfMinute, requestStates } from './requests.ts';

/** One erasure request: its state, what was kept and why, its receipt, and what has arrived since. */
export const RequestPanel = ({ id, close }: { id: string; close: () => void }) => {
  const found = useApiQuery('GET /v1/privacy/erasures/{id}', { path: { id }, again: everyHalfMinute });

  return (
    <Panel label="Pedido de eliminação" title={found.data?.reference ?? 'Pedido'} close={close}>
      <QueryResult to={found} waiting="Carregando o pedido">
        {(request) => <Details request={request} />}
      </QueryResult>
    </Panel>
  );
};

const headlineOf = (request: ErasureDetails): { title: string; detail: string } => {
  const { state, erasedAt, repeatBecause, repeatedAs, suppression } = request;
  const attended = `Atendido em ${day(erasedAt)}.`;

  switch (state) {
    case 'to_repeat':
      return {
        title: causesOf(request),
        detail: [...new Set(repeatBecause.map((cause) => causeWords[cause].advice))].join(' '),
      };
    case 'kept_in_part':
      return {
        title: 'Há dados que o banco precisa manter',
        detail: `${attended} Nada precisa ser feito agora.`,
      };
    case 'complete':
      return { title: 'Nada desta pessoa precisou ser mantido', detail: attended };
    case 'repeated':
      return {
        title: `Vale o pedido ${repeatedAs}`,
        detail: `${attended} Depois, a eliminação foi repetida.`,
      };
    case 'ended':
      return {
        title: 'Os registros desta pessoa voltaram a ser aceitos',
        detail: `Reenvios liberados por ${suppression.endedBy} ${instantAfterVerb(suppression.endedAt ?? erasedAt)}.`,
      };
  }
};

const Details = ({ request }: { request: ErasureDetails }) => {
  const { may } = useDesk();
  const { id, state, reference, erased, kept, holdIds, toDo, suppression } = request;

  return (
    <>
      <Verdict {...requestStates[state]} {...headlineOf(request)} />
      {toDo.length > 0 && state === 'to_repeat' && (
        <Section title="O que a operação precisa fazer">
          <OperatorNotes lines={toDo} />
        </Section>
      )}
      {kept.length > 0 && <Kept kept={kept} />}
      {holdIds.length > 0 && <HoldsOf holdIds={holdIds} />}
      {erased.length > 0 && (
        <Section title="O que foi eliminado">
          <div className="erased-counts">
            <Facts rows={erased.map((each) => [each.what, count(each.count)])} />
          </div>
        </Section>
      )}
      <Receipt reference={reference} />
      <Returns {...request} />
      {!suppression.endedAt && may('privacy:write') && <Ending id={id} reference={reference} />}
    </>
  );
};

const Kept = ({ kept }: Pick<ErasureDetails, 'kept'>) => (
  <Section title="O que foi mantido" aside={<small>como no comprovante</small>}>
    <ul className="erasure-part">
      {[...Map.groupBy(kept, ({ ground, until }) => `${ground}. Até: ${until}`)].map(([why, records]) => (
        <li key={why}>
          {[...new Set(records.map(({ what }) => what))].map((what) => (
            <p key={what}>
              <strong>{what}</strong>
            </p>
          ))}
          <p className="soft">{why}</p>
        </li>
      ))}
    </ul>
  </Section>
);

const HoldsOf = ({ holdIds }: Pick<ErasureDetails, 'holdIds'>) => (
  <Section title="Guardas legais">
    <QueryResult to={useHolds()}>
      {({ items }) => {
        const inForce = items.filter(({ id }) => holdIds.includes(id));
        const lifted = holdIds.length - inForce.length;

        return (
          <div className="erasure-part">
            {inForce.map((hold) => (
              <p key={hold.id}>
                <strong>{unbroken(holdName(hold))}</strong>, desde {day(hold.since)}: {hold.reason}
              </p>
            ))}
            {lifted > 0 && (
              <p className="soft">{quantity(lifted, 'guarda já encerrada', 'guardas já encerradas')}.</p>
            )}
          </div>
        );
      }}
    </QueryResult>
  </Section>
);

const Receipt = ({ reference }: { reference: string }) => {
  const [cpf, setCpf] = useState('');
  const download = useDownload();
  const send = () =>
    download.run('/v1/privacy/erasure-receipt', {}, { reference, document: cpf.trim() || undefined });

  // The panel's request exists, so only the CPF can be what was not found.
  const isOthers = download.problem?.type === 'not-found';
  const problem = useMemo(
    () =>
      isOthers
        ? invalid([{ pointer: '/document', text: 'Este pedido é de outra pessoa.' }])
        : download.problem,
    [isOthers, download.problem],
  );

  return (
    <Section title="Comprovante">
      <Form send={send} problem={problem} className="stack">
        <TextField
          label="CPF do titular"
          pointer="/document"
          required={false}
          hint="Para constar do comprovante. O Lastro não o guarda."
          maxLength={20}
          value={cpf}
          onChange={setCpf}
        />
        <div>
          <Button type="submit" loading={download.busy}>
            Baixar o comprovante
          </Button>
        </div>
      </Form>
    </Section>
  );
};

const outcomeWords: Record<Suppression['returns'][number]['outcome'], (records: number) => string> = {
  left_out: (records) => quantity(records, 'registro barrado', 'registros barrados'),
  anonymised: (records) => quantity(records, 'registro anonimizado', 'registros anonimizados'),
  stored: (records) => quantity(records, 'registro novo, gravado', 'registros novos, gravados'),
  unchecked: () => 'Sem conferência',
};

/** Says in one sentence what loads do with the person's records. */
const screeningWords = ({ endedAt, blockedAt }: Suppression): string => {
  if (endedAt) return 'As cargas gravam os registros desta pessoa.';
  return blockedAt
    ? `As cargas barram os registros eliminados e, desde ${day(blockedAt)}, também os novos, salvo os que devam ser guardados.`
    : 'As cargas barram os registros eliminados que a origem reenvia, e gravam os novos.';
};

const Returns = ({ suppression, leftOut }: ErasureDetails) => (
  <Section title="O que chegou depois" aside={leftOut > 0 && <small>{count(leftOut)} de fora</small>}>
    <div className="erasure-part">
      <p className="soft">{screeningWords(suppression)}</p>
      {suppression.returns.length === 0 && <p>Nenhum registro desta pessoa.</p>}
      {suppression.returns.map(({ place, outcome, records, lastAt, erasedAt }) => (
        <p key={`${place} ${outcome}`}>
          <strong>{place === 'mandates' ? 'Mandatos' : place}</strong>
          <br />
          {outcomeWords[outcome](records)} <span className="soft">· último: {shortInstant(lastAt)}</span>
          {erasedAt && (
            <>
              <br />
              Eliminado de novo <span className="soft">· {shortInstant(erasedAt)}</span>
            </>
          )}
        </p>
      ))}
    </div>
  </Section>
);

const Ending = ({ id, reference }: { id: string; reference: string }) => {
  const { call } = useDesk();
  const [reason, setReason] = useState<string>();
  const end = useChange(async () => {
    refuse(blank('/reason', reason ?? ''));
    await call('POST /v1/privacy/suppressions/{id}/end', { path: { id }, body: { reason: reason ?? '' } });
  });

  return (
    <div>
      <Button variant="default" size="xs" onClick={() => setReason('')}>
        Voltar a aceitar os registros
      </Button>
      {reason !== undefined && (
        <Confirm
          title={`Voltar a aceitar os registros do pedido ${reference}?`}
          action="Voltar a aceitar"
          {...end}
          onConfirm={end.run}
          onClose={() => setReason(undefined)}
        >
          <p>
            Use se a pessoa errada foi eliminada, ou se ela voltou a ser cliente. As cargas passam a gravar
            todos os registros dela, também os eliminados, e isso não pode ser desfeito.
          </p>
          <AreaField
            label="Motivo"
            pointer="/reason"
            required
            maxLength={1_000}
            value={reason}
            onChange={setReason}
          />
        </Confirm>
      )}
    </div>
  );
};
