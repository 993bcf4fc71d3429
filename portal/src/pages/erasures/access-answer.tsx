import { Button } from '@mantine/core';
import { useState } from 'react';
import type { SubjectReport } from '../../../../src/client/openapi.ts';
import { useAction } from '../../parts/action.ts';
import { fieldsOf, TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { useDownload } from '../companies/download.ts';
import { OperatorNotes } from './operator-notes.tsx';

type Asked = { document: string; purpose: string };

/** Searches for a person's data, and says what the answer lacks before it offers the file. */
export const AccessAnswer = () => {
  const { call } = useDesk();
  const [asked, setAsked] = useState<Asked>({ document: '', purpose: '' });
  const [found, setFound] = useState<{ asked: Asked; report: SubjectReport }>();
  const field = fieldsOf(asked, (part) => setAsked({ ...asked, ...part }));
  const search = useAction(async () => {
    setFound({ asked, report: await call('POST /v1/reports/subject', { body: asked }) });
  });

  return (
    <div className="erasure-part access-answer">
      <Form send={search.run} problem={search.problem} className="stack">
        <p className="soft">
          Reúne o que o Lastro guarda sobre uma pessoa (LGPD, art. 18). A busca fica na trilha de auditoria.
        </p>
        <TextField label="CPF do titular" {...field('document')} required maxLength={20} />
        <TextField label="Pedido a que responde" {...field('purpose')} required maxLength={500} />
        <div>
          <Button type="submit" variant="default" loading={search.busy}>
            Buscar os dados
          </Button>
        </div>
      </Form>
      {found?.asked === asked && <Answer {...found} />}
    </div>
  );
};

const Answer = ({ asked, report: { toDo, toCheck } }: { asked: Asked; report: SubjectReport }) => {
  const download = useDownload();

  return (
    <>
      {toDo.length === 0 ? (
        <Notice tone="good" title="A resposta tem todos os registros localizados" />
      ) : (
        <Notice tone="warn" title="A resposta está incompleta">
          <p>Peça à operação o que falta antes de enviá-la ao titular.</p>
          <OperatorNotes lines={toDo} />
        </Notice>
      )}
      {toCheck.length > 0 && (
        <Section title="Confira antes de enviar">
          <OperatorNotes lines={toCheck} />
        </Section>
      )}
      {download.problem && <ProblemNotice problem={download.problem} />}
      <div>
        <Button
          loading={download.busy}
          onClick={() => void download.run('/v1/privacy/access-answer', {}, asked)}
        >
          Baixar a resposta
        </Button>
      </div>
    </>
  );
};
