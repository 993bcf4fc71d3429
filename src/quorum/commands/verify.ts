import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { z } from 'zod';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { decodeText } from '../../platform/io/text-file.ts';
import { isZip } from '../../platform/io/zip.ts';
import {
  loadSigningKeys,
  type PublicJwks,
  parsePublicJwks,
  publicJwks,
  signingKeysFile,
} from '../../platform/security/signing-keys.ts';
import { canonicalJson } from '../../shared/canonical-json.ts';
import { readJsonText } from '../../shared/json-text.ts';
import { plainCount } from '../../shared/wording/counted.ts';
import { type Certificate, verifyCertificate } from '../certificate/certificate.ts';
import { type PrivacyManifest, privacyDocuments } from '../certificate/privacy-document.ts';
import { checkEngine, type Verification, verify } from '../certificate/verify.ts';
import type { OrderVerification } from '../certificate/verify-order.ts';
import type { PrivacyVerification } from '../certificate/verify-privacy-document.ts';
import type { StatementVerification } from '../certificate/verify-statement.ts';
import { english } from '../explain/wording-en.ts';
import type { Difference } from '../replay/difference.ts';
import { nameOf, openSource, readInput, readSource, refuseUnreadable } from './source.ts';

type Options = { input?: string; jwks?: string; json?: boolean };

/**
 * The result for a certificate with a valid signature, when no input was given and so the decision was not
 * repeated.
 */
type SignatureOnly = { status: 'authentic'; kid: string; certificate: Certificate };

type Result = PrivacyVerification | StatementVerification | Verification | SignatureOnly | OrderVerification;

const maxBytes = 128 * 1_048_576;

/** Adds `quorum verify`: checks an order's PDF, an order or a certificate offline. */
export const addVerifyCommand = (quorum: Command, context: CliContext): void => {
  effect(quorum.command('verify'), 'reads')
    .description(
      "verify an order's PDF or JSON, a certificate, a statement of powers or an LGPD receipt offline, with the public keys",
    )
    .argument(
      '<file>',
      'a PDF, a statement in XLSX, the JSON of GET /v1/orders/{orderKey}, or a compact JWS; "-" for standard input',
    )
    .option('--input <file>', 'the input that the JWS certifies; without it only the signature is checked')
    .option('--jwks <file>', "public keys to trust (default: this installation's)")
    .option(...jsonOption)
    .addHelpText('after', HELP)
    .action(async (file: string, options: Options) => {
      if (file === '-' && options.input === '-')
        throw new ExpectedError('only one of the certificate and its input can come from standard input');
      const result = await verifyFile(context, file, options);
      await write(context.stdout, options.json ? `${canonicalJson(result)}\n` : reportOf(result));
      if (result.status !== 'verified' && result.status !== 'authentic') context.setExitCode(1);
    });
};

const HELP = `
An installation publishes its keys at /.well-known/jwks.json. This command makes no network request, so it
cannot know whether the order was withdrawn later: the address printed in the PDF shows the current state.

Exit codes: 0 verified (for a JWS without --input: the signature is valid), 1 not authentic, a different
decision, an unknown engine or pages that cannot be checked, 2 a file is invalid or cannot be read.

Examples:
  lastro quorum verify order.pdf --jwks jwks.json
  lastro quorum verify order.json --jwks jwks.json
  lastro quorum verify certificate.jws --input case.json --jwks jwks.json`;

const readBytes = async (context: CliContext, file: string): Promise<Buffer> => {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of openSource(context, file)) {
      const bytes = Buffer.from(chunk);
      chunks.push(bytes);
      size += bytes.length;
      if (size > maxBytes) throw new ExpectedError(`${nameOf(file)}: expected at most 128 MiB, found more`);
    }
  } catch (error) {
    if (error instanceof ExpectedError) throw error;
    refuseUnreadable(error, file);
  }
  return Buffer.concat(chunks);
};

const proofSchema = z.object({ certificate: z.string(), input: z.record(z.string(), z.unknown()) });

/** A party's proofs. If it has several acts, its own fields should repeat those of one of them. */
const partySchema = proofSchema
  .extend({ acts: z.array(proofSchema).default([]) })
  .transform(({ acts, ...own }) => (acts.some((act) => isDeepStrictEqual(act, own)) ? acts : [own, ...acts]));

const orderSchema = z.object({ orderKey: z.string(), parties: z.array(partySchema).min(1) });

const readOrder = (text: string, file: string): z.output<typeof orderSchema> => {
  const { value, violations } = readJsonText(text);
  const order = violations.length === 0 ? orderSchema.safeParse(value).data : undefined;
  if (order) return order;
  throw new ExpectedError(
    `${nameOf(file)}: expected the JSON of a decided order, with "certificate" and "input" in each party`,
  );
};

