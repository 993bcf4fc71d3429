import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import type { Encoding } from './encode.ts';
import { errorNumber, StandInError } from './errors.ts';

// The server side of SQL Server's protocol ([MS-TDS]), without TLS: enough for drivers to log in and run
// queries.

export type ResultColumn = { readonly name: string; readonly encoding: Encoding };

/** The result of a batch: its columns, and its rows in blocks. */
export type ResultSet = {
  readonly columns: readonly ResultColumn[];
  readonly rows: AsyncIterable<readonly (readonly (string | null)[])[]>;
};

/** The options that a client requested at login. */
export type Login = {
  readonly packetSize: number;
  readonly wantsEncryption: boolean;
  readonly isReadOnlyIntent: boolean;
};

/** One connection. `closed` resolves when it ends. */
export type Session = { readonly closed: Promise<unknown> };

export type TdsServer = { readonly port: number; readonly close: () => Promise<void> };

const packet = { batch: 0x01, login: 0x10, prelogin: 0x12, answer: 0x04 };

const word = (value: number): Buffer => Buffer.of(value & 255, value >> 8);
const wide = (text: string): Buffer => Buffer.from(text, 'utf16le');
const shortText = (text: string): Buffer => Buffer.concat([Buffer.of(text.length), wide(text)]);
const longText = (text: string): Buffer => Buffer.concat([word(text.length), wide(text)]);
/** Builds a TDS token: a type byte, a two-byte length and the body. */
const token = (type: number, ...parts: Buffer[]): Buffer => {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.of(type), word(body.length), body]);
};

const done = (rows?: number): Buffer => {
  const bytes = Buffer.alloc(13);
  bytes[0] = 0xfd;
  bytes.writeUInt16LE(rows === undefined ? 0 : 0x10, 1);
  bytes.writeBigUInt64LE(BigInt(rows ?? 0), 5);
  return bytes;
};

const loginAnswer = (packetSize: number): Buffer =>
  Buffer.concat([
    // LOGINACK: interface 1, TDS 7.4, SQL Server 14.0.1000 (2017). Then an ENVCHANGE with the packet size
    // that client and server use from now on.
    token(0xad, Buffer.of(1, 0x74, 0, 0, 4), shortText('Microsoft SQL Server'), Buffer.of(14, 0, 3, 0xe8)),
    token(0xe3, Buffer.of(4), shortText(String(packetSize)), shortText('4096')),
    done(),
  ]);

const errorAnswer = (error: unknown): Buffer => {
  const head = Buffer.of(0, 0, 0, 0, 1, 16);
  head.writeUInt32LE(errorNumber(error));
  const message = (error instanceof Error ? error.message : String(error)).slice(0, 2_047);
  return Buffer.concat([
    token(0xaa, head, longText(message), shortText('stand-in'), shortText(''), Buffer.alloc(4)),
    done(),
  ]);
};

const descriptor = Buffer.of(1, 0, 0, 0, 51, 0, 0, 0);

/** The response to BEGIN TRANSACTION: an ENVCHANGE with the descriptor that later batches must carry. */
export const beginTransactionResponse: readonly Buffer[] = [
  token(0xe3, Buffer.of(8, 8), descriptor, Buffer.of(0)),
  done(),
];

const columnsToken = (columns: readonly ResultColumn[]): Buffer =>
  Buffer.concat([
    Buffer.of(0x81),
    word(columns.length),
    ...columns.flatMap(({ name, encoding }) => [
      // The column's UserType (0), then its flags: nullable, updatability unknown.
      Buffer.of(0, 0, 0, 0, 9, 0),
      encoding.info,
      shortText(name),
    ]),
  ]);

const rowMark = Buffer.of(0xd1);

/** A result set in the wire format. */
export async function* resultSetBytes({ columns, rows }: ResultSet): AsyncGenerator<Buffer> {
  yield columnsToken(columns);
  let count = 0;
  for await (const block of rows) {
    count += block.length;
    yield Buffer.concat(
      block.flatMap((row) => [
        rowMark,
        ...columns.map(({ encoding }, at) => encoding.encode(row[at] ?? null)),
      ]),
    );
  }
  yield done(count);
}

/** Extracts a batch's SQL, which follows the length-prefixed headers. */
const sqlOf = (body: Buffer): string => body.toString('utf16le', body.readUInt32LE(0));

/** Reassembles client messages from packets. Each packet has an eight-byte header that flags the last one. */
async function* messagesOf(socket: Socket): AsyncGenerator<{ type: number; body: Buffer }> {
  let waiting: Buffer = Buffer.alloc(0);
  let parts: Buffer[] = [];
  for await (const chunk of socket as AsyncIterable<Buffer>) {
    waiting = waiting.length === 0 ? chunk : Buffer.concat([waiting, chunk]);
    while (waiting.length >= 8 && waiting.length >= waiting.readUInt16BE(2)) {
      const size = waiting.readUInt16BE(2);
      const [type = 0, status = 0] = waiting;
      parts.push(waiting.subarray(8, size));
      waiting = waiting.subarray(size);
      if ((status & 1) === 0) continue;
      yield { type, body: Buffer.concat(parts) };
      parts = [];
    }
  }
}

