import { Button } from '@mantine/core';
import { useDebouncedValue } from '@mantine/hooks';
import { getRouteApi, Link, useLocation, useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import type { MandateDocument, MandateRecords } from '../../../../src/client/openapi.ts';
import { withNewAddress } from '../../../../src/shared/wording/addresses.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import { Missing } from '../../frame/missing.tsx';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { mistakeIf, refuse, shortReason } from '../../parts/checks.ts';
import { AreaField, type Option, Violations } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { FormErrors } from '../../parts/form-errors.tsx';
import { InviteAgain } from '../../parts/invite-again.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Page, Panel } from '../../parts/page.tsx';
import { QueryResult } from '../../parts/query-result.tsx';
import { useDraft } from '../../session/drafts.ts';
import { useDesk } from '../../session/session.tsx';
import { type Rejected, RejectionNotice, useRejected } from '../companies/rejected.tsx';
import { Part } from '../new-order/fields.tsx';
import { grantsFormOf, grantsOf } from './attorney-form.ts';
import { Attorneys } from './attorneys.tsx';
import { RecordDifferences } from './differences.tsx';
import { type FieldSpec, kindOfSlug, type RecordKind, recordKinds } from './kinds.ts';
import { RecordField } from './record-field.tsx';
import { recordOf, type StoredRecord, valuesOf, valueWords } from './record-values.ts';

const route = getRouteApi('/cadastros/$tipo');

type Loaded = {
  /** The record's version, or 0 if it is not stored yet. */
  version: number;
  record: StoredRecord;
  builtIn?: StoredRecord | null;
  documents?: readonly MandateDocument[];
};

const KindLink = ({ kind }: { kind: RecordKind }) => (
  <Link to="/cadastros" search={{ aba: recordKinds[kind].slug }} activeOptions={{ exact: true }}>
    Áreas e tabelas / {recordKinds[kind].plural}
  </Link>
);

/**
 * Proposes a new record, or a change to one: a bank department (area), individual, power, platform or
 * signature method.
 */
export const EditRecordPage = () => {
  const kind = kindOfSlug(route.useParams().tipo);
  const { item } = route.useSearch();
  const { person } = useLocation().state;
  const key = kind === 'people' ? person?.cpf : item;
  const catalog = useApiQuery('GET /v1/mandates/catalog');
  const areas = useApiQuery('GET /v1/mandates/areas', { when: kind === 'areas' && key !== undefined });
  const people = useApiQuery('POST /v1/mandates/people/lookup', {
    body: { cpf: key ?? '' },
    when: kind === 'people' && key !== undefined,
  });
  const { rejected, ...change } = useRejected();
  if (!kind) return <Missing />;
  const own = kind === 'areas' ? areas : people;
  const source = catalog.data && key !== undefined && (kind === 'areas' || kind === 'people') ? own : catalog;
  if (!catalog.data || !source.data || !change.isReady)
    return (
      <Page title="Cadastro" above={<KindLink kind={kind} />}>
        <QueryResult<unknown> to={change.isReady ? source : change.answer} waiting="Carregando o cadastro">
          {() => null}
        </QueryResult>
      </Page>
    );
  const find = (known: typeof catalog.data): Loaded | undefined => {
    if (key === undefined)
      return { version: 0, record: kind === 'areas' && !known.canNotify ? { notify: false } : {} };
    if (kind === 'people')
      return people.data && { ...people.data, record: people.data.record ?? { ...person } };
    if (kind === 'areas') return areas.data?.items.find(({ record }) => record.id === key);
    const disabled = kind === 'powers' && known.disabledPowers?.find((one) => one.key === key);
    if (disabled) return { version: 0, record: disabled };
    return known[kind].find(({ record }) => record.key === key);
  };
  const stored = find(catalog.data);
  if (!stored) return <Missing />;
  const loaded = rejected
    ? { ...stored, version: rejected.correction.version, record: rejected.correction.content }
    : stored;
  const draftName = `cadastro ${kind} ${rejected?.id ?? key} ${loaded.version}`;
  return (
    <Editor
      key={draftName}
      draftName={draftName}
      kind={kind}
      loaded={loaded}
      isNew={key === undefined}
      rejected={rejected}
    />
  );
};

/**
 * Returns a lookup of a select field's options: the records stored in Lastro, and those of a partner system
 * if there is one.
 */
const useOptions = (): ((spec: Pick<FieldSpec, 'options'>) => Option[]) => {
  const { may } = useDesk();
  const catalog = useApiQuery('GET /v1/mandates/catalog').data;
  const domains = useApiQuery('GET /v1/domains', { when: may('orders:read') }).data;
  return ({ options = {} }) => {
    const named =
      typeof options === 'string'
        ? [...(catalog?.[options] ?? []).map(({ record }) => record), ...(domains?.[options] ?? [])].map(
            ({ key, name }) => [key, name] as const,
          )
        : Object.entries(options);
    return [...new Map(named)].map(([value, name]) => ({ value, name }));
  };
};

/**
 * If the record overrides one that Lastro ships with, such as a standard power or platform, shows the shipped
 * value of this field as its default.
 */
const withDefault = (spec: FieldSpec, { builtIn }: Loaded): FieldSpec =>
  builtIn?.[spec.name] === undefined || spec.required
    ? spec
    : { ...spec, unset: valueWords(spec, builtIn[spec.name], {}) };

/** The API keeps a death or an incapacity that a record omits, so a field that the user has emptied says so. */
const withLifts = (stored: StoredRecord, edited: StoredRecord): StoredRecord => ({
  ...(stored['deceased'] === true && !edited['diedOn'] && { deceased: false }),
  ...(stored['diedOn'] !== undefined && { diedOn: false }),
  ...(stored['capacity'] !== undefined && { capacity: 'full' }),
  ...edited,
});

const Editor = ({
  kind,
  loaded,
  isNew,
  draftName,
  rejected,
}: {
  kind: RecordKind;
  loaded: Loaded;
  isNew: boolean;
  draftName: string;
  rejected: Rejected | undefined;
}) => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const optionsOf = useOptions();
  const { key, newOne, parts } = recordKinds[kind];
  const draft = useDraft(draftName, () => ({
    values: valuesOf(kind, loaded.record),
    grants: grantsFormOf(loaded.record),
    reason: rejected?.reason ?? '',
  }));
  const { values, reason, grants = grantsFormOf(loaded.record) } = draft.state;
  const record: StoredRecord = withLifts(loaded.record, { ...recordOf(kind, values), ...grantsOf(grants) });
  const owner = { cpf: String(record['cpf']), documents: loaded.documents ?? [] };
  const records = { [kind]: [record] } as MandateRecords;
  const [invites, setInvites] = useState(true);
  const changesAddress = withNewAddress([loaded.record], isNew ? [] : (records.people ?? [])).length > 0;
  const pointerOf = (name: string): string => `/records/${kind}/0/${name}`;
  const send = useChange(async () => {
    const required = Object.values(parts)
      .flat()
      .filter((spec) => spec.required && (isNew || spec.name !== key));
    refuse(
      required.flatMap(({ name }) =>
        mistakeIf(record[name] === undefined, pointerOf(name), violationText('required')),
      ),
      shortReason(reason),
    );

    const basedOn = { [String(record[key] ?? '')]: loaded.version };
    const { id } = await call('POST /v1/mandates/changes', {
      body: { records, basedOn, reason, resubmits: rejected?.id, inviteAgain: changesAddress && invites },
    });
    draft.forget();
    await navigate({ to: '/empresas/alteracoes/$changeId', params: { changeId: id } });
  });
  const fieldOf = (spec: FieldSpec) =>
    spec.name === key && !isNew ? null : (
      <RecordField
        key={spec.name}
        spec={withDefault(spec, loaded)}
        pointer={pointerOf(spec.name)}
        value={values[spec.name] ?? ''}
        onChange={(value) =>
          draft.update((state) => ({ ...state, values: { ...state.values, [spec.name]: value } }))
        }
        options={optionsOf(spec)}
        owner={owner}
      />
    );
  return (
    <Violations value={send.problem?.violations ?? []}>
      <Form send={send.run} className="panel-form">
        <Page
          title={isNew ? newOne : String(loaded.record['name'])}
          above={<KindLink kind={kind} />}
          about={!isNew && `${kind === 'people' ? 'CPF' : 'Código'} ${values[key]}`}
          panel={
            <Proposal
              kind={kind}
              records={records}
              isNamed={Boolean(record[key] && record['name'])}
              busy={send.busy}
              reason={reason}
              setReason={(text) => draft.setState({ values, grants, reason: text })}
            />
          }
        >
          {rejected && <RejectionNotice change={rejected} />}
          {send.problem?.type === 'conflict' ? (
            <Conflict isNew={isNew} />
          ) : (
            <FormErrors problem={send.problem} />
          )}
          {Object.entries(parts).map(([title, specs]) => (
            <Part key={title} title={title}>
              <div className="columns">{specs.map(fieldOf)}</div>
            </Part>
          ))}
          {kind === 'people' && (
            <Attorneys
              form={grants}
              onChange={(changed) => draft.update((state) => ({ ...state, grants: changed }))}
              owner={owner}
              powers={optionsOf({ options: 'powers' })}
              channels={optionsOf({ options: 'platforms' })}
            />
          )}
          {changesAddress && <InviteAgain checked={invites} onChange={setInvites} />}
        </Page>
      </Form>
    </Violations>
  );
};