const verifyFile = async (context: CliContext, file: string, options: Options): Promise<Result> => {
  const bytes = await readBytes(context, file);
  const isPdf = bytes.toString('latin1', 0, 5) === '%PDF-';
  const isDocument = isPdf || isZip(bytes);
  const text = isDocument ? '' : decodeText(bytes, nameOf(file)).trim();
  if (isDocument || (text.startsWith('{') && options.input === undefined)) {
    if (options.input !== undefined)
      throw new ExpectedError(`${nameOf(file)} contains its own input: --input is only for a JWS`);
    const jwks = await trustedKeys(context, options.jwks);
    // Loaded only here: the other quorum commands should not pay for the ASN.1 library.
    const { verifyDocument, verifyParties } = await import('../certificate/verify-order.ts');
    const { isStatement, verifyStatement } = await import('../certificate/verify-statement.ts');
    if (isStatement(bytes)) return verifyStatement(jwks, bytes);

    const { privacyKindOf, verifyPrivacyDocument } = await import(
      '../certificate/verify-privacy-document.ts'
    );
    const kind = isPdf ? privacyKindOf(bytes) : undefined;
    if (kind) return verifyPrivacyDocument(jwks, bytes, kind);
    if (isPdf) return verifyDocument(jwks, bytes);
    const { orderKey, parties } = readOrder(text, file);
    return verifyParties(jwks, orderKey, parties.flat());
  }

  const jwks = await trustedKeys(context, options.jwks);
  if (options.input !== undefined) {
    const newer = await checkEngine(jwks, text);
    return newer ?? verify({ jwks }, { jws: text, input: await readInput(context, options.input) });
  }

  const signed = await verifyCertificate({ jwks }, text);
  return signed.valid
    ? { status: 'authentic', kid: signed.kid, certificate: signed.certificate }
    : { status: 'not_authentic', code: signed.code, message: signed.message };
};

/**
 * Loads the public keys to trust. If the installation's key file is missing, it is not created, since new
 * keys cannot have signed anything.
 */
const trustedKeys = async (context: CliContext, file: string | undefined): Promise<PublicJwks> => {
  if (file !== undefined) return parsePublicJwks(await readSource(context, file), file);
  return publicJwks(await loadSigningKeys({ ...signingKeysFile(context.config()), createIfAbsent: false }));
};

const shown = (difference: Difference, side: 'certificate' | 'decided'): string =>
  side in difference ? canonicalJson(difference[side]) : '(nothing)';

const orderReport = ({
  status,
  orderKey,
  parties,
  document,
}: Extract<Result, { parties: unknown }>): string => {
  const about = document
    ? [
        `the PDF is unchanged since ${document.signedBy} issued it at ${document.issuedAt}`,
        `verdict ${document.verdict}${document.signingState ? `, ${document.signingState} at that time` : ''}`,
        ...(document.reviews > 0
          ? [
              `${plainCount(document.reviews, 'attached review matches', 'attached reviews match')} the certificates`,
            ]
          : []),
      ]
    : ['only the certificates and inputs were checked, not other fields such as names and states'];
  const headline = `${status === 'verified' ? 'VERIFIED' : 'NOT VERIFIED'}: order ${orderKey}`;
  return [`${[headline, ...about].join('\n  ')}\n`, ...parties.map(reportOf)].join('\n');
};

const statementReport = ({ statement }: Extract<Result, { statement: unknown }>): string =>
  `${[
    `VERIFIED: statement of powers of ${statement.cnpj} on ${statement.day}`,
    `the file is unchanged since ${statement.issuer} issued it at ${statement.issuedAt}`,
    `version ${statement.version} of the mandate, ${statement.reading === 'known' ? 'as known when it was issued' : 'as stored on that day'}`,
  ].join('\n  ')}\n`;

const privacyReport = ({ kind, reference, issuer, issuedAt }: PrivacyManifest): string =>
  `VERIFIED: ${privacyDocuments[kind].name}${reference ? `, ${reference}` : ''}\n  the file is unchanged since ${issuer} issued it at ${issuedAt}\n`;

const reportOf = (result: Result): string => {
  if ('privacyDocument' in result) return privacyReport(result.privacyDocument);
  if (result.status === 'issuer_not_checked') return `NOT VERIFIED: ${result.message}\n`;
  if ('parties' in result) return orderReport(result);
  if ('statement' in result) return statementReport(result);
  if (result.status === 'not_authentic') return `NOT AUTHENTIC (${result.code}): ${result.message}\n`;
  if (result.status === 'pages_not_checked')
    return `NOT VERIFIED: ${result.message}\n\nIts attached certificate:\n${reportOf(result.attached)}`;
  const { certificate, kid } = result;
  const { acts = [] } = certificate;
  const act = acts.find(({ inputHash }) => inputHash === certificate.inputHash);
  const about = [
    `order ${certificate.orderKey}, party ${certificate.party}, verdict ${certificate.output.verdict}`,
    ...(act ? [`act ${act.power}, one of ${acts.length} that the order needs`] : []),
    `signed with key ${kid}; decided for ${certificate.decidedAt} by engine version ${certificate.engineVersion}`,
    certificate.stableUntil === null
      ? 'stable: nothing in the input starts or ends at a later date'
      : `stable until ${certificate.stableUntil} (${english.instant(certificate.stableUntil)} in São Paulo)`,
  ];
  switch (result.status) {
    case 'authentic':
      return `${['AUTHENTIC: the signature is valid. The decision was not repeated: pass --input for that', ...about].join('\n  ')}\n`;
    case 'verified':
      return `${['VERIFIED: the signature is valid and the same input gives the same decision', ...about].join('\n  ')}\n`;
    case 'unknown_engine':
      return `${[`NOT VERIFIED: ${result.message}`, ...about].join('\n  ')}\n`;
    case 'different': {
      const differences = result.differences.map(
        (difference) =>
          `${difference.pointer}\n    certificate: ${shown(difference, 'certificate')}\n    decided now: ${shown(difference, 'decided')}`,
      );
      const sameInput = result.differences.every(({ pointer }) => pointer !== '/inputHash');
      const headline = sameInput
        ? 'DIFFERENT: the signature is valid, but the same input gives a different decision'
        : 'DIFFERENT: the signature is valid, but the certificate was issued for a different input';
      return `${[headline, ...about, ...differences].join('\n  ')}\n`;
    }
  }
};
