import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import forge from 'node-forge';
import { type Identity, inDays, integer, sequence, timestampOf } from '../builders/signing-authority.ts';

export type TimestampFault = 'down' | 'refuses' | 'replays' | 'other content' | 'slow clock' | 'html';

const bytesOf = (node: forge.asn1.Asn1): Buffer => Buffer.from(forge.asn1.toDer(node).getBytes(), 'binary');

const replyTo = (query: Buffer, by: Identity, fault: TimestampFault | undefined): Buffer => {
  const [, imprint, ...rest] = forge.asn1.fromDer(query.toString('binary')).value as forge.asn1.Asn1[];
  const digest = imprint ? bytesOf(imprint).subarray(-32) : Buffer.alloc(0);
  const nonce = rest.find(({ type }) => type === forge.asn1.Type.INTEGER);
  if (fault === 'html') return Buffer.from('<html>Sign in</html>');
  if (fault === 'refuses' || digest.length !== 32) return sequence(sequence(integer(2)));
  const token = timestampOf(
    fault === 'other content' ? Buffer.alloc(32) : digest,
    by,
    inDays(fault === 'slow clock' ? -1 : 0),
    fault === 'replays' ? integer(7) : nonce && bytesOf(nonce),
  );
  return sequence(sequence(integer(0)), token);
};

/** An RFC 3161 authority over HTTP at `/tsa`. It also serves `files`, such as CRLs, by their paths. */
export const openTimestampServer = async (by: Identity) => {
  const state = {
    fault: undefined as TimestampFault | undefined,
    files: new Map<string, Buffer>(),
    requests: [] as string[],
  };
  const server = createServer(async (request, response) => {
    const { url = '', method, headers } = request;
    const [query, file] = [await buffer(request), state.files.get(url)];
    state.requests.push(url);
    if (state.fault === 'down') response.writeHead(503).end();
    else if (url !== '/tsa') response.writeHead(file ? 200 : 404).end(file);
    else if (method !== 'POST' || headers['content-type'] !== 'application/timestamp-query')
      response.writeHead(400).end();
    else
      response
        .writeHead(200, { 'content-type': 'application/timestamp-reply' })
        .end(replyTo(query, by, state.fault));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return Object.assign(state, {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  });
};

/**
 * Encodes an RSA key and certificate as base64 PKCS #12 with an empty password, for use as
 * DOCUMENT_CERTIFICATE.
 */
export const pkcs12Of = ({ key, certificate }: Identity): string => {
  const { asn1, pki } = forge;
  const privateKey = pki.privateKeyFromPem(String(key.export({ type: 'pkcs8', format: 'pem' })));
  const parsed = pki.certificateFromAsn1(asn1.fromDer(certificate.toString('binary')));
  return bytesOf(forge.pkcs12.toPkcs12Asn1(privateKey, [parsed], '', { algorithm: '3des' })).toString(
    'base64',
  );
};
