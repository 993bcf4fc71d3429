import { Button, Checkbox } from '@mantine/core';
import { useState } from 'react';
import type { CreditModel, CreditModelVersions } from '../../../../src/client/openapi.ts';
import { day } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { AreaField } from '../../parts/field.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { type Column, Table } from '../../parts/table.tsx';
import { useDesk } from '../../session/session.tsx';
import { EffectPreview } from './effect.tsx';
import { decimal } from './model-figures.ts';

type Version = CreditModelVersions['items'][number];

/**
 * Lists a model's versions and whether each passes the promotion gate, with buttons to promote or roll back.
 */
export const Versions = ({ model: { model, champion, formerChampion } }: { model: CreditModel }) => {
  const { may } = useDesk();
  const [next, setNext] = useState<Version | 'before'>();
  const columns: readonly Column<Version>[] = [
    {
      name: 'Versão',
      of: ({ number, role }) => (
        <>
          {number} {role === 'challenger' && <small className="wide-only">desafiante</small>}
        </>
      ),
    },
    { name: 'Treinada', className: 'unbroken wide-only', of: ({ trainedAt }) => day(trainedAt) },
    { name: 'AUC', className: 'number wide-only', of: ({ evaluation }) => decimal(evaluation.auc, 3) },
    {
      name: 'Critérios',
      className: 'unbroken',
      of: ({ objections }) => (
        <StateWord tone={objections.length > 0 ? 'bad' : 'good'}>
          {objections.length > 0 ? 'Não atende' : 'Atende'}
        </StateWord>
      ),
    },
    {
      name: 'Validação',
      of: ({ number }) => (
        <a
          href={`/v1/models/${encodeURIComponent(model)}/versions/${number}/report`}
          target="_blank"
          rel="noreferrer"
        >
          Relatório<span className="hidden"> da versão {number}</span>
        </a>
      ),
    },
    {
      name: 'O que fazer',
      head: <span className="hidden">O que fazer</span>,
      className: 'number',
      of: (version) =>
        version.role === 'champion' ? (
          <span className="soft">decide</span>
        ) : (
          may('models:write') && (
            <Button variant="subtle" size="xs" onClick={() => setNext(version)}>
              Promover<span className="hidden"> a versão {version.number}</span>
            </Button>
          )
        ),
    },
  ];
  return (
    <Section
      title="Versões"
      aside={
        champion &&
        may('models:write') && (
          <Button variant="subtle" size="xs" onClick={() => setNext('before')}>
            Voltar à anterior
          </Button>
        )
      }
    >
      <QueryResult to={useApiQuery('GET /v1/models/{model}/versions', { path: { model } })}>
        {({ items }) => <Table items={items} keyOf={({ number }) => number} columns={columns} />}
      </QueryResult>
      {next && (
        <Change
          model={model}
          version={next === 'before' ? undefined : next}
          champion={champion?.number}
          formerChampion={formerChampion}
          close={() => setNext(undefined)}
        />
      )}
    </Section>
  );
};

/** Confirms a promotion or rollback: shows the gate's objections and requires a reason. */
const Change = ({
  model,
  version,
  champion,
  formerChampion,
  close,
}: {
  model: string;
  /** The version to promote, or undefined to roll back to the previous champion. */
  version: Version | undefined;
  champion: number | undefined;
  formerChampion: number | undefined;
  close: () => void;
}) => {
  const { call } = useDesk();
  const [reason, setReason] = useState('');
  // Send the champion that the user saw, so that retrying a rollback after a lost response does not roll back
  // twice.
  const [seen] = useState(champion);
  const [next] = useState(version?.number ?? formerChampion);
  const [overrule, setOverrule] = useState<string[]>([]);
  const objections = version?.objectionIds ?? [];
  const change = useChange(async () => {
    const path = { model };
    if (version)
      await call('POST /v1/models/{model}/promote', {
        path,
        body: { version: version.number, reason, overrule },
      });
    else await call('POST /v1/models/{model}/rollback', { path, body: { reason, champion: seen } });
    close();
  });
  return (
    <Dialog
      opened
      onClose={close}
      title={version ? `Promover a versão ${version.number}?` : 'Voltar à versão que decidia antes?'}
      actions={
        <>
          <Button variant="default" onClick={close} disabled={change.busy}>
            Manter como está
          </Button>
          <Button
            type="submit"
            onClick={() => void change.run()}
            loading={change.busy}
            disabled={reason.trim() === '' || objections.some((id) => !overrule.includes(id))}
          >
            {version ? 'Promover' : 'Voltar'}
          </Button>
        </>
      }
    >
      <div className="stack">
        <p>Ela decide as próximas propostas de {model}. As decisões já tomadas não mudam.</p>
        {next !== undefined && <EffectPreview model={model} version={next} />}
        {objections.length > 0 && (
          <Checkbox.Group
            label="Ela não atende aos critérios. Marque cada objeção pela qual você responde:"
            value={overrule}
            onChange={setOverrule}
          >
            {objections.map((id, at) => (
              <Checkbox key={id} value={id} label={version?.objectionWords[at]} mt="xs" />
            ))}
          </Checkbox.Group>
        )}
        <AreaField label="Por quê" required maxLength={2_000} value={reason} onChange={setReason} />
        {change.problem &&
          (!version && change.problem.type === 'conflict' ? (
            <p className="error">Nenhuma outra versão decidiu antes.</p>
          ) : (
            <ProblemNotice problem={change.problem} />
          ))}
      </div>
    </Dialog>
  );
};
