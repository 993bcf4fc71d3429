import { useState } from 'react';
import type { MandateChange } from '../../../../src/client/openapi.ts';
import { SelectField } from '../../parts/field.tsx';
import { DocumentView } from './editor/document-view.tsx';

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

/** Shows the approver the papers to compare a change with. */
export const ChangeDocuments = ({ change }: { change: MandateChange }) => {
  const [chosen, choose] = useState('');
  const documents = citedBy(change);
  const shown = documents.find(({ reference }) => reference === chosen) ?? documents[0];
  if (!shown) return <p className="soft">Nenhum documento foi anexado.</p>;

  return (
    <>
      {documents.length > 1 && (
        <SelectField
          label="Documento"
          required
          value={shown.reference}
          options={documents.map(({ reference, name }) => ({ value: reference, name }))}
          onChange={choose}
        />
      )}
      <DocumentView key={shown.reference} cnpj={shown.cnpj} reference={shown.reference} name={shown.name} />
    </>
  );
};
