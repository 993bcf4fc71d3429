import { createPublicKey, generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { TLSSocket } from 'node:tls';
import forge from 'node-forge';

/** Returns a key and a self-signed certificate for `localhost`. */
export const localCertificate = (): { key: string; cert: string } => {
  const { privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
    publicKeyEncoding: { type: 'spki', format: 'pem' },
  });
  const certificate = forge.pki.createCertificate();
  const publicKey = createPublicKey(privateKey).export({ type: 'spki', format: 'pem' });
  certificate.publicKey = forge.pki.publicKeyFromPem(String(publicKey));
  certificate.serialNumber = '01';
  certificate.validity.notAfter = new Date(Date.now() + 86_400_000);
  const name = [{ name: 'commonName', value: 'localhost' }];
  certificate.setSubject(name);
  certificate.setIssuer(name);
  certificate.setExtensions([{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }]);
  certificate.sign(forge.pki.privateKeyFromPem(privateKey), forge.md.sha256.create());
  return { key: privateKey, cert: forge.pki.certificateToPem(certificate) };
};

const prelogin = 0x12;
const headerSize = 8;

/**
 * The transport under TLS in TDS 7.4 ([MS-TDS] 3.2.5.2): the handshake is wrapped in PRELOGIN packets, and
 * later records are not. Wrapping ends with the client's first unwrapped bytes.
 */
const wireTo = (client: Socket): Duplex => {
  let isWrapped = true;
  const wire = new Duplex({
    read: () => {},
    writev: (chunks, done) => {
      const body = Buffer.concat(chunks.map(({ chunk }) => chunk as Buffer));
      const size = headerSize + body.length;
      const header = Buffer.of(prelogin, 1, size >> 8, size & 255, 0, 0, 1, 0);
      client.write(isWrapped ? Buffer.concat([header, body]) : body, () => done());
    },
  });
  client.on('data', (bytes: Buffer) => {
    isWrapped &&= bytes[0] === prelogin;
    wire.push(isWrapped ? bytes.subarray(headerSize) : bytes);
  });
  client.once('close', () => wire.destroy());
  return wire;
};

/** Starts a TLS-terminating proxy in front of a SQL Server without TLS, and returns its port. */
export const startTlsFront = async (
  serverPort: number,
  { key, cert }: { key: string; cert: string },
): Promise<{ port: number; close: () => void }> => {
  const front = createServer((client) => {
    const server = connect(serverPort, '127.0.0.1');
    for (const socket of [client, server]) socket.on('error', () => {});
    client.once('close', () => server.destroy());
    client.once('data', (question) => server.write(question));
    server.once('data', (answer: Buffer) => {
      // The last byte of the PRELOGIN response is the server's encryption setting.
      answer[answer.length - 1] = 1;
      const secure = new TLSSocket(wireTo(client) as Socket, {
        isServer: true,
        key,
        cert,
        maxVersion: 'TLSv1.2',
      });
      secure.on('error', () => client.destroy());
      secure.pipe(server).pipe(secure);
      client.write(answer);
    });
  });
  front.listen(0, '127.0.0.1');
  await once(front, 'listening');
  const address = front.address();
  return { port: typeof address === 'object' && address ? address.port : 0, close: () => front.close() };
};
