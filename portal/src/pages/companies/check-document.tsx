import { Button } from '@mantine/core';
import { useState } from 'react';
import type { SignatureCheck } from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import { centsOf } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { blank, mistakeIf, refuse } from '../../parts/checks.ts';
import { MoneyField, SelectField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { PdfDrop } from '../../parts/signed-pdf/pdf-drop.tsx';
import { PdfSigners } from '../../parts/signed-pdf/pdf-signers.tsx';
import { useDesk } from '../../session/session.tsx';
import { authorityWords } from '../../words/signed-pdf.ts';

type Asked = { power: string; amount: string; file?: File };

/** Checks whether the signers of a PDF could bind the company. Nothing is stored. */
export const CheckDocument = ({ cnpj }: { cnpj: string }) => {
  const { call } = useDesk();
  const { data: catalog } = useApiQuery('GET /v1/mandates/catalog');
  const [asked, setAsked] = useState<Asked>({ power: '', amount: '' });
  const [answer, setAnswer] = useState<{ asked: Asked; check: SignatureCheck }>();
  const { power, amount, file } = asked;
  const cents = centsOf(amount);
  const check = useAction(async () => {
    refuse(
      blank('/power', power),
      mistakeIf(cents === null, '/amount', violationText('amount')),
      mistakeIf(!file, '/file', 'Escolha o PDF assinado.'),
    );
    if (cents === null || !file) return;

    const query = { company: cnpj, power, amount: (cents / 100).toFixed(2) };
    setAnswer({ asked, check: await call('POST /v1/signatures/check', { query, body: file }) });
  });
  return (
    <Section title="Conferir um PDF assinado">
      <Form send={check.run} problem={check.problem} className="pdf-stack">
        <div className="columns">
          <SelectField
            label="Ato assinado"
            pointer="/power"
            value={power}
            onChange={(value) => setAsked({ ...asked, power: value })}
            options={(catalog?.powers ?? []).map(({ record }) => ({ value: record.key, name: record.name }))}
            empty="Escolha"
          />
          <MoneyField
            label="Valor do ato"
            pointer="/amount"
            value={amount}
            onChange={(value) => setAsked({ ...asked, amount: value })}
          />
        </div>
        <PdfDrop
          isSigned
          label="PDF a conferir"
          action="Escolher PDF"
          busy={false}
          onFile={(chosen) => setAsked({ ...asked, file: chosen })}
        >
          {file?.name ?? 'Arraste para cá o PDF assinado. Ele não fica guardado.'}
        </PdfDrop>
        <div>
          <Button type="submit" variant="default" loading={check.busy}>
            Conferir assinaturas
          </Button>
        </div>
        {answer?.asked === asked && <Result check={answer.check} />}
      </Form>
    </Section>
  );
};

const Result = ({ check }: { check: SignatureCheck }) => {
  const { tone, title, details } = authorityWords(check);
  return (
    <>
      <Notice tone={tone} title={title}>
        {details.map((text) => (
          <p key={text}>{text}</p>
        ))}
      </Notice>
      <PdfSigners check={check} standings={check.signers?.map(({ standing }) => standing) ?? []} />
    </>
  );
};
