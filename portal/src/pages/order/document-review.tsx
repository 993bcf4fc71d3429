import { Button, Checkbox } from '@mantine/core';
import { useId, useState } from 'react';
import type { Order, SignedDocument } from '../../../../src/client/openapi.ts';
import { violationText } from '../../../../src/shared/wording/violations/violations.ts';
import type { Violation } from '../../api/problem.ts';
import { document as masked } from '../../format.ts';
import { useChange } from '../../parts/action.ts';
import { refuse } from '../../parts/checks.ts';
import { Dialog } from '../../parts/dialog.tsx';
import { AreaField, fieldsOf } from '../../parts/field.tsx';
import { Form } from '../../parts/form.tsx';
import { Notice } from '../../parts/notice.tsx';
import { TextDifferences } from '../../parts/signed-pdf/text-differences.tsx';
import { useDesk } from '../../session/session.tsx';
import {
  coverWords,
  doubtWords,
  earlyWords,
  reuseWords,
  reviewWarnings,
  signatureDoubtWords,
} from '../../words/signed-pdf.ts';
import styles from './order.module.css';
import { RejectDocument } from './reject-document.tsx';

type Props = { order: Order; item: SignedDocument; hasContract: boolean };
type Review = { signatures: number[]; reason: string; evidence: string };

/** Says that a signed PDF needs a review, and lets a second person accept it. */
export const DocumentReview = (props: Props) => {
  const { order, item, hasContract } = props;
  const { may, person } = useDesk();
  const [isOpen, setOpen] = useState(false);
  const mayReview = may('orders:review') && order.createdBy.id !== person.id;
  const isSender = order.timeline.some(
    ({ type, by, detail }) =>
      type === 'document_received' && detail.sha256 === item.sha256 && by === person.id,
  );
  const lacksContract = item.rewritten && !hasContract;

  return (
    <Notice
      tone="warn"
      title={item.rewritten ? 'O arquivo assinado não é idêntico ao contrato' : 'Há assinaturas em dúvida'}
    >
      {item.otherOrders.length > 0 && <p>{reuseWords(item)} Veja se não é o arquivo errado.</p>}
      <p>
        {lacksContract && 'Guarde o arquivo do contrato nesta ordem, para que os dois sejam comparados. '}
        {isSender && 'Foi você quem enviou este arquivo, e por isso outra pessoa precisa aceitá-lo. '}
        {mayReview && !isSender
          ? 'Revise o documento e decida se o aceita.'
          : 'Pode aceitar o documento quem revisa ordens, e não criou esta nem o enviou.'}
      </p>
      {mayReview && (
        <div className="actions">
          {!lacksContract && !isSender && (
            <Button variant="default" size="xs" onClick={() => setOpen(true)}>
              Revisar o documento
            </Button>
          )}
          <RejectDocument order={order} item={item} />
        </div>
      )}
      {isOpen && <ReviewDialog {...props} close={() => setOpen(false)} />}
    </Notice>
  );
};

/** Says, before a reviewer decides, what will still not count afterwards. */
export const ReviewWarnings = ({ item }: Pick<Props, 'item'>) =>
  reviewWarnings(item).map((text) => <Notice key={text} tone="warn" title={text} />);

const violationsOf = ({ reason, evidence }: Review, needsEvidence: boolean): Violation[] => [
  ...(needsEvidence && evidence.trim().length < 3
    ? [{ pointer: '/evidence', text: violationText('evidence_required') }]
    : []),
  ...(reason.trim().length < 3 ? [{ pointer: '/reason', text: 'Diga por que aceita o documento.' }] : []),
];

