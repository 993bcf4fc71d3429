import { TextInput } from '@mantine/core';
import { plainDocument } from '../../../format.ts';
import { withRow } from './company-form.ts';
import styles from './editor.module.css';
import type { EntryProps } from './entry-card.tsx';
import { type Row, textIn, withValue } from './rows.ts';
import { TermOffer } from './term-offer.tsx';
import { TitleQuestion } from './title-question.tsx';

/**
 * Shows the inputs that stay visible when a person's row is collapsed. They ask whether a role such as `presidente`
 * also counts as `diretor`, and for a new person's term of office and e-mail address.
 */
export const PersonQuestions = ({ editor, row }: EntryProps) => {
  const onChange = (changed: Row): void => editor.onChange(withRow(editor.form, 'people', row.id, changed));
  const email = textIn(row.values, 'email');
  const isCompany = plainDocument(textIn(row.values, 'cpf')).length === 14;

  return (
    <div className={styles.personQuestions}>
      <TitleQuestion row={row} record={editor.record} onChange={onChange} />
      <TermOffer paper={editor.paper} row={row} onChange={onChange} />
      {!row.stored && !isCompany && (
        <TextInput
          size="xs"
          type="email"
          placeholder="E-mail"
          aria-label={`E-mail de ${textIn(row.values, 'name')}`}
          description={email.trim() === '' && 'Sem e-mail, não recebe o convite para assinar'}
          inputWrapperOrder={['input', 'description']}
          value={email}
          onChange={({ target }) => onChange(withValue(row, 'email', target.value))}
        />
      )}
    </div>
  );
};
