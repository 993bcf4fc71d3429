import { Checkbox } from '@mantine/core';
import type { MandateCompany } from '../../../../../src/client/openapi.ts';
import { useApiQuery } from '../../../parts/api-query.ts';
import { Notice } from '../../../parts/notice.tsx';
import { lineOf } from '../words/lines.ts';
import type { List } from './company-form.ts';
import { textsIn, withValue } from './rows.ts';
import type { Editor } from './use-editor.ts';

/** Lets the clerk confirm the doubts about the stored record. */
export const OpenReadings = ({
  editor: { form, names, converted, onChange },
  stored,
}: {
  editor: Editor;
  stored: MandateCompany;
}) => {
  const { data } = useApiQuery('GET /v1/mandates/companies/{cnpj}/conversion', {
    path: { cnpj: stored.cnpj },
    uncached: true,
  });
  const open =
    data?.openReadings.filter(({ code }) => code !== 'two_readings' || !converted?.isApplied) ?? [];
  if (open.length === 0) return null;

  const confirmed = textsIn(form.values, 'confirmedReadings');
  const toggle = (confirmation: string): void => {
    const others = confirmed.filter((one) => one !== confirmation);
    onChange(
      withValue(
        form,
        'confirmedReadings',
        confirmed.includes(confirmation) ? others : [...others, confirmation],
      ),
    );
  };
  const labelOf = (field: string): string => {
    const [list, index] = field.split(/[[\]]/) as [List, string];
    if (!stored[list]?.[Number(index)]) return stored.name;

    const { subject, lead = '', text = '' } = lineOf(stored, list, Number(index), names);
    return `${subject}: ${lead}${text}`;
  };

  return (
    <Notice tone="warn" title="Confira com os documentos: edite, ou marque o que está certo como está">
      {open.map(({ field, text, confirmation }) => (
        <Checkbox
          key={`${field} ${confirmation}`}
          label={labelOf(field)}
          description={text}
          checked={confirmed.includes(confirmation)}
          onChange={() => toggle(confirmation)}
        />
      ))}
    </Notice>
  );
};
