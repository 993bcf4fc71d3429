import { useState } from 'react';
import type { MandateChange, MandateRepresentative, MandateRule } from '../../../../src/client/openapi.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { SelectField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { PaperView } from '../../parts/paper/paper-view.tsx';
import { MarkedSentences, Passage } from '../../parts/paper/passages.tsx';
import { unquoted } from '../../parts/paper/sentences.ts';
import { findAll } from '../../parts/paper/text.ts';
import { type Paper, usePaper } from '../../parts/paper/use-paper.ts';
import { StateWord } from '../../parts/state.tsx';
import { unbroken } from '../../parts/unbroken.tsx';
import { absentValues, citedBy, entriesFor } from './change-papers.ts';
import { Collapsed } from './change-parts.tsx';
import { useClauseNames } from './clause-names.ts';
import { documentAddress } from './links.tsx';
import { AnotherCompany } from './proposal/offers.tsx';
import { ruleWords } from './words/rules.ts';

/** The papers that the approver compares a change with, one of which is open. */
export const useChangePapers = (change: MandateChange) => {
  const [chosen, choose] = useState('');
  const corrected = change.records.find(
    ({ kind, basedOn }) => change.isCorrection && kind === 'companies' && basedOn > 0,
  );
  const { data: stored, isLoading } = useApiQuery('GET /v1/mandates/companies/{cnpj}', {
    path: { cnpj: corrected?.key ?? '' },
    when: corrected !== undefined,
  });

  const documents = citedBy(change, stored);
  const shown = documents.find(({ reference }) => reference === chosen) ?? documents[0];
  const paper = usePaper(
    shown && {
      key: shown.reference,
      name: shown.name,
      address: documentAddress(shown.cnpj, shown.reference.replace('sha256:', '')),
    },
  );
  const company = change.records.find(({ key }) => key === shown?.cnpj);
  return { documents, choose, paper, company, stored, isLoading };
};

type Papers = ReturnType<typeof useChangePapers>;

export const ChangeDocuments = ({ documents, choose, paper }: Papers) =>
  paper.source && (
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
  );

/** Returns the entries of a change that may quote this file. */
const quotingEntries = (change: MandateChange, reference: string, stored: Papers['stored']) => {
  const own = entriesFor(change, reference, stored);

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
      “{unbroken(text)}”
    </Passage>
  ) : (
    <>
      <p>“{unbroken(text)}”</p>
      <StateWord tone="warn">Não consta assim do documento</StateWord>
    </>
  );
};

/** Warns if the document is about another company, or lacks a value that the change enters. */
export const PaperWarnings = ({ change, paper, company, stored }: Papers & { change: MandateChange }) => {
  if (!paper.reading) return null;

  const absent = absentValues(change, paper, stored);
  return (
    <>
      {company && <AnotherCompany paper={paper} company={{ cnpj: company.key, name: company.name }} />}
      {absent.length > 0 && (
        <Notice tone="warn" title="Não consta do texto do documento">
          <p>{absent.join('; ')}</p>
          <p>Se é erro de digitação, recuse a proposta para que seja corrigida.</p>
        </Notice>
      )}
    </>
  );
};

/** Sets a change against its paper: each rule beside its sentence, and what the paper says that no rule quotes. */
export const PaperComparison = ({ change, paper, stored }: Papers & { change: MandateChange }) => {
  const clauses = useClauseNames();
  const { source, reading } = paper;
  if (!source || !reading) return null;

  const names = Object.assign({}, clauses, ...change.records.map((record) => record.names), change.names);
  const { rules, people } = quotingEntries(change, source.key, stored);
  const isMisquoted = rules.some(({ text }) => text && findAll(reading.text, text).length === 0);
  const left = unquoted(
    reading.sentences,
    [...rules, ...people].flatMap(({ text }) => text ?? []),
  );

  return (
    <>
      {rules.length > 0 && (
        <Collapsed title="Cada regra e a sua frase" isOpen={isMisquoted}>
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
        </Collapsed>
      )}
      {left.length > 0 && (
        <Collapsed title={`Outras frases do documento sobre poderes (${left.length})`}>
          <MarkedSentences paper={paper} sentences={left} />
        </Collapsed>
      )}
    </>
  );
};
