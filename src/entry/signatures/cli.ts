import type { Authority } from '../../orders/orders.ts';
import { type CliContext, type RegisterCommands, write, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { ExpectedError } from '../../platform/errors.ts';
import {
  type CheckedSignature,
  hierarchyOf,
  isRevocationUnknown,
  openPdfChecker,
  type PdfCheck,
} from '../../signed-pdf/signed-pdf.ts';
import { filesAt, isFolder, readPdf } from './files.ts';

type Options = { company?: string; power?: string; amount?: string; json?: boolean };

/**
 * Validates `--company`, `--power` and `--amount`, and returns a function that checks the signers' authority.
 * Without those options, it returns undefined and does not open the database.
 */
const openAuthority = async (context: CliContext, { company, power, amount }: Options) => {
  if (company === undefined && power === undefined && amount === undefined) return undefined;
  if (company === undefined || power === undefined || amount === undefined)
    throw new ExpectedError('expected --company, --power and --amount together');
  const [mandates, { checkAuthority }, { openDecisions }, { detectRestore }] = await Promise.all([
    import('../../mandates/mandates.ts'),
    import('../../orders/orders.ts'),
    import('../../quorum/quorum.ts'),
    import('../../platform/journal/command-check.ts'),
  ]);
  const act = {
    company: mandates.parseOption('--company', mandates.cnpjSchema, company),
    power,
    amountCents: mandates.centsOf(mandates.parseOption('--amount', mandates.amountSchema, amount)),
  };
  const db = await context.postgres();
  const powers = await mandates.listPowerKeys(db);
  if (!powers.includes(power))
    throw new ExpectedError(`--power: expected one of ${powers.join(', ')}, found ${power}`);
  // Detect and record any restore of the database from a backup now, so that after one the signers' authority
  // to sign for the company is reported as undetermined.
  await detectRestore(context);
  const usesStoredPowers = mandates.usesStoredRecords(context.config(), 'powers');
  return async (file: PdfCheck): Promise<Authority> => {
    const decisions = openDecisions();
    const question = { ...act, signers: file.signatures, file, receivedAt: new Date(), client: 'command' };
    return checkAuthority({ db, decisions, usesStoredPowers }, question).finally(() => decisions.close());
  };
};

const holderText = ({ holder, cpf, cnpj }: CheckedSignature): string =>
  ({
    person: `CPF ${cpf}`,
    company: `CNPJ ${cnpj}, a company's certificate, which counts for nobody`,
    seal: 'a seal, which counts for nobody',
    unknown: 'no CPF, so it counts for nobody',
  })[holder];

const issuerText = (signature: CheckedSignature): string => {
  const { issuer, root } = signature.certificate ?? {};
  const by = `issued by "${issuer ?? 'an unnamed authority'}"`;
  if (!root) return `unverified certificate, ${by}`;

  const hierarchy = hierarchyOf(signature);
  return hierarchy ? `${hierarchy} certificate, ${by}` : `certificate ${by}, under "${root}"`;
};

/**
 * Replaces control characters with spaces. Names come from the PDF, so they must not move the cursor or start
 * a new line.
 */
const printable = (line: string): string => line.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, ' ');

const adviceOn = ({ status, signatures }: PdfCheck, authority: Authority | undefined): string[] => {
  if (signatures.length > 0 && status !== 'invalid' && signatures.every(({ holder }) => holder !== 'person'))
    return [
      "No person's certificate signed this file. If people signed on a platform, report their signatures to the order from the platform's record.",
    ];
  if (status === 'valid') return [];

  const open = signatures.filter((one) => one.status !== 'valid' && !one.ignored);
  if (open.some(isRevocationUnknown) && open.every(({ doubts }) => doubts))
    return [
      'A certificate may have been revoked, and its CRL could not be downloaded. Try again later, or add the CRL to SIGNATURE_TRUST.',
    ];
  if (open.length > 0 && open.every(({ doubts }) => doubts))
    return [
      'The file is intact. Before relying on it, send it to its order, where a reviewer can accept signatures of the last five years.',
    ];
  return authority?.authority === 'sufficient' ? [`Do not rely on the document: it is ${status}.`] : [];
};

