import { Button } from '@mantine/core';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { and, type Names, named } from '../../../../../src/shared/wording/mandates.ts';
import { fieldId } from '../../../parts/field.tsx';
import { Notice } from '../../../parts/notice.tsx';
import type { Sentence } from '../../../parts/paper/sentences.ts';
import { lineKey } from '../proposal/entry-key.ts';
import { quotationOf } from '../proposal/from-paper.ts';
import styles from './editor.module.css';
import { EntryList } from './entry-list.tsx';
import { type Unmentioned, unmentionedActs, withGeneralSigners, withLegalDefault } from './open-questions.ts';
import { AttorneysTerm, markedPapers, PaperMarks } from './paper-marks.tsx';
import { RowErrors } from './row-box.tsx';
import { type Row, rowsIn } from './rows.ts';
import type { Converted, Editor } from './use-editor.ts';

const unconvertedWords: Names = {
  limits_moved:
    'Os limites dos procuradores passam para cada pessoa. Informe-os também a cada novo procurador.',
  scope_dropped:
    'Ficam de fora os atos que uma procuração dava só em alguns canais ou produtos, ou só com valor.',
};

const ConversionNotice = ({ isApplied, affected, unconverted }: Converted) =>
  isApplied ? (
    <Notice
      tone={affected.length + unconverted.length > 0 ? 'warn' : 'off'}
      title="Esta alteração também converte as regras da empresa"
    >
      <p>
        Cada regra passa a dizer se permite, exige ou veda.{' '}
        {affected.length > 0
          ? `Onde havia duas leituras vale a mais restrita, e muda quem assina por ${and.format(affected)}. Confira com o documento.`
          : 'A conversão não muda quem assina.'}
      </p>
      {unconverted.map((code) => (
        <p key={code}>{unconvertedWords[code]}</p>
      ))}
    </Notice>
  ) : (
    <Notice tone="warn" title="Estas regras não puderam ser convertidas automaticamente">
      <p>
        Para mudar quem assina, reescreva cada regra marcada. Uma exigência ou vedação nova pode entrar sem
        isso.
      </p>
    </Notice>
  );

const UnmentionedQuestion = ({
  editor,
  question,
  left,
}: {
  editor: Editor;
  question: Unmentioned;
  left: readonly Sentence[];
}) => {
  const { form, names, add, onChange } = editor;
  const { name, acts, instrument, pointer } = question;
  const id = fieldId(pointer);
  const sentence = left.find(({ topics }) => topics.some((topic) => topic === name));
  const answers = {
    'Tem cláusula própria': () =>
      add('rules', instrument, { power: acts, ...(sentence && quotationOf(sentence)) }),
    'Não fala disso': () => onChange(withLegalDefault(form, question)),
    'Permite, como os demais atos': () => onChange(withGeneralSigners(form, question)),
  };

  return (
    <fieldset id={id} tabIndex={-1} className={styles.question} aria-labelledby={`${id}-nome`}>
      <strong id={`${id}-nome`}>O que o documento diz sobre {named(acts, names).toLowerCase()}?</strong>
      <small>
        Poderes gerais em regra não incluem isso. Se ele não fala, cada ordem espera uma autorização.
      </small>
      <div className="actions">
        {Object.entries(answers).map(([label, answer]) => (
          <Button key={label} variant="default" size="xs" onClick={answer}>
            {label}
          </Button>
        ))}
      </div>
      <RowErrors place={pointer} />
    </fieldset>
  );
};

type Props = {
  editor: Editor;
  within?: Row;
  /** The record that will be sent, if it differs from the editor's. */
  proposed?: MandateCompany;
};

/** The clauses entered so far, and the papers' marked sentences that none of them quotes. */
export const Clauses = ({ editor, within, proposed = editor.record }: Props) => {
  const { form, choices, converted, opened } = editor;
  const isEditing = rowsIn(form.values, 'rules').some(({ id }) => opened.includes(lineKey('rules', id)));
  const quotations = proposed.rules?.flatMap(({ text }) => text ?? []) ?? [];
  const papers = markedPapers(editor, quotations, within);

  return (
    <div className={styles.part}>
      {converted && <ConversionNotice {...converted} />}
      <EntryList editor={editor} list="rules" within={within} />
      {papers.map((marked) => (
        <PaperMarks
          key={marked.reference}
          editor={editor}
          marked={marked}
          isNamed={papers.length > 1}
          isEditing={isEditing}
        />
      ))}
      {!isEditing &&
        papers.map((marked) => <AttorneysTerm key={marked.reference} editor={editor} marked={marked} />)}
      {!isEditing &&
        unmentionedActs(proposed, form, choices).map((question) => (
          <UnmentionedQuestion
            key={question.pointer}
            editor={editor}
            question={question}
            left={papers.find(({ instrument }) => instrument.id === question.instrument.id)?.left ?? []}
          />
        ))}
    </div>
  );
};
