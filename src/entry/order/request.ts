import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { InvalidArgumentError } from 'commander';
import type { CallOptions } from '../../client/client.ts';
import { type CliContext, write } from '../../platform/cli/context.ts';
import { ExpectedError } from '../../platform/errors.ts';
import { readJsonBody } from '../../platform/http/hooks/json-body.ts';
import { messageOf } from '../../shared/errors.ts';
import { isCpf } from '../../shared/wording/check-digits.ts';
import { readDocument } from '../../shared/written/document.ts';
import { readCents } from '../../shared/written/number.ts';
import type { Connection } from './connect.ts';

type NewOrder = CallOptions<'POST /v1/orders'>['body'];

export type RequestOptions = {
  requester: string | undefined;
  file?: string;
  area?: string;
  amount?: number;
  contractId?: string;
  power?: string;
  platform?: string;
  signatureMethod?: string;
  guarantor?: string[];
  furtherAct?: string[];
  securesOwnDebt?: boolean;
  signer?: string[];
  signingUrl?: string;
  deadline?: string;
};

/** Parses an amount in reais into cents. */
export const amountOption = (text: string): number => {
  const cents = readCents(text);
  if (cents === undefined) throw new InvalidArgumentError('expected reais, such as 125000 or 125.000,00.');
  return Number(cents);
};

const partyOf = (text: string, role: string): NewOrder['requester'] => {
  const document = readDocument(text);
  if (!document) throw new ExpectedError(`${role}: expected a CNPJ or CPF with valid check digits`);
  return { type: isCpf(document) ? 'person' : 'company', document };
};

const furtherActOf = (text: string): { power: string; party?: string } => {
  const colon = text.indexOf(':');
  if (colon < 0) return { power: text };
  return { power: text.slice(0, colon), party: partyOf(text.slice(colon + 1), '--further-act').document };
};

const readRequestFile = async ({ stdin }: CliContext, file: string): Promise<object> => {
  try {
    const body = readJsonBody(await (file === '-' ? buffer(stdin) : readFile(file)));
    if (typeof body === 'object' && body !== null && !Array.isArray(body)) return body;
    throw new Error('expected one JSON object');
  } catch (error) {
    throw new ExpectedError(`--file ${file}: ${messageOf(error)}`);
  }
};

const fieldsOf = (options: RequestOptions): Partial<NewOrder> => {
  const { requester, contractId, power, platform, signatureMethod, signingUrl } = options;
  const fields = {
    areaId: options.area,
    requester: requester && partyOf(requester, 'the requester'),
    guarantors: options.guarantor?.map((text) => partyOf(text, '--guarantor')),
    furtherActs: options.furtherAct?.map(furtherActOf),
    securesOwnDebt: options.securesOwnDebt,
    amountCents: options.amount,
    signers: options.signer,
    contractId,
    power,
    platform,
    signatureMethod,
    signingUrl,
    signingDeadline: options.deadline,
  };
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
};

/**
 * Builds an order from a file and the options, which override it. A missing choice is filled in if only one
 * value is allowed. The choices decide who may sign, so only the sandbox takes the first of several.
 */
export const requestOf = async (
  context: CliContext,
  { api, isSandbox }: Connection,
  options: RequestOptions,
): Promise<NewOrder> => {
  const given: Partial<NewOrder> = {
    ...(options.file && (await readRequestFile(context, options.file))),
    ...fieldsOf(options),
  };
  const { requester } = given;
  if (!requester) throw new ExpectedError("expected the requester's CNPJ or CPF, or a --file that names it");

  const chosen: string[] = [];
  const missing: string[] = [];
  const choose = (flag: string, allowed: readonly { key: string }[]): string => {
    const keys = allowed.map(({ key }) => key);
    if (keys.length === 1 || isSandbox) chosen.push(`${flag} ${keys[0]}`);
    else missing.push(keys.length > 0 ? `${flag} (${keys.join(', ')})` : flag);
    return keys[0] ?? '';
  };
  const refuseMissing = (): void => {
    if (missing.length > 0) throw new ExpectedError(`choose ${missing.join('; ')}`);
  };
  const areas = async (): Promise<{ key: string }[]> => {
    if (isSandbox) return [{ key: 'CRD01' }];
    const { items, all } = await api('GET /v1/areas');
    return all ? [] : items.map(({ areaId }) => ({ key: areaId }));
  };

  const areaId = given.areaId ?? choose('--area', await areas());
  refuseMissing();

  const standards = await api('GET /v1/areas/{areaId}/standards', { path: { areaId } });
  const power = given.power ?? choose('--power', standards.powers);
  const platform = given.platform ?? choose('--platform', standards.platforms);
  const signatureMethod = given.signatureMethod ?? choose('--signature-method', standards.signatureMethods);
  refuseMissing();

  if (chosen.length > 0) await write(context.stderr, `Using ${chosen.join(' ')}\n`);
  return { ...given, requester, areaId, power, platform, signatureMethod };
};
