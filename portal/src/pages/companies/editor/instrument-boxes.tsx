import { Button } from '@mantine/core';
import { useContext, useState } from 'react';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { instrumentKinds, type Names } from '../../../../../src/shared/wording/mandates.ts';
import { AddButton } from '../../../parts/buttons.tsx';
import { Violations } from '../../../parts/field.tsx';
import { Section } from '../../../parts/section.tsx';
import { itemWords } from '../words/entries.ts';
import {
  addEntry,
  addInstrument,
  type EntryList,
  entryLists,
  recordPointer,
  type Tables,
  withInstrument,
  withOnlyRule,
  withRow,
} from './company-form.ts';
import { useEditing } from './controls.tsx';
import { DraftSigning } from './draft-signing.tsx';
import { isGrant } from './entry-fields.ts';
import { reservedActFields } from './reserved-acts.ts';
import { RowBox, RowFields } from './row-box.tsx';
import { type Row, rowsIn, textIn } from './rows.ts';
import { TitleQuestion } from './title-question.tsx';

/**
 * If a list has more entries than this, each stored entry is collapsed to one sentence until the user opens
 * it.
 */
const maxOpen = 12;

type Props = {
  tables: Tables;
  form: Row;
  record: MandateCompany;
  names: Names;
  onChange: (form: Row) => void;
};
type Focus = { rule: number | undefined; onRule: (id: number) => void };

/**
 * Renders each of the company's instruments with its representatives, rules and approvals, followed by the
 * entries that cite no instrument. With `only`, it renders just the last instrument, under that title.
 */
export const InstrumentBoxes = ({ only, ...props }: Props & { only?: string }) => {
  const { tables, form, onChange } = props;
  const { show, choices } = useEditing();
  const [rule, onRule] = useState<number>();
  const instruments = rowsIn(form.values, 'instruments');
  const hasLoose = entryLists.some((list) =>
    rowsIn(form.values, list).some(({ values }) => !values.instrument),
  );

  const boxOf = (row: Row, index: number) => (
    <RowBox
      key={row.id}
      title={only ?? `Instrumento ${index + 1}`}
      about={textIn(row.values, 'id').replace(/^instrumento-\d+$/, '')}
      className="box instrument"
      fields={tables.instruments.fields}
      row={row}
      place={`${recordPointer}/instruments/${index}`}
      onChange={(changed) => onChange(withInstrument(form, row, changed))}
      onRemove={only ? undefined : () => onChange(withInstrument(form, row))}
      onFocus={() => row.values.document && show(textIn(row.values, 'document'))}
    >
      <Entries {...props} instrument={row} rule={rule} onRule={onRule} />
      <RowFields
        fields={reservedActFields(form, row, choices)}
        row={row}
        place={`${recordPointer}/instruments/${index}`}
        onChange={(changed) => onChange(withInstrument(form, row, changed))}
      />
    </RowBox>
  );
  if (only) return instruments.slice(-1).map((row) => boxOf(row, instruments.length - 1));

  return (
    <>
      <Section title="Instrumentos">
        <div className="stack">
          {instruments.map(boxOf)}
          <div className="actions">
            {(['procuracao', 'substabelecimento', 'ata'] as const).map((kind) => (
              <AddButton key={kind} onClick={() => onChange(addInstrument(tables, form, kind))}>
                {instrumentKinds[kind]}
              </AddButton>
            ))}
            <AddButton onClick={() => onChange(addInstrument(tables, form))}>Outro instrumento</AddButton>
          </div>
        </div>
      </Section>
      {(hasLoose || instruments.length === 0) && (
        <Section title="Sem instrumento">
          <div className="stack">
            <Entries {...props} rule={rule} onRule={onRule} />
          </div>
        </Section>
      )}
    </>
  );
};

const Entries = ({ instrument, ...props }: Props & Focus & { instrument?: Row }) => {
  const { tables, form, onChange } = props;
  const id = textIn(instrument?.values ?? {}, 'id');
  return entryLists.map((list) => (
    <div key={list} className="record-list">
      {rowsIn(form.values, list).map(
        (row, index) =>
          row.values.instrument === id && (
            <Entry key={row.id} {...props} list={list} row={row} index={index} />
          ),
      )}
      <div>
        <AddButton onClick={() => onChange(addEntry(tables, form, list, instrument))}>
          {tables[list].one}
        </AddButton>
      </div>
    </div>
  ));
};

const Entry = ({
  tables,
  form,
  record,
  names,
  onChange,
  list,
  row,
  index,
  rule,
  onRule,
}: Props & Focus & { list: EntryList; row: Row; index: number }) => {
  const [isOpen, setOpen] = useState((record[list]?.length ?? 0) <= maxOpen);
  const place = `${recordPointer}/${list}/${index}`;
  const title = `${tables[list].one} ${index + 1}`;
  const isWrong = useContext(Violations).some(({ pointer }) => `${pointer}/`.startsWith(`${place}/`));
  if (row.stored && row.edited.length === 0 && !isOpen && !isWrong)
    return (
      <div className="box folded">
        <p>{itemWords(list, row.stored, names)}</p>
        <Button variant="default" size="xs" aria-label={`Editar ${title}`} onClick={() => setOpen(true)}>
          Editar
        </Button>
      </div>
    );
  const isRule = list === 'rules';
  const cited = rowsIn(form.values, 'instruments').find(({ values }) => values.id === row.values.instrument);
  const opened =
    isRule && cited && isGrant(cited.values) ? [...row.opened, 'binds', 'holdersOnly'] : row.opened;
  return (
    <RowBox
      title={title}
      fields={tables[list].fields}
      row={{ ...row, opened }}
      place={place}
      onChange={(changed) => {
        if (isRule) onRule(row.id);
        onChange(withRow(form, list, row.id, changed));
      }}
      onRemove={() => onChange(withRow(form, list, row.id))}
    >
      {list === 'people' && (
        <TitleQuestion
          row={row}
          record={record}
          onChange={(changed) => onChange(withRow(form, list, row.id, changed))}
        />
      )}
      {isRule && rule === row.id && !row.values.for && (
        <div className="rule-preview" role="status">
          <strong>Quem poderia assinar hoje, só por esta regra</strong>
          <DraftSigning company={withOnlyRule(record, index)} label={`Quem assina pela ${title}`} />
        </div>
      )}
    </RowBox>
  );
};
