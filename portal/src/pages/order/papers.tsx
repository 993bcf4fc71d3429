import { Button, Checkbox, FileButton } from '@mantine/core';
import { useId, useState } from 'react';
import type { Order } from '../../../../src/client/openapi.ts';
import { date, day, isoDay } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { useApiQuery } from '../../parts/api-query.ts';
import { mistakeIf, refuse } from '../../parts/checks.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { Documents, documentExtensions, maxDocumentBytes } from '../../parts/documents.tsx';
import { TextField } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { Section } from '../../parts/section.tsx';
import { useDesk } from '../../session/session.tsx';
import { partyName } from '../../words/words.ts';
import { useIsClient } from '../companies/links.tsx';
import styles from './order.module.css';
import { PendingChanges } from './pending-changes.tsx';
import {
  checkSignatureForm,
  isCorrection,
  isLongBefore,
  paperDaysOf,
  type SignatureForm,
  signersOf,
  signersOfSeveral,
  signersToAsk,
} from './signature-form.ts';

/** Lists the scans of an order's hand-signed documents. */
export const Papers = ({ order: { orderKey, signing } }: { order: Order }) => {
  const isStaff = !useIsClient();
  const { data } = useApiQuery('GET /v1/orders/{orderKey}/papers', {
    path: { orderKey },
    when: Boolean(signing) && isStaff,
  });
  if (!data?.items.length) return null;

  return (
    <Section title="Papel assinado">
      <Documents documents={data.items} address={(sha256) => `/v1/orders/${orderKey}/papers/${sha256}`} />
    </Section>
  );
};

type Fields = { form: SignatureForm; change: (part: Partial<SignatureForm>) => void };

/**
 * A dialog that records who signed a paper document and when. The server decides whether those signatures
 * count.
 */
export const RecordSignatures = ({ order, close }: { order: Order; close: () => void }) => {
  const { call } = useDesk();
  const formId = useId();
  const [form, setForm] = useState<SignatureForm>({ chosen: [], other: '', signedOn: '', file: null });
  const change: Fields['change'] = (part) => {
    setForm({ ...form, ...part });
    if (send.problem) send.clear();
  };
  const isFileOptional = isCorrection(form, paperDaysOf(order));
  const isEarly = isLongBefore(form.signedOn, order);
  const send = useChange(async () => {
    const unstated = signersOfSeveral(order, form).some(
      ({ document }) => !form.capacities?.[document]?.length,
    );
    refuse(
      checkSignatureForm(form, { today: isoDay(new Date()), maxBytes: maxDocumentBytes, isFileOptional }),
      mistakeIf(unstated, '/capacities', 'Marque por quem cada pessoa assinou.'),
    );
    refuse(
      mistakeIf(
        isEarly && form.confirmedDay !== form.signedOn,
        '/signedOn',
        'Corrija a data, ou confirme-a abaixo.',
      ),
    );

    const { file } = form;
    const path = { orderKey: order.orderKey };
    const scan =
      file &&
      (await call('POST /v1/orders/{orderKey}/papers', { path, query: { name: file.name }, body: file }));
    const paper = scan && { paper: scan.sha256 };
    const signatures = signersOf(form).map((document) => ({
      document,
      signedOn: form.signedOn,
      parties: form.capacities?.[document]?.slice(),
      ...paper,
    }));
    await call('POST /v1/orders/{orderKey}/signatures', { path, body: { signatures } });
    close();
  });
  return (
    <Dialog
      opened
      onClose={close}
      closeOnClickOutside={false}
      size="xl"
      title="Registrar assinaturas"
      actions={
        <>
          <Button variant="default" onClick={close} disabled={send.busy}>
            Voltar
          </Button>
          <Button type="submit" form={formId} loading={send.busy}>
            Registrar
          </Button>
        </>
      }
    >
      <Form id={formId} send={send.run} problem={send.problem} className="stack">
        <PendingChanges order={order} uncached />
        <p>
          Confira as assinaturas no papel: o registro não pode ser desfeito. Se foram feitas em dias
          diferentes, registre um dia de cada vez. Para corrigir uma data enquanto a ordem não estiver
          assinada, registre a mesma pessoa de novo.
        </p>
        <Checkbox.Group
          label="Quem assinou"
          value={[...form.chosen]}
          onChange={(chosen) => change({ chosen })}
        >
          <div className={`stack ${styles.choices}`}>
            {signersToAsk(order).map(({ document, name }) => (
              <Checkbox key={document} value={document} label={name} />
            ))}
          </div>
        </Checkbox.Group>
        <TextField
          label="CPF de outra pessoa que assinou"
          pointer="/other"
          required={false}
          value={form.other}
          onChange={(other) => change({ other })}
        />
        <Capacities order={order} form={form} change={change} />
        <WhenAndPaper form={form} change={change} isFileOptional={isFileOptional} />
        {isEarly && (
          <Notice tone="warn" title={`O papel foi mesmo assinado em ${date(form.signedOn)}?`}>
            <p>A ordem é de {day(order.createdAt)}. Confira o dia, o mês e o ano.</p>
            <Checkbox
              label="Sim, essa é a data do papel"
              checked={form.confirmedDay === form.signedOn}
              onChange={({ currentTarget }) =>
                change({ confirmedDay: currentTarget.checked ? form.signedOn : undefined })
              }
            />
          </Notice>
        )}
      </Form>
    </Dialog>
  );
};

const Capacities = ({ order, form, change }: Fields & { order: Order }) =>
  signersOfSeveral(order, form).map(({ document, name, parties }) => (
    <Checkbox.Group
      key={document}
      label={`Por quem ${name} assinou`}
      value={[...(form.capacities?.[document] ?? [])]}
      onChange={(chosen) => change({ capacities: { ...form.capacities, [document]: chosen } })}
    >
      <div className={`stack ${styles.choices}`}>
        {parties.map((party) => (
          <Checkbox
            key={party.document}
            value={party.document}
            label={`${party.presentation.role}: ${partyName(party)}`}
          />
        ))}
      </div>
    </Checkbox.Group>
  ));

const WhenAndPaper = ({ form, change, isFileOptional }: Fields & { isFileOptional: boolean }) => (
  <>
    <TextField
      label="Assinado em"
      type="date"
      pointer="/signedOn"
      required
      hint="O dia que consta no papel, mesmo anterior à ordem. Valem os poderes desse dia; se já terminaram, outra pessoa confirma."
      value={form.signedOn}
      onChange={(signedOn) => change({ signedOn })}
    />
    <div className="actions">
      <Button variant="default" size="xs" onClick={() => change({ signedOn: isoDay(new Date()) })}>
        Foi hoje
      </Button>
    </div>
    <div className="actions">
      <FileButton accept={documentExtensions} onChange={(file) => file && change({ file })}>
        {(props) => (
          <Button variant="default" size="xs" {...props}>
            Anexar o papel assinado
          </Button>
        )}
      </FileButton>
      <span role="status">{form.file?.name ?? (isFileOptional && 'Opcional ao corrigir uma data.')}</span>
    </div>
  </>
);
