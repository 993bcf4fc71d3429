import { Button } from '@mantine/core';
import { useState } from 'react';
import type { CompanyMandate, MandateInstrument } from '../../../../../src/client/openapi.ts';
import { instrumentName } from '../../../../../src/shared/wording/mandates.ts';
import { AddButton } from '../../../parts/buttons.tsx';
import { nextId } from '../../../parts/next-id.ts';
import { recordPointer } from './company-form.ts';
import { grantorsNeededIn } from './grant-doubts.ts';
import {
  type GrantForm,
  granted,
  holderFields,
  newGrant,
  newHolder,
  paperFields,
  paperPointer,
  renewalOf,
  unanswered,
} from './grant-form.ts';
import { ProposalDialog } from './proposal-dialog.tsx';
import { MoreFields, RowBox, RowFields } from './row-box.tsx';
import { type Row, textIn } from './rows.ts';

export const NewGrantButton = ({ view }: { view: CompanyMandate }) => {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>
        Nova procuração
      </Button>
      {isOpen && <GrantDialog view={view} onClose={() => setOpen(false)} />}
    </>
  );
};

type Props = { view: CompanyMandate; previous?: MandateInstrument | undefined; onClose: () => void };

/** Proposes a new power of attorney, or the renewal of `previous`. */
export const GrantDialog = ({ view, previous, onClose }: Props) => {
  const { record } = view;
  const [form, setForm] = useState<GrantForm>(() => ({
    ...(previous ? renewalOf(record, previous) : newGrant(record)),
    grantorsNeeded: grantorsNeededIn(view),
  }));

  const { holders } = form;
  const another = newHolder(nextId(holders), textIn(holders[0]?.values ?? {}, 'role'));
  const setHolders = (rows: Row[]): void => setForm({ ...form, holders: rows.length > 0 ? rows : [another] });
  const pathOf = (index: number): string => `people/${(record.people?.length ?? 0) + index}`;

  const paper = {
    fields: paperFields(previous, form.grantorsNeeded),
    row: form.paper,
    place: paperPointer(record),
    onChange: (row: Row) => setForm({ ...form, paper: row }),
  };
  const labels = {
    [`instruments/${record.instruments?.length ?? 0}`]: 'Procuração',
    ...Object.fromEntries(holders.map((_, index) => [pathOf(index), `Outorgado ${index + 1}`])),
  };

  return (
    <ProposalDialog
      view={view}
      title={previous ? `Renovar ${instrumentName(previous)}` : 'Nova procuração'}
      record={granted(record, form)}
      labels={labels}
      unanswered={unanswered(record, form)}
      usualReason={previous ? 'Renovação de procuração.' : 'Nova procuração.'}
      attached={textIn(form.paper.values, 'document')}
      onClose={onClose}
    >
      {previous && <p className="soft">A procuração anterior segue valendo até vencer ou ser revogada.</p>}
      {holders.map((row, index) => (
        <RowBox
          key={row.id}
          title={`Outorgado ${index + 1}`}
          fields={holderFields}
          row={row}
          place={`${recordPointer}/${pathOf(index)}`}
          onChange={(changed) => setHolders(holders.with(index, changed))}
          onRemove={() => setHolders(holders.toSpliced(index, 1))}
        />
      ))}
      <div>
        <AddButton onClick={() => setHolders([...holders, another])}>Outorgado</AddButton>
      </div>
      <div className="record-head">
        <strong>O que a procuração diz</strong>
        <small />
        <MoreFields {...paper} of="Procuração" />
      </div>
      <RowFields {...paper} />
    </ProposalDialog>
  );
};
