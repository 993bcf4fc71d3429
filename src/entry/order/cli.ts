import { type Command, Option } from 'commander';
import { ApiError, type Client } from '../../client/client.ts';
import { type CliContext, type RegisterCommands, write, writeOutput } from '../../platform/cli/context.ts';
import { effect } from '../../platform/cli/effects.ts';
import { jsonOption } from '../../platform/cli/json-option.ts';
import { integerOption } from '../../platform/cli/numbers.ts';
import { startOfDay } from '../../shared/local-days.ts';
import { plainDocument } from '../../shared/written/document.ts';
import { addCompare } from './compare/command.ts';
import { type ConnectOptions, withApi } from './connect.ts';
import { findToShow, pathOf } from './find-order.ts';
import { amountOption, type RequestOptions, requestOf } from './request.ts';
import {
  type Delivery,
  deliveriesText,
  historyText,
  invitationsText,
  type Order,
  type OrderPage,
  orderText,
  pageText,
} from './text.ts';

type Options = ConnectOptions & { area?: string; json?: boolean };
type ListOptions = Options & {
  state?: Order['state'][];
  from?: string;
  to?: string;
  contractId?: string;
  search?: string;
  updatedSince?: string;
  limit: number;
};

const orderArgument = ['<order>', 'the order key, or its contract id'] as const;
const maxPage = 200;

const repeated = (value: string, earlier: string[] = []): string[] => [...earlier, value];

const statesOption = (text: string, earlier: string[] = []): string[] => [...earlier, ...text.split(',')];

/** Reads a day as its start in São Paulo. The API validates anything else. */
const instantOption = (text: string): string =>
  /^\d{4}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text))
    ? new Date(startOfDay(text)).toISOString()
    : text;

const printOrder = (context: CliContext, { json }: Options, order: Order): Promise<void> =>
  writeOutput(context, json, order, orderText(order));

const addPlace = (parent: Command, context: CliContext): Command =>
  effect(parent.command('place'), 'operates')
    .description('place an order and show who may sign; exit code 1 if it is refused')
    .argument('[requester]', 'CNPJ or CPF')
    .option('--amount <reais>', 'amount, such as 125000 or 125.000,00', amountOption)
    .option('--contract-id <id>', 'your reference for the order')
    .option('--power <key>', 'the act to be signed')
    .option('--platform <key>', 'where it is signed')
    .option('--signature-method <key>', 'how it is signed')
    .option('--guarantor <document>', 'CNPJ or CPF of a guarantor (repeatable)', repeated)
    .option(
      '--further-act <key[:party]>',
      'another act of the contract, by the requester or by this CNPJ or CPF (repeatable)',
      repeated,
    )
    .option('--secures-own-debt', "the requester's mortgage secures its own debt")
    .option('--no-secures-own-debt', "it secures somebody else's debt")
    .option('--signer <cpf>', 'ask only this person to sign (repeatable)', repeated)
    .option('--signing-url <url>', "the link in the signers' messages")
    .option('--deadline <time>', "the last day to sign, or an RFC 3339 time (default: the area's deadline)")
    .option('--file <path>', 'the JSON body of POST /v1/orders, or - for standard input; options override it')
    .option('--idempotency-key <key>', 'repeating the command with this key returns the same order')
    .option('--wait <seconds>', 'how long to wait for the decision', integerOption(0), 30)
    .addHelpText(
      'after',
      '\nExamples:\n  lastro order place 12ABC34501DE35 --amount 125000 --contract-id CCB-1',
    )
    .action(
      (
        requester: string | undefined,
        options: Options & RequestOptions & { wait: number; idempotencyKey?: string },
      ) =>
        withApi(context, options, async (connection) => {
          const { api } = connection;
          const { wait, idempotencyKey } = options;
          const body = await requestOf(context, connection, { ...options, requester });

          const placed = await api('POST /v1/orders', { body, query: { wait }, idempotencyKey });
          const { orderKey } = placed;
          if (!('presentation' in placed))
            await write(context.stderr, `Placed. For the decision, run: lastro order show ${orderKey}\n`);
          const order =
            'presentation' in placed
              ? placed
              : await api('GET /v1/orders/{orderKey}', { path: { orderKey } });

          await printOrder(context, options, order);
          if (order.status === 'failed') context.setExitCode(1);
        }),
    );

