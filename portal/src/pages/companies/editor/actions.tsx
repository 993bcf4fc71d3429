import { Button } from '@mantine/core';
import { useSearch } from '@tanstack/react-router';
import { type ReactNode, useState } from 'react';
import type {
  CompanyMandate,
  MandateCompany,
  MandateInstrument,
  MandateRepresentative,
} from '../../../../../src/client/openapi.ts';
import { given, instrumentName } from '../../../../../src/shared/wording/mandates.ts';
import { isoDay } from '../../../format.ts';
import { SwitchField, TextField } from '../../../parts/field.tsx';
import { Notice } from '../../../parts/notice.tsx';
import { useDesk } from '../../../session/session.tsx';
import { useClauseNames } from '../clause-names.ts';
import { useIsClient } from '../links.tsx';
import { approvalWords } from '../words/entries.ts';
import { namesWith } from '../words/phrases.ts';
import { ruleWords } from '../words/rules.ts';
import { freeInstrumentId, recordPointer } from './company-form.ts';
import { useDraftView } from './draft-signing.tsx';
import { instrumentFields, personFields } from './entry-fields.ts';
import { GrantDialog } from './grant.tsx';
import { ProposalDialog } from './proposal-dialog.tsx';
import { appointmentOf, endedWith, replaced, revoked, successorOf, type Target } from './revocation.ts';
import { MoreFields, RowFields } from './row-box.tsx';
import { itemOf, prefilledRow } from './rows.ts';

type Props = { view: CompanyMandate; target: Target };
type DialogProps = Props & { onClose: () => void };

const nameOf = ({ view: { record }, target: { list, index } }: Props): string => {
  if (list === 'instruments') return instrumentName(record.instruments?.[index] ?? {});
  const { name, role } = record.people?.[index] ?? {};
  return `${name} (${role})`;
};

/**
 * Returns labels for the instrument or representative being revoked or replaced, the successor and the new
 * instrument, because these dialogs do not number them as the company editor does.
 */
const labelsOf = ({ view, target }: Props): Record<string, string> => ({
  [`${target.list}/${target.index}`]: nameOf({ view, target }),
  [`people/${view.record.people?.length ?? 0}`]: 'Quem assume',
  [`instruments/${view.record.instruments?.length ?? 0}`]: 'Novo instrumento',
});

/**
 * The buttons that propose to revoke a legal instrument or a representative's powers, to replace a
 * representative, or to renew a power of attorney.
 */
export const EntryActions = (props: Props) => {
  const [action, setAction] = useState<string>();
  const onClose = (): void => setAction(undefined);
  const { may } = useDesk();
  const isClient = useIsClient();
  const { dia } = useSearch({ strict: false });
  const { list, index } = props.target;
  if (isClient || !may('mandates:write') || dia !== undefined) return null;
  if (props.view.states[list][index]?.state === 'revoked') return null;

  const paper = list === 'instruments' ? props.view.record.instruments?.[index] : undefined;
  const words = given([
    list === 'people' && 'Substituir',
    paper?.kind === 'procuracao' && 'Renovar',
    'Revogar',
  ]);
  return (
    <div className="entry-actions">
      {words.map((word) => (
        <Button
          key={word}
          variant="subtle"
          size="compact-xs"
          aria-label={`${word} ${nameOf(props)}`}
          onClick={() => setAction(word)}
        >
          {word}
        </Button>
      ))}
      {action === 'Renovar' && <GrantDialog view={props.view} previous={paper} onClose={onClose} />}
      {action === 'Revogar' && <Revoke {...props} onClose={onClose} />}
      {action === 'Substituir' && <Replace {...props} onClose={onClose} />}
    </div>
  );
};

const Revoke = (props: DialogProps) => {
  const { view, target } = props;
  const [at, setAt] = useState(() => `${new Date().toISOString().slice(0, 19)}.000Z`);
  return (
    <Proposal {...props} title={`Revogar ${nameOf(props)}`} record={revoked(view.record, target, at)}>
      <TextField
        label="Revogada em"
        type="instant"
        required
        hint="Horário de Brasília. Pode ser no passado ou no futuro."
        pointer={`${recordPointer}/${target.list}/${target.index}/revokedAt`}
        value={at}
        onChange={setAt}
      />
    </Proposal>
  );
};

const successorFields = personFields
  .filter(({ name }) => name !== 'revokedAt')
  .map((field) => {
    if (field.name === 'from') return { ...field, label: 'Assume em', required: true };
    return field.name === 'instrument' ? { ...field, isImplied: false, isRare: false } : field;
  });

const Replace = (props: DialogProps) => {
  const { record } = props.view;
  const { index } = props.target;
  const { people = [], instruments = [] } = record;
  const [now] = useState(() => new Date());
  const offered = successorOf(props.view, index, isoDay(now));
  const [person, setPerson] = useState(() => prefilledRow(successorFields, offered));
  const [isNew, setNew] = useState(people[index]?.instrument !== undefined);
  const [source, setSource] = useState(() =>
    prefilledRow(instrumentFields, {
      id: freeInstrumentId(instruments.map(({ id }) => id)),
      ...appointmentOf(record, index),
    }),
  );
  const fields = successorFields.filter(({ name }) => !isNew || name !== 'instrument');
  const own = { fields, row: person, place: `${recordPointer}/people/${people.length}`, onChange: setPerson };
  const next = replaced(record, index, {
    successor: itemOf(fields, person) as MandateRepresentative,
    instrument: isNew ? (itemOf(instrumentFields, source) as MandateInstrument) : undefined,
    now,
  });
  return (
    <Proposal {...props} title={`Substituir ${nameOf(props)}`} record={next}>
      <div className="record-head">
        <strong>Quem assume</strong>
        <small />
        <MoreFields {...own} of="Quem assume" />
      </div>
      <RowFields {...own} />
      <SwitchField label="A nomeação consta de um novo instrumento" checked={isNew} onChange={setNew} />
      {isNew && (
        <RowFields
          fields={instrumentFields}
          row={source}
          place={`${recordPointer}/instruments/${instruments.length}`}
          onChange={setSource}
        />
      )}
    </Proposal>
  );
};

const Ended = ({ view, target, record }: Props & { record: MandateCompany }) => {
  const names = namesWith({ ...view.names, ...useClauseNames() }, view.record);
  // Preview the record with only the revocation applied. A half-typed successor would make the record
  // invalid, and does not affect which instruments, representatives, rules and approvals the revocation ends.
  const revokedAt = record[target.list]?.[target.index]?.revokedAt ?? '';
  const { data } = useDraftView(revoked(view.record, target, revokedAt));
  const { instruments, people, rules, approvals } = endedWith(view, target, data?.states ?? view.states);
  const lines = new Set([
    ...instruments.map(instrumentName),
    ...people.map(({ name, role }) => `Os poderes de ${name} (${role})`),
    ...rules.map((rule) => ruleWords(rule, names)),
    ...approvals.map((approval) => approvalWords(approval, names)),
  ]);
  return (
    lines.size > 0 && (
      <Notice tone="warn" title="Terminam no mesmo instante">
        <ul className="dotted">
          {[...lines].map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      </Notice>
    )
  );
};

const Proposal = ({
  children,
  ...props
}: DialogProps & { title: string; record: MandateCompany; children: ReactNode }) => (
  <ProposalDialog {...props} labels={labelsOf(props)}>
    {children}
    <Ended {...props} />
  </ProposalDialog>
);
