import { useState } from 'react';
import { size } from '../../format.ts';
import { useAction } from '../../parts/action.ts';
import { RemoveButton } from '../../parts/buttons.tsx';
import { ProblemNotice } from '../../parts/problem-notice.tsx';
import { PdfDrop } from '../../parts/signed-pdf/pdf-drop.tsx';
import { useDesk } from '../../session/session.tsx';
import { Part } from './fields.tsx';
import type { NewOrderState } from './form.ts';

type Contract = NewOrderState['contract'];

const contractOf = async (file: File): Promise<Contract> => {
  const digest = new Uint8Array(await crypto.subtle.digest('SHA-256', await file.arrayBuffer()));
  const sha256 = Array.from(digest, (byte) => byte.toString(16).padStart(2, '0')).join('');
  return { name: file.name, sha256, length: file.size };
};

/**
 * Manages the contract file of the new-order form. The order carries the file's hash, and `upload` sends the
 * file once the order exists. If the upload fails, or a reload loses the file, the order's page asks for it
 * again.
 */
export const useContractFile = (contract: Contract, change: (part: Partial<NewOrderState>) => void) => {
  const { call } = useDesk();
  const [file, setFile] = useState<File>();
  const choose = useAction(async (chosen: File) => {
    const read = await contractOf(chosen);
    setFile(chosen);
    change({ contract: read });
  });
  const upload = async (orderKey: string): Promise<void> => {
    if (!file || !contract) return;
    const request = { path: { orderKey }, query: { name: file.name }, body: file };
    await call('POST /v1/orders/{orderKey}/contract', request).catch(() => {});
  };
  const field = (
    <Part title="Documento">
      <div className="pdf-stack">
        {contract ? (
          <div role="status">
            {contract.name} <small>{size(contract.length)}</small>{' '}
            <RemoveButton what="o arquivo do contrato" onClick={() => change({ contract: undefined })} />
            <p className="faint">
              SHA-256 <code>{contract.sha256}</code>
            </p>
          </div>
        ) : (
          <PdfDrop label="Arquivo do contrato" action="Escolher PDF" busy={choose.busy} onFile={choose.run}>
            Arraste para cá o PDF que será assinado (opcional). Só ele, assinado, completa a ordem.
          </PdfDrop>
        )}
        {choose.problem && <ProblemNotice problem={choose.problem} />}
      </div>
    </Part>
  );
  return { field, upload };
};