/** Describes an order's deliveries, oldest first, or says why the API does not list them. */
const describeDeliveries = async (api: Client, { orderKey }: Order): Promise<string> => {
  const deliveries: Delivery[] = [];
  let cursor: string | undefined;

  try {
    do {
      const { items, next } = await api('GET /v1/deliveries', {
        query: { orderKey, cursor, limit: maxPage },
      });
      deliveries.push(...items);
      cursor = next ?? undefined;
    } while (cursor);
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    return `Deliveries: not shown (${error.status === 403 ? 'the token needs ops:read' : `HTTP ${error.status}`})`;
  }

  return deliveriesText(deliveries.toReversed());
};

/** Describes the invitations of an order that may be signed, or says why the API does not list them. */
const describeInvitations = async (api: Client, order: Order): Promise<string> => {
  if (!order.presentation.signable && order.state !== 'not_tracked') {
    return '';
  }

  try {
    const { items } = await api('GET /v1/orders/{orderKey}/invitations', {
      path: { orderKey: order.orderKey },
    });
    return invitationsText(order, items);
  } catch (error) {
    if (!(error instanceof ApiError)) {
      throw error;
    }
    return `Invitations: not shown (HTTP ${error.status})`;
  }
};

const addShow = (parent: Command, context: CliContext): Command =>
  effect(parent.command('show'), 'reads')
    .description("show an order's state, signers, signatures, history and undelivered messages")
    .argument(...orderArgument)
    .addHelpText('after', '\nExamples:\n  lastro order show CCB-1')
    .action((name: string, options: Options) =>
      withApi(context, options, async ({ api }) => {
        const { path, earlier } = await findToShow(api, name, options);
        if (earlier.length > 0) {
          await write(
            context.stderr,
            `Showing the contract's newest order. Earlier: ${earlier.join(', ')}\n`,
          );
        }

        const order = await api('GET /v1/orders/{orderKey}', { path });
        if (options.json) return printOrder(context, options, order);

        const sections = [
          orderText(order),
          historyText(order),
          await describeInvitations(api, order),
          await describeDeliveries(api, order),
        ];
        await write(context.stdout, `${sections.filter(Boolean).join('\n\n')}\n`);
      }),
    );

const addList = (parent: Command, context: CliContext): Command =>
  effect(parent.command('list'), 'reads')
    .description('list orders, newest first')
    .option(
      '--state <state>',
      'only orders in these states, such as signed or refused,cancelled',
      statesOption,
    )
    .option('--contract-id <id>', 'only orders with exactly this reference')
    .option('--search <text>', "a company's name or CNPJ, or the start of a contract id")
    .option('--from <time>', 'only orders created since this day or RFC 3339 time')
    .option('--to <time>', 'only orders created before this day or RFC 3339 time')
    .option('--updated-since <time>', 'only orders changed since this day or RFC 3339 time', instantOption)
    .option('--limit <n>', 'maximum number of orders', integerOption(1, 10_000), 20)
    .addHelpText('after', '\nExamples:\n  lastro order list --state signed')
    .action((options: ListOptions) =>
      withApi(context, options, async ({ api }) => {
        const { area: areaId, search: q, state, contractId, from, to, updatedSince, limit } = options;
        const filter = { areaId, q, state, contractId, from, to, updatedSince };

        const found: OrderPage = { items: [], next: null };
        do {
          const page = {
            cursor: found.next ?? undefined,
            limit: Math.min(maxPage, limit - found.items.length),
          };
          const { items, next } = await api('GET /v1/orders', { query: { ...filter, ...page } });
          found.items.push(...items);
          found.next = next;
        } while (found.next && found.items.length < limit);

        await writeOutput(context, options.json, found, pageText(found));
      }),
    );