const ReviewDialog = ({ close, ...props }: Props & { close: () => void }) => {
  const { order, item } = props;
  const { call } = useDesk();
  const formId = useId();
  const [review, setReview] = useState<Review>({ signatures: item.reviewable, reason: '', evidence: '' });
  const change = (part: Partial<Review>): void => {
    setReview({ ...review, ...part });
    if (accept.problem) accept.clear();
  };
  const field = fieldsOf(review, change);
  const needsEvidence = review.signatures.some((index) =>
    item.check.signatures[index]?.doubts?.some(({ code }) => code === 'untrusted'),
  );

  const accept = useChange(async () => {
    refuse(violationsOf(review, needsEvidence));

    const { evidence, ...body } = review;
    await call('POST /v1/orders/{orderKey}/signed-documents/{sha256}/accept', {
      path: { orderKey: order.orderKey, sha256: item.sha256 },
      body: needsEvidence ? { ...body, evidence } : body,
    });
    close();
  });

  return (
    <Dialog
      opened
      size="xl"
      onClose={close}
      closeOnClickOutside={false}
      title={`Revisar ${item.name}`}
      actions={
        <>
          <Button variant="default" onClick={close} disabled={accept.busy}>
            Voltar
          </Button>
          <Button type="submit" form={formId} loading={accept.busy}>
            Aceitar o documento
          </Button>
        </>
      }
    >
      <Form id={formId} send={accept.run} problem={accept.problem} className="stack">
        <ReviewWarnings item={item} />
        <Documents {...props} />
        <Doubts item={item} chosen={review.signatures} choose={(signatures) => change({ signatures })} />
        {needsEvidence && (
          <AreaField
            label="Prova da identidade"
            hint={evidenceHint}
            required
            maxLength={2_000}
            {...field('evidence')}
          />
        )}
        <AreaField label="Motivo" hint={reasonHint} required maxLength={2_000} {...field('reason')} />
      </Form>
    </Dialog>
  );
};

const evidenceHint =
  'Qualquer pessoa pode criar um certificado com esse nome e essa autoridade. Diga como confirmou quem assinou: no validador do emissor, com o cartório ou com a própria pessoa.';
const reasonHint =
  'O aceite fica registrado em seu nome e não pode ser desfeito. Os poderes de quem assinou ainda serão conferidos.';

const Documents = ({ order: { orderKey, contract }, item, hasContract }: Props) => (
  <div className="pdf-stack">
    <div className="actions">
      {hasContract && (
        <a href={`/v1/orders/${orderKey}/papers/${contract?.sha256}`} download>
          Contrato da ordem
        </a>
      )}
      <a href={`/v1/orders/${orderKey}/signed-documents/${item.sha256}/pdf`} download>
        Documento assinado
      </a>
    </div>
    <p>
      Abra e confira as partes, o ato, o valor e os carimbos. Imagens, carimbos e campos de formulário não são
      comparados.
    </p>
    {hasContract && <TextDifferences orderKey={orderKey} sha256={item.sha256} />}
    {!contract && <p>A ordem não indica um contrato. Ao aceitar, você confirma que é este.</p>}
    {(item.otherOrders.length > 0 || item.check.signatures.some(({ undated }) => undated)) && (
      <Notice tone="warn" title={doubtWords(item)} />
    )}
    {item.check.signatures
      .flatMap((one) => coverWords(one).map((line) => `${one.name ?? 'Signatário sem nome'}. ${line}`))
      .map((line) => (
        <p key={line}>{line}</p>
      ))}
  </div>
);

const Doubts = ({
  item,
  chosen,
  choose,
}: {
  item: SignedDocument;
  chosen: number[];
  choose: (chosen: number[]) => void;
}) =>
  item.reviewable.length > 0 && (
    <Checkbox.Group
      label="Assinaturas a aceitar"
      value={chosen.map(String)}
      onChange={(values) => choose(values.map(Number))}
    >
      <div className={`stack ${styles.choices}`}>
        {[...item.check.signatures.entries()]
          .filter(([index]) => item.reviewable.includes(index))
          .map(([index, signature]) => (
            <Checkbox
              key={index}
              value={String(index)}
              label={`${signature.name ?? 'Signatário sem nome'} (${signature.cpf ? masked(signature.cpf) : 'sem CPF'})`}
              description={[
                ...(item.standings[index] === 'before_order' ? [earlyWords] : []),
                ...signatureDoubtWords(signature),
              ].join(' ')}
            />
          ))}
      </div>
    </Checkbox.Group>
  );
