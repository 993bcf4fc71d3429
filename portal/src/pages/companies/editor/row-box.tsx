import { Button, Menu } from '@mantine/core';
import { useContext } from 'react';
import { AddButton, RemoveButton } from '../../../parts/buttons.tsx';
import { fieldId, Violations } from '../../../parts/field.tsx';
import { nextId } from '../../../parts/next-id.ts';
import classes from '../companies.module.css';
import { Control, useEditing } from './controls.tsx';
import { isMissingFrom } from './in-paper.ts';
import { KnownPerson } from './known-person.tsx';
import { edit, type Field, fieldsFor, newRow, type Row, reveal, rowsIn } from './rows.ts';

export type RowProps = {
  fields: readonly Field[];
  row: Row;
  /** JSON pointer of the row in the request. */
  place: string;
  onChange: (row: Row) => void;
};

const wide: readonly Field['control'][] = ['long', 'flag', 'document', 'list'];

/** Renders the visible fields of a row. */
export const RowFields = ({ fields, row, place, onChange }: RowProps) => {
  const { choices, texts, doubted } = useEditing();
  return (
    <div className={classes.recordFields}>
      {fieldsFor(fields, row).shown.map((field) => {
        const { name, rows, control, isWide } = field;
        const change = (value: Row['values'][string]): void => onChange(edit(row, field, value, choices));
        const pointer = `${place}/${name}`;
        return (
          <div key={name} className={isWide || wide.includes(control) ? classes.wide : undefined}>
            {rows ? (
              <List {...rows} rows={rowsIn(row.values, name)} place={pointer} onChange={change} />
            ) : (
              <Control
                field={field}
                values={row.values}
                pointer={pointer}
                isMissing={isMissingFrom(texts, field, row, doubted)}
                onChange={change}
              />
            )}
          </div>
        );
      })}
      {fields.some(({ name }) => name === 'cpf') && <KnownPerson row={row} onChange={onChange} />}
    </div>
  );
};

/** A menu of a row's hidden, rarely used fields. Choosing one reveals and focuses it. */
export const MoreFields = ({
  fields,
  row,
  place,
  onChange,
  of,
  label = 'Mais campos',
}: RowProps & { of: string; label?: string }) => {
  const { closed } = fieldsFor(fields, row);
  const open = (field: Field): void => {
    onChange(reveal(row, field));
    window.requestAnimationFrame(() => {
      const shown = window.document.getElementById(
        fieldId(`${place}/${field.name}${field.rows ? '/0' : ''}`),
      );
      (shown?.querySelector<HTMLElement>('input, select, textarea') ?? shown)?.focus();
    });
  };
  if (closed.length === 0) return null;
  return (
    <Menu position="bottom-end" withinPortal={false} withInitialFocusPlaceholder={false}>
      <Menu.Target>
        <Button variant="subtle" size="compact-xs" aria-label={`${label}: ${of}`}>
          {label}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {closed.map((field) => (
          <Menu.Item key={field.name} onClick={() => open(field)}>
            {field.label}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
};

/** The errors at a JSON pointer that has no input of its own. */
export const RowErrors = ({ place }: { place: string }) => {
  const wrong = useContext(Violations).filter(({ pointer }) => pointer === place);
  return [...new Set(wrong.map(({ text }) => text))].map((words) => (
    <p key={words} className="mantine-InputWrapper-error error">
      {words}
    </p>
  ));
};

/** A titled box with a row's fields, and the errors that concern the row as a whole. */
export const RowBox = ({
  title,
  className = 'box',
  onRemove,
  ...props
}: RowProps & {
  title: string;
  className?: string;
  onRemove: (() => void) | undefined;
}) => {
  const id = fieldId(props.place);
  return (
    <fieldset id={id} className={`${classes.recordBox} ${className}`} aria-labelledby={`${id}-nome`}>
      <div className={classes.recordHead}>
        <strong id={`${id}-nome`}>{title}</strong>
        <small />
        <MoreFields {...props} of={title} />
        {onRemove && <RemoveButton what={title} onClick={onRemove} />}
      </div>
      <RowErrors place={props.place} />
      <RowFields {...props} />
    </fieldset>
  );
};

const List = ({
  one,
  add = one,
  fields,
  rows,
  place,
  onChange,
}: NonNullable<Field['rows']> & { rows: readonly Row[]; place: string; onChange: (rows: Row[]) => void }) => (
  <div className={classes.recordList}>
    {rows.map((row, index) => (
      <RowBox
        key={row.id}
        title={`${one} ${index + 1}`}
        className={classes.nested}
        fields={fields}
        row={row}
        place={`${place}/${index}`}
        onChange={(changed) => onChange(rows.with(index, changed))}
        onRemove={() => onChange(rows.toSpliced(index, 1))}
      />
    ))}
    <div>
      <AddButton onClick={() => onChange([...rows, newRow(fields, nextId(rows))])}>{add}</AddButton>
    </div>
  </div>
);
