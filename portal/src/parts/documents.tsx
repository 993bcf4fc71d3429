import { Button, FileButton } from '@mantine/core';
import type { MandateDocument } from '../../../src/client/openapi.ts';
import { shortInstant, size } from '../format.ts';
import { useChange } from './action.ts';
import { Notice } from './notice.tsx';
import { ProblemNotice } from './problem-notice.tsx';

export const maxDocumentBytes = 20 * 1024 * 1024;
export const documentExtensions = '.pdf,.png,.jpg,.jpeg,.tif,.tiff,.webp';

/** Lists supporting documents as download links. */
export const Documents = ({
  documents,
  address,
}: {
  documents: readonly MandateDocument[];
  address: (sha256: string) => string;
}) => (
  <ul className="lines">
    {documents.map(({ sha256, name, size: bytes, uploadedBy, byClient, uploadedAt }) => (
      <li key={sha256}>
        <a href={address(sha256)} download>
          {name}
        </a>{' '}
        <small>
          {[size(bytes), byClient ? 'enviado pela empresa' : uploadedBy, shortInstant(uploadedAt)]
            .filter(Boolean)
            .join(' · ')}
        </small>
      </li>
    ))}
  </ul>
);

/** Returns a button that uploads a PDF or an image, and a notice if the last upload failed. */
export const useUpload = (label: string, send: (file: File) => Promise<void>) => {
  const upload = useChange(async (file: File) => {
    // Check the size first: the server would close the connection mid-upload, which looks like an outage.
    if (file.size > maxDocumentBytes) throw new RangeError('too large');
    await send(file);
  });
  const isRefused =
    upload.problem && ['validation-failed', 'body-too-large', 'page'].includes(upload.problem.type);
  return {
    isDone: upload.done,
    send: upload.run,
    button: (
      <FileButton accept={documentExtensions} onChange={(file) => file && void upload.run(file)}>
        {(props) => (
          <Button variant="default" size="xs" loading={upload.busy} {...props}>
            {label}
          </Button>
        )}
      </FileButton>
    ),
    problem: isRefused ? (
      <Notice tone="bad" title="Este arquivo não foi aceito">
        <p>Envie um PDF ou uma imagem de até 20 MB.</p>
      </Notice>
    ) : (
      upload.problem && <ProblemNotice problem={upload.problem} />
    ),
  };
};