const textOf = (check: PdfCheck, authority: Authority | undefined): string =>
  [
    `${check.status}: ${check.reason}`,
    ...check.signatures.flatMap((one, index) => [
      `${index + 1}. ${one.name ?? 'unknown signer'} (${holderText(one)})`,
      `   ${one.ignored ? 'ignored' : one.status}, signed at ${one.signedAt ?? 'an unknown time'} (${one.timeSource})${one.claimedAt ? `, but dated ${one.claimedAt} by the signer` : ''}`,
      ...(one.certificate ? [`   ${issuerText(one)}`] : []),
      ...(one.status === 'valid' || one.ignored ? [] : [`   ${one.reason}`]),
      ...(one.covers ?? []).map(({ page, text }) => `   its stamp covers "${text}" on page ${page}`),
      ...(authority ? [`   ${authority.signers[index]?.text}`] : []),
    ]),
    ...check.caveats.map((caveat) => `caveat: ${caveat}`),
    ...(authority?.beforeRecord && authority.authority !== 'sufficient'
      ? [
          'caveat: The mandate was stored after a signature. Its undated entries are assumed to have held then.',
        ]
      : []),
    ...(authority ? [`authority ${authority.authority}: ${authority.authorityText}`] : []),
    ...adviceOn(check, authority),
  ]
    .map(printable)
    .join('\n');

const passes = ({ status }: PdfCheck, authority: Authority | undefined): boolean =>
  status === 'valid' && (!authority || authority.authority === 'sufficient');

const checkOne = async (context: CliContext, file: string, options: Options): Promise<void> => {
  const bytes = await readPdf(file);
  const authorityOf = await openAuthority(context, options);
  const check = await openPdfChecker(context.config())(bytes);
  const authority = await authorityOf?.(check);

  await writeOutput(context, options.json, { ...check, ...authority }, textOf(check, authority));
  if (!passes(check, authority)) context.setExitCode(1);
};

/** Prints each file's verdict under its name. A path that cannot be read is reported, and the rest are checked. */
const checkMany = async (context: CliContext, paths: string[], options: Options): Promise<void> => {
  const authorityOf = await openAuthority(context, options);
  const checkPdf = openPdfChecker(context.config());
  const counts = { passed: 0, failed: 0, unread: 0 };
  const reportUnread = async ({ message }: Error): Promise<undefined> => {
    counts.unread++;
    await write(context.stderr, `${printable(message)}\n`);
  };

  const found = await Promise.all(paths.map((path) => filesAt(path).catch(reportUnread)));
  for (const file of new Set(found.flatMap((files) => files ?? []))) {
    context.signal.throwIfAborted();
    const bytes = await readPdf(file).catch(reportUnread);
    if (!bytes) continue;

    const check = await checkPdf(bytes);
    const authority = await authorityOf?.(check);
    const text = `${printable(file)}\n${textOf(check, authority)}\n`;
    await writeOutput(context, options.json, { file, ...check, ...authority }, text);
    counts[passes(check, authority) ? 'passed' : 'failed']++;
  }

  const { passed, failed, unread } = counts;
  if (!options.json)
    await write(context.stdout, `${passed} passed, ${failed} did not pass, ${unread} not read\n`);
  if (failed + unread > 0) context.setExitCode(unread > 0 ? 2 : 1);
};

/** Adds `lastro signatures`. */
export const register: RegisterCommands = (program, context) => {
  effect(
    program
      .command('signatures')
      .description('check who signed a PDF, and whether they could bind a company')
      .command('check'),
    'reads',
  )
    .description(
      'check signed PDFs; exits with 0 only if each is valid and, if asked, the authority is sufficient',
    )
    .argument('<file...>', 'signed PDFs, .p7s files with the PDF inside, or folders of them')
    .option('--company <cnpj>', "also check the signers' authority under this company's stored mandate")
    .option('--power <key>', 'the act, such as sign_credit_contract')
    .option('--amount <reais>', 'the amount of the act, such as 50000.00')
    .option(
      '--json',
      'print the result as the API returns it; for several files or a folder, one line per file',
    )
    .addHelpText(
      'after',
      '\nExample:\n  lastro signatures check contrato.pdf --company 11222333000181 --power sign_credit_contract --amount 50000.00',
    )
    .action(async (paths: [string, ...string[]], options: Options) => {
      if (paths.length > 1 || (await isFolder(paths[0]))) await checkMany(context, paths, options);
      else await checkOne(context, paths[0], options);
    });
};
