import { Gauge } from 'prom-client';
import { withOpened } from '../../platform/cli/context.ts';
import type { Config } from '../../platform/config.ts';
import type { Log } from '../../platform/log.ts';
import type { Metrics } from '../../platform/metrics.ts';
import { openConfiguredStore } from '../../platform/store/configured-store.ts';
import type { DocumentSigner, SharedPlace } from './document-signing.ts';

/**
 * Warn when the PDF signing certificate expires within this time. The alert `DocumentCertificateExpires` has
 * the same threshold.
 */
const warnSeconds = 30 * 86_400;

/**
 * Gives access to the PDF signer, and reports how long its certificate remains valid. A configured
 * certificate is loaded now, so that an invalid one fails at start-up. Otherwise a certificate is generated
 * when the first document is signed.
 */
export const watchDocumentSigner = async ({
  config,
  metrics,
  log,
  clock,
  shared,
}: {
  config: Config;
  metrics: Metrics;
  log: Log;
  clock: () => Date;
  shared?: SharedPlace | undefined;
}): Promise<() => Promise<DocumentSigner>> => {
  let opened: DocumentSigner | undefined;
  let opening: Promise<DocumentSigner> | undefined;
  const remaining = ({ expiresAt }: DocumentSigner): number =>
    (expiresAt.getTime() - clock().getTime()) / 1_000;
  const source = config.DOCUMENT_CERTIFICATE === undefined ? 'generated' : 'configured';
  const name = 'lastro_document_certificate_remaining_seconds';
  metrics.removeSingleMetric(name);
  new Gauge({
    name,
    help: 'Time until the PDF signing certificate expires; negative after expiry.',
    labelNames: ['source'],
    registers: [metrics],
    collect() {
      if (opened) this.set({ source }, remaining(opened));
    },
  });
  const open = async (): Promise<DocumentSigner> => {
    opened = await (await import('./document-signing.ts')).openDocumentSigning(config, shared, (missing) =>
      log.warn({ missing }, 'a PDF was issued without some validation data; add it to SIGNATURE_TRUST'),
    );
    const { expiresAt } = opened;
    if (remaining(opened) <= 0)
      log.error({ expiresAt }, 'the document certificate has expired; PDFs cannot be issued');
    else if (remaining(opened) < warnSeconds)
      log.warn({ expiresAt }, 'the document certificate expires soon');
    return opened;
  };
  const signer = (): Promise<DocumentSigner> => {
    opening ??= open().catch((error: unknown) => {
      opening = undefined;
      throw error;
    });
    return opening;
  };
  if (source === 'configured') await signer();
  return signer;
};

/**
 * Opens the same signing certificate that the API uses. Hosts without a shared home directory get it from the
 * object store.
 */
export const openCommandSigner = async (config: Config): Promise<DocumentSigner> => {
  const { openDocumentSigning } = await import('./document-signing.ts');
  const secret = config.PERSON_ID_KEY;
  return secret
    ? withOpened(openConfiguredStore(config), ({ store }) => openDocumentSigning(config, { store, secret }))
    : openDocumentSigning(config);
};