const Conflict = ({ isNew }: { isNew: boolean }) => (
  <Notice tone="bad" title="A proposta não foi enviada">
    <p>
      {isNew
        ? 'Este cadastro já existe. Abra-o na lista para alterá-lo.'
        : 'Nada foi alterado, ou o cadastro mudou enquanto você editava.'}
    </p>
  </Notice>
);

type ProposalProps = {
  kind: RecordKind;
  records: MandateRecords;
  isNamed: boolean;
  busy: boolean;
  reason: string;
  setReason: (reason: string) => void;
};

const Proposal = ({ kind, records, isNamed, busy, reason, setReason }: ProposalProps) => {
  const [settled] = useDebouncedValue(JSON.stringify(records), 500);
  const { data, error } = useApiQuery('POST /v1/mandates/changes/preview', {
    body: { records: JSON.parse(settled) },
    keep: true,
    when: isNamed,
  });
  const preview = error ? undefined : data?.records[0];
  return (
    <Panel
      label="Proposta"
      foot={
        <div className="create">
          <Button type="submit" loading={busy}>
            Enviar para aprovação
          </Button>
          <p className="faint">Só passa a valer quando outra pessoa aprovar.</p>
        </div>
      }
    >
      <AreaField
        label="Motivo"
        pointer="/reason"
        required
        maxLength={4_000}
        value={reason}
        onChange={setReason}
      />
      {preview?.needsOutsideApprover && (
        <Notice tone="warn" title="Esta alteração afrouxa os limites da área">
          <p>Só pode aprovar quem é de fora da área, ou um administrador.</p>
        </Notice>
      )}
      {preview ? (
        <RecordDifferences kind={kind} preview={preview} names={data?.names ?? {}} />
      ) : (
        <p className="soft">
          {data && !error ? 'Nada foi alterado ainda.' : 'Preencha os campos para ver o que muda.'}
        </p>
      )}
    </Panel>
  );
};
