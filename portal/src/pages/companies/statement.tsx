import { Button } from '@mantine/core';
import { useState } from 'react';
import type { CompanyMandate } from '../../../../src/client/openapi.ts';
import { isoDay } from '../../format.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { SelectField, TextField } from '../../parts/field.tsx';
import { Notice } from '../../parts/notice.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { useDownload } from './download.ts';

type Reading = CompanyMandate['reading'];

export const readings = {
  known: {
    name: 'Como se sabe hoje',
    meaning:
      'Como se sabe hoje: inclui posses, términos, revogações e correções registrados depois desse dia.',
  },
  stored: {
    name: 'Como estava no cadastro',
    meaning: 'Como estava no cadastro: só o que o banco tinha registrado até o fim desse dia.',
  },
};

/**
 * The value of `?leitura=` that shows a mandate as it was recorded on the chosen day, without later
 * corrections.
 */
export const asStored = 'cadastro';

export const readingOf = (parameter: string | undefined): Reading =>
  parameter === asStored ? 'stored' : 'known';

export const ReadingField = ({
  value,
  onChange,
}: {
  value: Reading;
  onChange: (reading: Reading) => void;
}) => (
  <SelectField
    label="Leitura"
    value={value}
    onChange={(chosen) => onChange(chosen as Reading)}
    options={Object.entries(readings).map(([reading, { name }]) => ({ value: reading, name }))}
  />
);

const StatementDialog = ({ view, onClose }: { view: CompanyMandate; onClose: () => void }) => {
  const [day, setDay] = useState(view.day);
  const [reading, setReading] = useState(view.reading);
  const download = useDownload();
  const isDay = /^\d{4}-\d\d-\d\d$/.test(day);
  const isFuture = isDay && day > isoDay(new Date());
  const button = (format: string, label: string, variant: string) => (
    <Button
      variant={variant}
      disabled={!isDay || isFuture}
      loading={download.busy}
      onClick={() =>
        void download.run(`/v1/mandates/companies/${view.record.cnpj}/statement`, { day, reading, format })
      }
    >
      {label}
    </Button>
  );
  return (
    <Dialog
      opened
      onClose={onClose}
      title="Declaração de poderes"
      actions={
        <>
          <Button variant="default" onClick={onClose}>
            Fechar
          </Button>
          {button('xlsx', 'Baixar XLSX', 'default')}
          {button('pdf', 'Baixar PDF', 'filled')}
        </>
      }
    >
      <p>Diz quem podia assinar pela empresa em um dia, e com que fundamento. Sai assinada pelo banco.</p>
      <TextField label="Dia" type="date" value={day} onChange={setDay} />
      <ReadingField value={reading} onChange={setReading} />
      <p className="soft">{readings[reading].meaning}</p>
      {isFuture && <Notice tone="warn" title="Escolha hoje ou um dia anterior" />}
      {download.problem?.status === 404 ? (
        <Notice tone="warn" title="Não havia cadastro nesse dia">
          <p>Escolha a leitura “{readings.known.name}”.</p>
        </Notice>
      ) : (
        download.problem && <ProblemNotice problem={download.problem} />
      )}
    </Dialog>
  );
};

/** Opens the dialog that downloads a signed statement of powers, for the day that the page shows. */
export const StatementButton = ({ view }: { view: CompanyMandate }) => {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <Button variant="default" onClick={() => setOpen(true)}>
        Declaração de poderes
      </Button>
      {isOpen && <StatementDialog view={view} onClose={() => setOpen(false)} />}
    </>
  );
};
