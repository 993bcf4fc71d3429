import { useDebouncedValue } from '@mantine/hooks';
import type { ReactNode } from 'react';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import type { Body } from '../../../api/client.ts';
import { useApiQuery } from '../../../parts/api-query.ts';
import { Notice } from '../../../parts/notice.tsx';
import { ProblemNotice } from '../../../parts/problem-notice.tsx';
import classes from '../companies.module.css';
import { CompanyLink } from '../links.tsx';
import { Impact, Remarks } from '../preview.tsx';
import { SigningTable } from '../signing-table.tsx';
import { shownViolations } from './company-form.ts';

/** Returns the record debounced, so that it changes only after the user stops typing. */
const useSettled = (record: MandateCompany): MandateCompany =>
  JSON.parse(useDebouncedValue(JSON.stringify(record), 500)[0]);

/**
 * Fetches a preview of an unsaved company record: who could sign, and whether each instrument,
 * representative, rule and approval is in force.
 */
export const useDraftView = (company: MandateCompany) => {
  const settled = useSettled(company);
  return useApiQuery('POST /v1/mandates/changes/signing', {
    body: { company: settled },
    keep: true,
    when: settled.cnpj.length === 14,
  });
};

export const DraftSigning = ({ company, label }: { company: MandateCompany; label: string }) => {
  const { data, error, refetch } = useDraftView(company);
  if (error && error.type !== 'validation-failed') return <ProblemNotice problem={error} retry={refetch} />;
  if (error || !data) return <p className="soft">Preencha o CNPJ, as pessoas e as cláusulas.</p>;
  return (
    <section className={classes.draftSigning} aria-label={label}>
      <SigningTable signing={data.mergedSigning} names={data.names} />
      {!data.isWhole && <p className="faint">As regras são extensas demais para listar todos os atos.</p>}
    </section>
  );
};

const entryNames: Readonly<Record<string, string>> = {
  instruments: 'Documento',
  people: 'Pessoa',
  rules: 'Cláusula',
  approvals: 'Aprovação',
};

export type DraftOptions = Omit<Body<'POST /v1/mandates/changes/preview'>, 'records'>;

type Labels = Readonly<Record<string, string>>;

const missingWords = ({ pointer, text }: { pointer: string; text: string }, labels: Labels): string => {
  const [, list = '', index] = /^\/records\/companies\/0\/(\w+)\/(\d+)/.exec(pointer) ?? [];
  const numbered = entryNames[list] ? `${entryNames[list]} ${Number(index) + 1}` : 'Empresa';
  return `${labels[`${list}/${index}`] ?? numbered}: ${text}`;
};

/**
 * Shows who would gain and lose the power to sign if the edited record were approved, or its validation
 * errors. `children` are rendered only if the record is valid.
 */
export const DraftImpact = ({
  record,
  labels,
  options,
  children,
}: {
  record: MandateCompany;
  options: DraftOptions;
  /**
   * Labels that error messages use for instruments or representatives that have no number on screen, keyed by
   * their path in the record, such as `people/4`.
   */
  labels?: Labels | undefined;
  children?: ReactNode;
}) => {
  const settled = useSettled(record);
  const { data, error, refetch } = useApiQuery('POST /v1/mandates/changes/preview', {
    body: { records: { companies: [settled] }, ...options },
    keep: true,
    when: settled.cnpj.length === 14,
  });
  if (error?.type === 'conflict')
    return (
      <Notice
        tone="bad"
        title={
          options.basedOn?.[record.cnpj]
            ? 'Outra proposta aprovada já mudou os mesmos dados'
            : 'Esta empresa já está cadastrada'
        }
      >
        <CompanyLink cnpj={record.cnpj} name="Ver o cadastro atual" />
      </Notice>
    );
  if (error && error.type !== 'validation-failed') return <ProblemNotice problem={error} retry={refetch} />;
  const isValid = data !== undefined && !error && settled.cnpj.length === 14;
  const [preview] = data?.records ?? [];
  return (
    <>
      <div role="status" className="stack">
        {isValid && preview && <Impact preview={preview} word="Com esta alteração" />}
        {isValid && preview && <Remarks preview={preview} isOpen />}
        {isValid && !preview && <p className="soft">Nada foi alterado ainda.</p>}
        {!isValid && (
          <p className="soft">Preencha os campos para ver quem ganha e quem perde poder de assinar.</p>
        )}
        {error && (
          <ul className="dotted soft">
            {[...new Set(shownViolations(error.violations).map((one) => missingWords(one, labels ?? {})))]
              .slice(0, 4)
              .map((words) => (
                <li key={words}>{words}</li>
              ))}
          </ul>
        )}
      </div>
      {isValid && children}
    </>
  );
};