/** Waits for `drain`. Rejects if the client disconnects, because the socket would then never drain. */
const drained = (socket: Socket): Promise<void> =>
  new Promise((resolve, reject) => {
    const hungUp = (): void => reject(new Error('the client has closed the connection'));
    if (socket.destroyed) return hungUp();
    socket.once('close', hungUp).once('drain', () => {
      socket.off('close', hungUp);
      resolve();
    });
  });

/** Sends a response in packets. The header's packet counter is constant, because clients ignore it. */
const sendAnswer = async (
  socket: Socket,
  packetSize: number,
  parts: AsyncIterable<Buffer> | Iterable<Buffer>,
): Promise<void> => {
  const maxBodyBytes = packetSize - 8;
  const send = async (body: Buffer, isLast: boolean): Promise<void> => {
    const header = Buffer.of(packet.answer, isLast ? 1 : 0, 0, 0, 0, 0, 1, 0);
    header.writeUInt16BE(body.length + 8, 2);
    socket.cork();
    socket.write(header);
    const isReady = socket.write(body);
    socket.uncork();
    if (!isReady) await drained(socket);
  };
  let waiting: Buffer = Buffer.alloc(0);
  for await (const part of parts) {
    waiting = Buffer.concat([waiting, part]);
    let at = 0;
    for (; waiting.length - at > maxBodyBytes; at += maxBodyBytes)
      await send(waiting.subarray(at, at + maxBodyBytes), false);
    waiting = waiting.subarray(at);
  }
  await send(waiting, true);
};

/**
 * The PRELOGIN response: version 14.0.1000, without encryption, because the server is local and its data
 * synthetic.
 */
const preloginAnswer = Buffer.of(0, 0, 11, 0, 6, 1, 0, 17, 0, 1, 0xff, 14, 0, 3, 0xe8, 0, 0, 2);

/** The ENCRYPTION option of a PRELOGIN message ([MS-TDS] 2.2.6.5): 1 is on, 3 required. */
const wantsEncryption = (body: Buffer): boolean => {
  for (let at = 0; at + 5 <= body.length && body[at] !== 0xff; at += 5)
    if (body[at] === 1) return (body[body.readUInt16BE(at + 1)] ?? 0) % 2 === 1;
  return false;
};

/**
 * Serves TDS on 127.0.0.1 and accepts any login. `answer` returns a result set, raw bytes, or undefined for a
 * batch without rows.
 */
export const serveTds = async ({
  port = 0,
  answer,
  onLogin,
}: {
  port?: number;
  answer: (sql: string, session: Session) => Promise<ResultSet | Iterable<Buffer> | undefined>;
  onLogin?: ((login: Login) => void) | undefined;
}): Promise<TdsServer> => {
  const serve = async (socket: Socket): Promise<void> => {
    const session = { closed: new Promise((resolve) => socket.once('close', resolve)) };
    let [packetSize, isEncrypted, isInTransaction] = [4_096, false, false];
    // Streams the response to a batch. If the query fails midway, the error follows the rows already sent.
    async function* answerBatch(body: Buffer): AsyncGenerator<Buffer> {
      try {
        if (isInTransaction && !body.subarray(10, 18).equals(descriptor))
          throw new StandInError(
            3989,
            'New request is not allowed to start because it should come with valid transaction descriptor.',
          );
        const found = await answer(sqlOf(body), session);
        isInTransaction ||= found === beginTransactionResponse;
        yield* found && 'columns' in found ? resultSetBytes(found) : (found ?? [done()]);
      } catch (error) {
        yield errorAnswer(error);
      }
    }
    for await (const { type, body } of messagesOf(socket)) {
      if (type === packet.prelogin) {
        isEncrypted = wantsEncryption(body);
        await sendAnswer(socket, packetSize, [preloginAnswer]);
      } else if (type === packet.login) {
        const requestedSize = Math.min(32_767, body.readUInt32LE(8) || 4_096);
        onLogin?.({
          packetSize: requestedSize,
          wantsEncryption: isEncrypted,
          isReadOnlyIntent: ((body[26] ?? 0) & 0x20) !== 0,
        });
        // SQL Server limits its "network packet size" option to 16,383 bytes on encrypted connections.
        if (isEncrypted && requestedSize > 16_383) return void socket.destroy();
        await sendAnswer(socket, packetSize, [loginAnswer(requestedSize)]);
        packetSize = requestedSize;
      } else if (type === packet.batch) await sendAnswer(socket, packetSize, answerBatch(body));
    }
  };
  const sockets = new Set<Socket>();
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => {});
    socket.once('close', () => sockets.delete(socket));
    serve(socket).catch(() => socket.destroy());
  });
  server.listen(port, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  return {
    port: typeof address === 'object' && address ? address.port : port,
    close: async () => {
      for (const socket of sockets) socket.destroy();
      server.close();
      await once(server, 'close');
    },
  };
};
