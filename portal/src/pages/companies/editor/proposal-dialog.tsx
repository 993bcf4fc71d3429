import { Button } from '@mantine/core';
import { useNavigate } from '@tanstack/react-router';
import { type ReactNode, useId, useMemo, useState } from 'react';
import type { CompanyMandate, MandateCompany } from '../../../../../src/client/openapi.ts';
import type { Violation } from '../../../api/problem.ts';
import { useChange } from '../../../parts/action.ts';
import { Dialog } from '../../../parts/dialog.tsx';
import { AreaField, Violations } from '../../../parts/field.tsx';
import { Form } from '../../../parts/form.tsx';
import { FormErrors } from '../../../parts/form-errors.tsx';
import { Notice } from '../../../parts/notice.tsx';
import { useDesk } from '../../../session/session.tsx';
import { useClauseNames } from '../clause-names.ts';
import { namesWith } from '../words/phrases.ts';
import { ruleWords } from '../words/rules.ts';
import { choicesOf, shownViolations } from './company-form.ts';
import { DocumentField, EditingContext } from './controls.tsx';
import { DraftImpact } from './draft-signing.tsx';
import { useOffered } from './offered.ts';

type Props = {
  view: CompanyMandate;
  title: string;
  record: MandateCompany;
  /** Names for the entries that have no number on screen, by their path in the record, such as `people/4`. */
  labels: Readonly<Record<string, string>>;
  /** Fields that must be filled before the record is previewed or sent. */
  unanswered?: readonly Violation[];
  usualReason?: string;
  /** The supporting document, if the dialog's own fields ask for it. */
  attached?: string;
  onClose: () => void;
  children: ReactNode;
};

const AddedRules = ({ view, record }: Pick<Props, 'view' | 'record'>) => {
  const names = namesWith({ ...view.names, ...useClauseNames() }, record);
  const lines = new Set(record.rules?.slice(view.record.rules?.length).map((rule) => ruleWords(rule, names)));
  return (
    lines.size > 0 && (
      <Notice tone="off" title="Regras do novo instrumento: confira com o documento">
        <ul className="dotted">
          {[...lines].map((line) => (
            <li key={line}>{line}</li>
          ))}
        </ul>
      </Notice>
    )
  );
};

/** A dialog that submits the changed company record for a second person's approval. */
export const ProposalDialog = ({
  view,
  labels,
  unanswered = [],
  usualReason = '',
  attached,
  title,
  record,
  onClose,
  children,
}: Props) => {
  const { call } = useDesk();
  const navigate = useNavigate();
  const form = useId();
  const [reason, setReason] = useState(usualReason);
  const [proof, setProof] = useState('');
  const { upload, ...offered } = useOffered(record.cnpj, view.documents);

  const send = useChange(async () => {
    const basedOn = { [record.cnpj]: view.version };
    const body = {
      records: { companies: [record] },
      basedOn,
      reason,
      document: attached || proof || undefined,
    };
    const { id } = await call('POST /v1/mandates/changes', { body });
    await navigate({ to: '/empresas/alteracoes/$changeId', params: { changeId: id } });
  });
  const [missing, setMissing] = useState<readonly Violation[]>([]);
  const submit = (): void => {
    setMissing(unanswered);
    if (unanswered.length === 0) void send.run();
  };
  const violations = useMemo(
    () => (missing.length > 0 ? missing : shownViolations(send.problem?.violations)),
    [missing, send.problem],
  );

  const actions = (
    <>
      <Button variant="default" onClick={onClose} disabled={send.busy}>
        Voltar
      </Button>
      <Button type="submit" form={form} loading={send.busy}>
        Enviar para aprovação
      </Button>
    </>
  );
  return (
    <Dialog opened onClose={onClose} closeOnClickOutside={false} size={720} title={title} actions={actions}>
      <EditingContext value={{ choices: choicesOf(view.record, offered), upload }}>
        <Violations value={violations}>
          <Form id={form} send={submit} className="stack entry-form">
            <FormErrors problem={send.problem} violations={violations} />
            {children}
            {unanswered.length === 0 && (
              <>
                <AddedRules view={view} record={record} />
                <DraftImpact record={record} labels={labels} />
              </>
            )}
            <AreaField
              label="Motivo"
              pointer="/reason"
              required
              maxLength={4_000}
              value={reason}
              onChange={setReason}
            />
            {attached === undefined && (
              <DocumentField
                label="Documento que comprova"
                pointer="/document"
                required={false}
                value={proof}
                onChange={setProof}
              />
            )}
            <p className="faint">Só passa a valer quando outra pessoa aprovar.</p>
          </Form>
        </Violations>
      </EditingContext>
    </Dialog>
  );
};
