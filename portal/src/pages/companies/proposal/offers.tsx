import { Button } from '@mantine/core';
import type { ReactNode } from 'react';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { date, document, wholeDocument } from '../../../format.ts';
import { Notice } from '../../../parts/notice.tsx';
import type { Found } from '../../../parts/paper/names.ts';
import { MarkedSentences, Passage } from '../../../parts/paper/passages.tsx';
import { type Sentence, unquoted } from '../../../parts/paper/sentences.ts';
import { isOfAnotherCompany, paperKinds, type Suggestions } from '../../../parts/paper/suggestions.ts';
import type { Paper } from '../../../parts/paper/use-paper.ts';
import { Facts, Section } from '../../../parts/section.tsx';
import { StateWord } from '../../../parts/state.tsx';

export type OfferedPerson = { readonly cpf: string; readonly name: string };

/** What a form can take from its paper. Nothing enters the form without a click. */
export type Takers = {
  /** Fills the form's empty fields. */
  readonly fill?: (suggestions: Suggestions) => void;
  /** The buttons beside a person, by label; or a remark, if the form already has the person. */
  readonly actionsOf?: (person: OfferedPerson) => Readonly<Record<string, () => void>> | string;
  readonly quote?: (sentence: Sentence) => void;
};

type Props = { paper: Paper; record: MandateCompany; takers: Takers };

const PersonActions = ({ person, takers }: { person: OfferedPerson; takers: Takers }) => {
  const actions = takers.actionsOf?.(person) ?? {};
  if (typeof actions === 'string') return <small>{actions}</small>;

  return Object.entries(actions).map(([label, run]) => (
    <Button
      key={label}
      variant="subtle"
      size="compact-xs"
      aria-label={`${label}: ${person.name || person.cpf}`}
      onClick={run}
    >
      {label}
    </Button>
  ));
};

export const AnotherCompany = ({
  paper: { reading },
  company,
}: {
  paper: Paper;
  company: Pick<MandateCompany, 'cnpj' | 'name'>;
}) =>
  reading &&
  isOfAnotherCompany(reading, company) && (
    <Notice tone="bad" title="O CNPJ desta empresa não consta do documento">
      <p>Confira se o arquivo é o certo: ele cita {reading.suggestions.company?.value ?? 'outra empresa'}</p>
    </Notice>
  );

/** The values that the paper's text contains. */
export const PaperOffers = ({ paper, record, takers }: Props) => {
  if (!paper.reading) return null;
  if (!takers.fill) return <AnotherCompany paper={paper} company={record} />;

  const { suggestions } = paper.reading;
  const { kind, company, cnpj, issued, from, until, registry, people } = suggestions;
  const shown = (found: Found | undefined, format = (value: string): ReactNode => value) =>
    found && (
      <Passage paper={paper} at={found}>
        {format(found.value)}
      </Passage>
    );

  const fill = (
    <Button variant="default" size="xs" onClick={() => takers.fill?.(suggestions)}>
      Preencher com estes dados
    </Button>
  );
  return (
    <Section title="Encontrado no documento" aside={fill}>
      <AnotherCompany paper={paper} company={record} />
      <Facts
        rows={[
          ['Tipo', kind && shown({ ...kind, value: paperKinds[kind.value] })],
          ['Empresa', shown(company)],
          ['CNPJ', shown(cnpj, document)],
          ['Data', shown(issued, date)],
          ['Início', shown(from, date)],
          ['Prazo', shown(until, date)],
          ['Registro', shown(registry)],
        ]}
      />
      <ul className="lines found-people" aria-label="Pessoas com CPF">
        {takers.actionsOf &&
          people.map(({ cpf, name }) => (
            <li key={cpf.value}>
              <div>
                {shown(name) ?? 'Nome não encontrado'} <small>{shown(cpf, wholeDocument)}</small>
              </div>
              <PersonActions person={{ cpf: cpf.value, name: name?.value ?? '' }} takers={takers} />
            </li>
          ))}
      </ul>
    </Section>
  );
};

/** The sentences that may bear on who signs, each with a button that quotes it into a rule. */
export const PaperSentences = ({ paper, record, takers: { quote } }: Props) => {
  const marked = paper.reading?.sentences.filter(({ topics }) => topics.length > 0) ?? [];
  if (!quote || marked.length === 0) return null;

  const open = unquoted(marked, record.rules?.flatMap(({ text }) => text ?? []) ?? []);
  const actionOf = (sentence: Sentence) =>
    open.includes(sentence) ? (
      <Button variant="default" size="xs" onClick={() => quote(sentence)}>
        Citar na regra
      </Button>
    ) : (
      <StateWord tone="good">Citada</StateWord>
    );

  return (
    <Section title="Frases sobre poderes">
      <p className="soft">
        Quem assina com quem é você que escolhe. As marcas ajudam, mas não dispensam a leitura.
      </p>
      <MarkedSentences paper={paper} sentences={marked} actionOf={actionOf} />
    </Section>
  );
};