const addSign = (parent: Command, context: CliContext): Command =>
  effect(parent.command('sign'), 'operates')
    .description('report who signed; exit code 1 if a signature does not count')
    .argument(...orderArgument)
    .argument('<cpf...>', 'the people who signed')
    .option('--at <time>', 'when they signed, in RFC 3339 (default: now)')
    .option('--reference <id>', "the signing platform's id for the signatures")
    .option(
      '--for <document>',
      'the CPF or CNPJ of a party that they signed for; repeatable (default: all)',
      repeated,
    )
    .addHelpText('after', '\nExamples:\n  lastro order sign CCB-1 90000000094 90000000175')
    .action(
      (
        name: string,
        people: string[],
        options: Options & { at?: string; reference?: string; for?: string[] },
      ) =>
        withApi(context, options, async ({ api }) => {
          const { at: signedAt = new Date().toISOString(), reference } = options;
          const parties = options.for?.map(plainDocument);
          const signatures = people.map((cpf) => ({
            document: plainDocument(cpf),
            signedAt,
            reference,
            parties,
          }));

          const path = await pathOf(api, name, options);
          const order = await api('POST /v1/orders/{orderKey}/signatures', { path, body: { signatures } });
          await printOrder(context, options, order);

          const counted = order.signing?.signatures
            .filter(({ counts }) => counts)
            .map(({ document }) => document);
          if (!signatures.every(({ document }) => counted?.includes(document))) context.setExitCode(1);
        }),
    );

const addExtend = (parent: Command, context: CliContext): Command =>
  effect(parent.command('extend'), 'operates')
    .description("extend an open order's signing deadline, keeping its signatures")
    .argument(...orderArgument)
    .argument('<deadline>', 'the new last day to sign, or an RFC 3339 time')
    .option('--reason <text>', 'why; it is not sent to the signers')
    .addHelpText('after', '\nExamples:\n  lastro order extend CCB-1 2027-01-15')
    .action((name: string, signingDeadline: string, options: Options & { reason?: string }) =>
      withApi(context, options, async ({ api }) => {
        const path = await pathOf(api, name, options);
        const body = { signingDeadline, reason: options.reason };

        await printOrder(context, options, await api('POST /v1/orders/{orderKey}/extend', { path, body }));
      }),
    );

const addWithdraw = (parent: Command, context: CliContext): Command =>
  effect(parent.command('withdraw'), 'operates')
    .description('withdraw an order, or cancel it if it is not decided yet')
    .argument(...orderArgument)
    .requiredOption('--reason <text>', 'why; it is not sent to the signers')
    .addHelpText('after', '\nExamples:\n  lastro order withdraw CCB-1 --reason "O cliente desistiu"')
    .action((name: string, options: Options & { reason: string }) =>
      withApi(context, options, async ({ api }) => {
        const path = await pathOf(api, name, options);
        const body = { reason: options.reason };

        const order = await api('POST /v1/orders/{orderKey}/withdraw', { path, body }).catch(
          (error: unknown) => {
            if (!(error instanceof ApiError && error.reason === 'not_decided')) throw error;
            return api('POST /v1/orders/{orderKey}/cancel', { path });
          },
        );
        await printOrder(context, options, order);
      }),
    );

/** `lastro order`: a client of the HTTP API. It never opens the database. */
export const register: RegisterCommands = (program, context) => {
  const parent = program.command('order').description('place, show, list, sign, withdraw and compare orders');

  for (const add of [addPlace, addShow, addList, addSign, addExtend, addWithdraw, addCompare])
    add(parent, context)
      .option('--area <id>', 'the area of the order')
      .option('--url <url>', 'address of the API (default: LASTRO_URL, or the local `lastro up`)')
      .option('--token <token>', 'access token (default: LASTRO_TOKEN; the local sandbox needs none)')
      .addOption(
        new Option('--language <language>', 'language of the explanations')
          .choices(['pt-BR', 'en'])
          .default('pt-BR'),
      )
      .option(...jsonOption);
};
