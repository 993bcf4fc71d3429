import { useState } from 'react';
import type { MandateChange, MandateRepresentative, MandateRule } from '../../../../src/client/openapi.ts';
import { wholeDocument } from '../../format.ts';
import { SelectField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { PaperView } from '../../parts/paper/paper-view.tsx';
import { MarkedSentences, Passage } from '../../parts/paper/passages.tsx';
import { unquoted } from '../../parts/paper/sentences.ts';
import { findAll, findWhole } from '../../parts/paper/text.ts';
import { type Paper, usePaper } from '../../parts/paper/use-paper.ts';
import { Section } from '../../parts/section.tsx';
import { StateWord } from '../../parts/state.tsx';
import { useClauseNames } from './clause-names.ts';
import { documentAddress } from './links.tsx';
import { ruleWords } from './words/rules.ts';

type Cited = { cnpj: string; reference: string; name: string };

/** Returns the document that supports a change, then those that its new and edited entries cite. */
const citedBy = ({ document, records }: MandateChange): Cited[] => {
  const supporting = document ? [{ ...document, reference: `sha256:${document.sha256}` }] : [];
  const ofEntries = records
    .filter(({ kind }) => kind === 'companies')
    .flatMap(({ key: cnpj, differences, names }) =>
      differences
        .flatMap(({ after }) => [after?.document, after?.documents].flat())
        .filter((reference) => typeof reference === 'string')
        .map((reference) => ({ cnpj, reference, name: names[reference] ?? 'Arquivo anexado' })),
    );

  return [...supporting, ...ofEntries].filter(
    ({ reference }, index, all) => all.findIndex((one) => one.reference === reference) === index,
  );
};

/** The papers that the approver compares a change with, one of which is open. */
export const useChangePapers = (change: MandateChange) => {
  const [chosen, choose] = useState('');
  const documents = citedBy(change);
  const shown = documents.find(({ reference }) => reference === chosen) ?? documents[0];
  const paper = usePaper(
    shown && {
      key: shown.reference,
      name: shown.name,
      address: documentAddress(shown.cnpj, shown.reference.replace('sha256:', '')),
    },
  );
  return { documents, choose, paper };
};

export const ChangeDocuments = ({ documents, choose, paper }: ReturnType<typeof useChangePapers>) =>
  paper.source ? (
    <>
      {documents.length > 1 && (
        <SelectField
          label="Documento"
          required
          value={paper.source.key}
          options={documents.map(({ reference, name }) => ({ value: reference, name }))}
          onChange={choose}
        />
      )}
      <PaperView paper={paper} />
    </>
  ) : (
    <p className="soft">Nenhum documento foi anexado.</p>
  );

/** Returns the new and edited entries of a change, without those whose new instrument cites another file. */
const entriesFor = ({ records }: MandateChange, reference: string) => {
  const differences = records.flatMap((record) => (record.kind === 'companies' ? record.differences : []));
  const ofOtherFiles = differences.flatMap(({ section, after }) =>
    section === 'instruments' && after?.document && after.document !== reference ? [after.id] : [],
  );
  const own = differences.filter(({ after }) => after && !ofOtherFiles.includes(after.instrument));

  return {
    // A rule that only ends, and a person who keeps their name, come from an earlier paper.
    rules: own.flatMap(({ section, before, after }) =>
      section === 'rules' && (!before || before.until === after?.until) ? [after as MandateRule] : [],
    ),
    people: own.flatMap(({ section, before, after }) =>
      section === 'people' && before?.name !== after?.name ? [after as MandateRepresentative] : [],
    ),
  };
};

const Quotation = ({ paper, text }: { paper: Paper; text: string | undefined }) => {
  if (!text) return <small>Não cita frase do documento.</small>;

  const [span] = paper.reading ? findAll(paper.reading.text, text) : [];
  return span ? (
    <Passage paper={paper} at={span}>
      “{text}”
    </Passage>
  ) : (
    <>
      <p>“{text}”</p>
      <StateWord tone="warn">Não consta assim do documento</StateWord>
    </>
  );
};

/** Sets a change against its paper: each rule beside its sentence, and what the paper says that no rule quotes. */
export const PaperComparison = ({ change, paper }: { change: MandateChange; paper: Paper }) => {
  const clauses = useClauseNames();
  const { source, reading } = paper;
  if (!source || !reading) return null;

  const names = Object.assign({}, clauses, ...change.records.map((record) => record.names), change.names);
  const { rules, people } = entriesFor(change, source.key);
  const absent = people
    .flatMap(({ name, cpf, cnpj = '' }) => [name, wholeDocument(cpf ?? cnpj)])
    .filter((value) => !findWhole(reading.text, value));
  const left = unquoted(
    reading.sentences,
    [...rules, ...people].flatMap(({ text }) => text ?? []),
  );

  return (
    <>
      {absent.length > 0 && (
        <Notice tone="warn" title="Não consta do texto do documento">
          <p>{[...new Set(absent)].join('; ')}</p>
        </Notice>
      )}
      {rules.length > 0 && (
        <Section title="Cada regra e a sua frase">
          <ul className="lines sentences mandate-lines">
            {rules.map(({ text, ...rule }) => (
              <li key={JSON.stringify([rule, text])}>
                <p>
                  <strong>{ruleWords(rule, names)}</strong>
                </p>
                <Quotation paper={paper} text={text} />
              </li>
            ))}
          </ul>
        </Section>
      )}
      {left.length > 0 && (
        <Section title="Frases sobre poderes que nenhuma regra desta proposta cita">
          <MarkedSentences paper={paper} sentences={left} />
        </Section>
      )}
    </>
  );
};
